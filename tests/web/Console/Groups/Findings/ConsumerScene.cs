using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Testing;
using Confluent.Kafka;

namespace Compat.Web.Tests.Console.Groups;

/// <summary>Brokers with a movable clock, a topic of 20 records, and librdkafka consumers in the group billing.</summary>
internal sealed class ConsumerScene(ConsoleFixture fixture, KafkaClock clock, string topic) : IAsyncDisposable
{
    public const string Page = "groups/billing";

    /// <summary>No classic session expires when the clock moves.</summary>
    private const int LongMs = 1_800_000;

    public ConsoleFixture Fixture => fixture;

    public KafkaClock Clock => clock;

    public ConsoleHttp Http => fixture.Http;

    public string Address => $"localhost:{fixture.Brokers[0].Listeners[0].Port}";

    public static async Task<ConsumerScene> StartAsync(
        int brokers = 1, string topic = "orders", int initialDelayMs = 0, int consumerSessionMs = 20_000)
    {
        KafkaClock? clock = null;
        string[] settings =
        [
            $"group.initial.rebalance.delay.ms={initialDelayMs}", "group.min.session.timeout.ms=1", "offsets.topic.num.partitions=3",
            $"broker.session.timeout.ms={LongMs}", $"group.consumer.session.timeout.ms={consumerSessionMs}",
            "group.consumer.min.session.timeout.ms=6000",
            "group.consumer.heartbeat.interval.ms=200", "group.consumer.min.heartbeat.interval.ms=200",
        ];
        ConsoleFixture fixture = await ConsoleFixture.StartAsync(
            brokers, settings, options => options with { Time = clock ??= new KafkaClock(options.Time) });
        await fixture.CreateTopicAsync(topic);
        await fixture.ProduceAsync(topic, 0, [.. Enumerable.Repeat("x", 20)]);
        return new ConsumerScene(fixture, clock!, topic);
    }

    /// <summary>librdkafka's calls block, and the brokers need the thread pool.</summary>
    public static Task BlockAsync(Action call) =>
        Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .WaitAsync(4 * Eventually.Patience);

    /// <summary>Reads some records and commits the last.</summary>
    public static Task ProcessAsync(IConsumer<Ignore, string> consumer, int count) =>
        BlockAsync(() => consumer.Commit(Enumerable.Range(0, count).Select(_ => Read(consumer)).ToList()[^1]));

    public static ConsumeResult<Ignore, string> Read(IConsumer<Ignore, string> consumer) =>
        consumer.Consume(Eventually.Patience) ?? throw new TimeoutException("The consumer got no record.");

    public IConsumer<Ignore, string> Subscribe(
        GroupProtocol protocol = GroupProtocol.Classic, int pollMs = LongMs, Action? onAssigned = null)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = Address,
            GroupId = "billing",
            ClientId = "worker",
            GroupProtocol = protocol,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            MaxPollIntervalMs = pollMs,
            FetchWaitMaxMs = 50,
        };
        if (protocol == GroupProtocol.Classic)
        {
            config.SessionTimeoutMs = pollMs;
            config.HeartbeatIntervalMs = 100;
        }

        ConsumerBuilder<Ignore, string> builder = new ConsumerBuilder<Ignore, string>(config).SetLogHandler((_, _) => { });
        if (onAssigned is not null)
        {
            // With a handler, Close can hang if an assignment has not been polled yet (librdkafka issue 4884).
            builder.SetPartitionsAssignedHandler((_, _) => onAssigned());
        }

        IConsumer<Ignore, string> consumer = builder.Build();
        consumer.Subscribe(topic);
        return consumer;
    }

    /// <summary>One run of an application that commits each record, and ends when it gets a certain offset or the last record.</summary>
    public Task RunUntilAsync(long failing, GroupProtocol protocol = GroupProtocol.Classic) => BlockAsync(() =>
    {
        using IConsumer<Ignore, string> consumer = Subscribe(protocol);
        for (var record = Read(consumer); record.Offset != failing; record = Read(consumer))
        {
            consumer.Commit(record);
            if (record.Offset == 19)
            {
                break;
            }
        }

        consumer.CloseInTime();
    });

    /// <summary>Joins, waits for the assignment, and closes.</summary>
    public async Task VisitAsync()
    {
        bool isAssigned = false;
        using IConsumer<Ignore, string> consumer = Subscribe(onAssigned: () => isAssigned = true);
        await Eventually.True(() => consumer.Consume(0) is not null || isAssigned);
        await BlockAsync(consumer.Close);
    }

    /// <summary>Moves the clock, and waits until the members fetch again.</summary>
    public async Task PassAsync(int seconds)
    {
        clock.Advance(TimeSpan.FromSeconds(seconds));
        long movedMs = clock.GetUtcNow().ToUnixTimeMilliseconds();

        // A Fetch from before the jump counts as current while it waits, but its response is recorded with the old time.
        await Eventually.True(async () =>
        {
            List<ConnectionReport> connections = await fixture.Brokers[0].Parts.Console.Clients.ReadConnectionsAsync(new ClientQuery());
            List<TopicReport> fetched = connections
                .Where(connection => connection.ClosedAt == 0)
                .SelectMany(connection => connection.Topics)
                .Where(use => use.LastFetchAt > 0)
                .ToList();
            return fetched.Count == 0 || fetched.Exists(use => use.LastFetchAt >= movedMs);
        });
        await Http.UntilAsync(Page, group => !group.ShowAll("members", "status").Contains("not-fetching"));
    }

    /// <summary>Waits until a broker's overview has a kind of problem, and returns that problem.</summary>
    public async Task<JsonElement> ProblemAsync(string code, int broker = 0)
    {
        var overview = await fixture.HttpOf(broker: broker).UntilAsync("overview", json => json.ShowAll("problems", "code").Contains(code));
        return overview.GetProperty("problems").EnumerateArray().First(problem => problem.Show("code") == code);
    }

    /// <summary>The first page that the coordinator answers. The console gives it 2 s, and then replies with status 503.</summary>
    public Task<JsonElement> ReadPageAsync() => Http.UntilAsync(Page, _ => true);

    /// <summary>The group's page is always current, and the overview follows it.</summary>
    public async Task AssertHealthyAsync()
    {
        Assert.Equal("-", (await ReadPageAsync()).Show("problem"));
        await Http.UntilAsync("overview", json => json.ShowAll("problems", "message") is []);
    }

    public ValueTask DisposeAsync() => fixture.DisposeAsync();
}
