using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Client.Peers;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Testing.Cluster;

/// <summary>Asks brokers on behalf of the test: the requests of any client, over a connection in memory that no cut concerns.</summary>
internal sealed class ClusterClient : IAsyncDisposable
{
    /// <summary>The client id of its requests, which no fault and no list of the traffic is about.</summary>
    public const string ClientId = "compat-testing";

    /// <summary>Who it is to brokers with access rules.</summary>
    public static Principal Principal { get; } = new("User", ClientId);

    private const string Listener = "PLAINTEXT";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    private readonly TestKafka _kafka;
    private readonly BrokerChannels _brokers;

    public ClusterClient(TestKafka kafka)
    {
        _kafka = kafka;
        var peers = new PeerNetwork(kafka.Network, new PeerOptions { ClientId = ClientId, SoftwareVersion = Broker.Version }, HostMachine.Time);
        _brokers = new BrokerChannels(peers, id => kafka.Broker(id).Awake is { } broker ? new BrokerEndpoint(Listener, "localhost", broker.Listeners[0].Port, 0) : null);
    }

    /// <summary>The newest metadata that any running broker has.</summary>
    /// <exception cref="InvalidOperationException">None is running.</exception>
    public MetadataImage Image => LatestImage ?? throw NobodyRuns();

    /// <summary>The newest metadata that any running broker has; null while none is running.</summary>
    /// <exception cref="ObjectDisposedException">None will ever again.</exception>
    public MetadataImage? LatestImage
    {
        get
        {
            ObjectDisposedException.ThrowIf(IsDisposed, _kafka);
            return _kafka.Brokers.Select(broker => broker.Awake?.Parts.Image).OfType<MetadataImage>().MaxBy(image => image.Provenance.LastContainedOffset);
        }
    }

    /// <summary>Whether its Kafka is gone.</summary>
    public bool IsDisposed { get; private set; }

    /// <summary>Asks one broker. The answer's records are there until it is disposed of.</summary>
    /// <exception cref="IOException">It does not answer.</exception>
    public async Task<PeerAnswer<TResponse>> AskAsync<TResponse>(int brokerId, IRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>
    {
        PeerAnswer<TResponse> answer = await _brokers.SendAsync(brokerId, PeerRequest.Of(request, Patience.Default), cancellation);
        return answer.IsAnswered ? answer : throw new IOException($"Broker {brokerId} does not answer: {answer.Reason}");
    }

    /// <summary>Asks any broker that runs, for what all of them know or forward.</summary>
    /// <exception cref="IOException">It does not answer.</exception>
    public Task<PeerAnswer<TResponse>> AskAnyAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse> => AskAsync(AnyBroker.Id, request, cancellation);

    /// <summary>Does something again while it has to wait for others, as for an election.</summary>
    /// <param name="attempt">Returns null once it is done, or why it is not.</param>
    /// <exception cref="TimeoutException">It was not done in time.</exception>
    public static async Task RetryAsync(Func<Task<string?>> attempt)
    {
        long start = HostMachine.Time.GetTimestamp();
        while (await TryAsync(attempt) is { } problem)
        {
            if (HostMachine.Time.GetElapsedTime(start) > Patience.Default)
            {
                throw new TimeoutException(problem);
            }

            await Task.Delay(Pause, HostMachine.Time);
        }
    }

    // A broker that does not answer may have been killed a moment ago.
    private static async Task<string?> TryAsync(Func<Task<string?>> attempt)
    {
        try
        {
            return await attempt();
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return _brokers.DisposeAsync();
    }

    private InvalidOperationException NobodyRuns() =>
        IsDisposed ? new ObjectDisposedException(typeof(TestKafka).FullName) : new InvalidOperationException("No broker is running, or all are paused.");

    private KafkaBroker AnyBroker => _kafka.Brokers.FirstOrDefault(broker => broker is { Awake: not null, IsIsolated: false })
        ?? _kafka.Brokers.FirstOrDefault(broker => broker.Awake is not null)
        ?? throw NobodyRuns();
}
