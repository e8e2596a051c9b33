using Compat.Brokers.Requests;
using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Running;

/// <summary>The parts of one run: a new cluster, a new folder, the application and what observes it.</summary>
internal sealed class Stage : IAsyncDisposable
{
    private const int TransactionTimeoutMs = 60_000;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(5);

    private readonly IStorage _storage = HostMachine.CreateStorage();
    private readonly string _folder = Path.Combine(Path.GetTempPath(), $"check-{Path.GetRandomFileName()}");
    private readonly RecordCodec _codec;
    private volatile bool _isObserving;

    private Stage(TestKafka kafka, CheckOptions options, Samples samples, CancellationToken cancellation)
    {
        Kafka = kafka;
        Options = options;
        Topic = samples.Topic;
        Cancellation = cancellation;
        IReadOnlyDictionary<string, string> variables = options.Variables(kafka, _folder);
        _codec = new RecordCodec(kafka.SchemaRegistryUrl, Topic, cancellation);
        Traffic = new ClientTraffic(Topic, new TopicNames(kafka), _codec, Timeline);
        Commands = new ShellCommands(variables, cancellation);
        Application = new Application(new ChildCommand(options.Command) { Variables = variables }, Timeline, cancellation);
        Inputs = new InputSender(kafka, samples, _codec, Timeline, cancellation);
        Outputs = new OutputReader(kafka, _codec, Commands, options.Results, Timeline);
        Members = new GroupMembers(kafka.Client.Requests, cancellation);
        _storage.CreateDirectory(_folder);
    }

    public TestKafka Kafka { get; }

    public CheckOptions Options { get; }

    public string Topic { get; }

    public CancellationToken Cancellation { get; }

    public Timeline Timeline { get; } = new(HostMachine.Time);

    public ClientTraffic Traffic { get; }

    public ShellCommands Commands { get; }

    public Application Application { get; }

    public InputSender Inputs { get; }

    public OutputReader Outputs { get; }

    public GroupMembers Members { get; }

    /// <summary>Whether a client has outlived the application's processes.</summary>
    public bool HasSurvivor { get; private set; }

    public ClientFacts Client => Traffic.Profile.Facts;

    /// <summary>Whether the application has a position in every input partition. Many consumers start at the end.</summary>
    public bool IsReading => Application.IsStarted && Traffic.Fetches.Partitions >= Kafka.PartitionsOf(Topic);

    /// <summary>A share group's dead letters are written by the broker.</summary>
    public IEnumerable<string> WrittenTopics => Client.Writes.Union(Options.DeadLetters);

    public static async Task<Stage> StartAsync(CheckOptions options, Samples samples, int brokers, CancellationToken cancellation)
    {
        Stage? stage = null;
        TestKafkaOptions cluster = options.Cluster with { Brokers = brokers, Settings = SettingsOf(options, brokers), Hook = Route };
        TestKafka kafka = await TestKafka.StartAsync(cluster, cancellation);
        try
        {
            stage = new Stage(kafka, options, samples, cancellation);
            return stage;
        }
        catch
        {
            await kafka.DisposeAsync();
            throw;
        }

        // The requests of seed data and of --reset are not the application's.
        void Route(HookedRequest request)
        {
            if (stage is { _isObserving: true })
            {
                stage.Traffic.Accept(request);
                return;
            }

            _ = PassAsync(request);
        }

        static async Task PassAsync(HookedRequest request)
        {
            await request.HandleAsync();
            request.Respond(request.Response);
        }
    }

    public async Task PrepareAsync()
    {
        if (Options.Reset is { } reset)
        {
            await Commands.RunAsync("--reset", reset);
        }

        foreach (string topic in Options.Outputs.Concat(Options.DeadLetters).Append(Topic).Where(name => Kafka.PartitionsOf(name) == 0))
        {
            try
            {
                await Kafka.CreateTopicAsync(topic, InputPlan.Partitions);
            }
            catch (ArgumentException e) when (e.InnerException is KafkaException refusal)
            {
                throw new CheckException($"The topic {topic} cannot be created: {refusal.Message}");
            }
        }

        _isObserving = true;
    }

