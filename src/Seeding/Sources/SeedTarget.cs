using Compat.Brokers.Hosting;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Seeding.Sources;

/// <summary>The started brokers of this process, which serve no client yet.</summary>
public sealed class SeedTarget : IAsyncDisposable
{
    /// <summary>The longest wait for the controller or a replica.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan StepDelay = TimeSpan.FromMilliseconds(5);

    private readonly HashSet<string> _missing;
    private readonly Dictionary<string, PartitionFiller> _fillers = [];
    private readonly List<Func<CancellationToken, Task>> _undo = [];
    private KafkaClient? _client;

    /// <summary>Notes which of the topics are missing now.</summary>
    public SeedTarget(SeedContext context, IReadOnlyList<Broker> brokers, IEnumerable<string> topics)
    {
        (Context, Brokers) = (context, brokers);
        Hosts = [.. brokers.Select(broker => new SeedHost(broker))];
        MetadataImage image = Image;
        _missing = [.. topics.Where(topic => !image.Topics.ByName.ContainsKey(topic))];
    }

    /// <inheritdoc cref="SeedContext"/>
    public SeedContext Context { get; }

    /// <summary>The brokers of this process.</summary>
    public IReadOnlyList<Broker> Brokers { get; }

    /// <summary>The internal components of each broker.</summary>
    public IReadOnlyList<SeedHost> Hosts { get; }

    /// <summary>The metadata of the first broker.</summary>
    public MetadataImage Image => Hosts[0].Metadata.Image;

    /// <summary>
    /// A client that reaches the brokers of this process in memory and passes all ACL checks, for example to commit offsets. Requests for the
    /// controller take <see cref="AskControllerAsync"/>, which also works if the controller is another process.
    /// </summary>
    public KafkaClient Client => _client ??= SeedHost.CreateClient(Hosts, Patience);

    /// <summary>The topics that were missing when this start began.</summary>
    internal IReadOnlyCollection<string> NewTopics => _missing;

    internal IReadOnlyList<Func<CancellationToken, Task>> Undo => _undo;

    // A test's clock may be frozen.
    private static TimeProvider WaitTime => HostMachine.Time;

    /// <summary>Whether a topic of <see cref="ISeedSource.Topics"/> was missing when this start began. Only such a topic may be filled.</summary>
    public bool IsNew(string topic) => _missing.Contains(topic);

    /// <summary>Registers how to undo a change if a later step fails. New topics need none.</summary>
    public void OnFailure(Func<CancellationToken, Task> undo) => _undo.Add(undo);

    /// <summary>Sends a request to the active controller as a broker, and repeats it while no controller responds.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isNotController">Whether a response says NOT_CONTROLLER, so that the request is repeated.</param>
    /// <param name="cancellation">Ends the start.</param>
    public async Task<TResponse> AskControllerAsync<TResponse>(IRequest<TResponse> request, Func<TResponse, bool> isNotController, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        long start = WaitTime.GetTimestamp();
        while (WaitTime.GetElapsedTime(start) < Patience)
        {
            // The caller keeps the response, so its buffer is left to the garbage collector.
            PeerResult<TResponse> answer = await Hosts[0].Controller.SendAsync(PeerRequest.Of(request, Patience), cancellation);
            if (answer.IsAnswered && !isNotController(answer.Response))
            {
                return answer.Response;
            }

            answer.Dispose();
            await Task.Delay(RetryDelay, WaitTime, cancellation);
        }

        throw new SeedException($"Seed data cannot be applied: no controller has responded for {Patience.TotalSeconds} s");
    }

    /// <summary>Waits until every broker of this process has applied metadata that meets a condition.</summary>
    public async Task WaitUntilAsync(Func<MetadataImage, bool> condition, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(Patience, WaitTime);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        foreach (SeedHost host in Hosts)
        {
            Task<bool> waiting = host.Metadata.WaitUntilAsync(condition, wait.Token).AsTask();
            await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            if (!waiting.IsCompletedSuccessfully || !await waiting)
            {
                throw new SeedException($"Seed data cannot be applied: broker {host.NodeId} has not received a metadata change");
            }
        }
    }

    /// <summary>The filler of a partition of a new topic. Repeated calls return the same one. Keep it: the lookup is too slow for each record.</summary>
    /// <exception cref="SeedException">The topic has no such partition.</exception>
    public PartitionFiller Fill(string topic, int partition)
    {
        if (!IsNew(topic))
        {
            throw new InvalidOperationException($"The topic {topic} existed before this start.");
        }

        string key = $"{topic}-{partition}";
        lock (_fillers)
        {
            if (!_fillers.TryGetValue(key, out PartitionFiller? filler))
            {
                filler = CreateFiller(topic, partition);
                _fillers[key] = filler;
            }

            return filler;
        }
    }

    /// <summary>Ends the filling: returns when all replicas have the records on their devices.</summary>
    public async Task CommitAsync(CancellationToken cancellation)
    {
        if (_fillers.Count == 0)
        {
            return;
        }

        foreach (PartitionFiller filler in _fillers.Values)
        {
            filler.Close();
        }

        foreach (PartitionFiller filler in _fillers.Values)
        {
            await filler.CommitAsync(Patience, cancellation);
        }

        if (!Brokers[0].Options.IsEphemeral)
        {
            PartitionFiller.Flush(_fillers.Values);
        }

        foreach (SeedHost host in Hosts)
        {
            host.Logs.WriteLogStartOffsets();
            host.Logs.WriteHighWatermarks();
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _client?.DisposeAsync() ?? default;

    internal Partition[] ReplicasOf(string topic, int partition) =>
        [.. Hosts.Select(host => host.FindReplica(topic, partition)).OfType<Partition>()];

    /// <summary>A filler that the caller commits and flushes. The topic need not be new.</summary>
    internal PartitionFiller CreateFiller(string topic, int partition)
    {
        Partition[] replicas = ReplicasOf(topic, partition);
        if (Array.Find(replicas, replica => replica.IsLeader) is not { } leader)
        {
            throw new SeedException($"The topic {topic} has no partition {partition} with a leader");
        }

        return new PartitionFiller(leader, replicas, Brokers[0].Options.IsEphemeral);
    }

    /// <summary>Tries a step on each broker until it succeeds on one.</summary>
    internal async Task RepeatAsync(string failure, Func<SeedHost, Task<bool>> step, CancellationToken cancellation)
    {
        long start = WaitTime.GetTimestamp();
        while (WaitTime.GetElapsedTime(start) < Patience)
        {
            foreach (SeedHost host in Hosts)
            {
                if (await step(host))
                {
                    return;
                }
            }

            await Task.Delay(StepDelay, WaitTime, cancellation);
        }

        throw new SeedException($"{failure} after {Patience.TotalSeconds} s");
    }
}