    public Task DelayAsync(TimeSpan time) => Task.Delay(time, HostMachine.Time, Cancellation);

    /// <summary>
    /// Does at once what Kafka's timeouts would do after the application's end: it removes members and aborts transactions.
    /// </summary>
    public async Task ClearInstanceAsync()
    {
        await RequireSilenceAsync();
        Traffic.Fetches.ForgetInstance();
        await Members.RemoveAllAsync();
        foreach (string id in Traffic.Profile.TransactionalIds)
        {
            var fence = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = TransactionTimeoutMs };
            InitProducerIdResponse response = await Kafka.Client.Requests.SendAsync(Destination.Transaction(id), fence, Cancellation);
            KafkaException.ThrowIfError(response.ErrorCode, $"The transaction of {id} could not be aborted");
        }

        if (Client is { GroupType: GroupView.Share, Group: { } group })
        {
            Traffic.Commits.SetShareStart(
                group, await Kafka.Client.Requests.ShareStartOffsetsAsync(group, Destination.Group(group), Cancellation));
        }
    }

    public InputState StateOf(Input input) => Traffic.Commits.StateOf(new TopicPartition(Topic, input.Partition), input.Offset);

    /// <summary>What is known so far.</summary>
    public History Observe() => new()
    {
        InputTopic = Topic,
        Inputs = [.. Inputs.Sent.Select(input => input with { State = StateOf(input) })],
        Sightings = [.. Outputs.Sightings.Where(seen => !IsInput(seen)).Select(seen => seen with { IsPending = IsPending(seen) })],
        Steps = Timeline.Copy(),
        Client = Client,
    };

    public async ValueTask DisposeAsync()
    {
        await Application.DisposeAsync();
        await Commands.DisposeAsync();
        await Inputs.DisposeAsync();
        _codec.Dispose();
        await Kafka.DisposeAsync();
        try
        {
            _storage.DeleteDirectory(_folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Files that the application has made undeletable do not change the verdict.
        }
    }

    private static Dictionary<string, string> SettingsOf(CheckOptions options, int brokers)
    {
        var settings = new Dictionary<string, string>
        {
            ["num.partitions"] = $"{InputPlan.Partitions}",
            ["default.replication.factor"] = $"{brokers}",
        };
        foreach (string type in (string[])[GroupView.Consumer, GroupView.Share, GroupView.Streams])
        {
            settings[$"group.{type}.min.heartbeat.interval.ms"] = "500";
            settings[$"group.{type}.heartbeat.interval.ms"] = "500";
        }

        foreach ((string name, string value) in options.Cluster.Settings)
        {
            if (!settings.TryAdd(name, value))
            {
                throw new FormatException($"--override cannot change {name}, because the scenarios depend on it");
            }
        }

        return settings;
    }

    // An application may retry a record by appending it to the input topic.
    private bool IsInput(Sighting seen) =>
        seen.Place == Topic
            && Inputs.Sent.Any(input => input.Number == seen.Input && input.Partition == seen.Partition && input.Offset >= seen.Offset);

    private bool IsPending(Sighting seen) => Client.Reads.Contains(seen.Place)
        && !seen.Place.EndsWith("-changelog", StringComparison.Ordinal)
        && Traffic.Commits.StateOf(new TopicPartition(seen.Place, seen.Partition), seen.Offset) == InputState.Uncommitted;

    private async Task RequireSilenceAsync()
    {
        await WaitForCloseAsync();

        // A dead client's connection stays open while one request waits and another is buffered, but it sends nothing.
        long requests = Traffic.Requests;
        await WaitForCloseAsync();
        if (Traffic.HasConnections && Traffic.Requests > requests)
        {
            HasSurvivor = true;
            throw new CheckException("A client still sends requests after the application has ended, so the check cannot stop or kill it. "
                + "Stop that client. Run the application itself in the foreground, not through docker run or a service manager.");
        }
    }

    private async Task WaitForCloseAsync()
    {
        TimeSpan deadline = Timeline.Now + CloseLimit;
        while (Traffic.HasConnections && Timeline.Now < deadline)
        {
            await DelayAsync(Poll);
        }
    }
}
