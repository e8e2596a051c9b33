using System.Net;
using System.Runtime.ExceptionServices;
using Compat.Brokers.Faults;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Compat.Brokers.Logging;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Monitoring;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Brokers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Hosting;

public sealed class InternalErrorTests
{
    private const string Planted = "planted by the test";

    [Fact]
    public async Task A_broker_whose_heartbeats_throw_logs_that_and_is_not_ready_until_they_succeed()
    {
        await using QuorumCluster cluster = new(1, "controlled.shutdown.enable=false", "broker.session.timeout.ms=3000");
        cluster.Add(2, "process.roles=broker", "listeners=PLAINTEXT://localhost:0", "controlled.shutdown.enable=false");
        await cluster.StartAllAsync();
        Broker broker = cluster.Running[2];

        int thrown = 0;
        RunInEachHeartbeat(broker, () =>
        {
            Interlocked.Increment(ref thrown);
            throw new NullReferenceException(Planted);
        });

        await Eventually.True(() => Volatile.Read(ref thrown) > 0);
        await Eventually.True(async () => (await StatusAsync(broker)).EndsWith("belongs to a fenced broker", StringComparison.Ordinal));
        await Eventually.True(async () => !cluster.Running[1].Parts.Image.Cluster.IsActive(2) && (await StatusAsync(cluster.Running[1])).StartsWith("ready, but broker 2 is down", StringComparison.Ordinal));
        RunInEachHeartbeat(broker, () => []);
        await Eventually.True(async () => await StatusAsync(broker) == "ready");
        AssertReported("'broker heartbeat' failed; retrying");
    }

    [Fact]
    public async Task An_exception_in_a_flush_thread_is_fatal()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();

        broker.Broker.Parts.Storage.Context.Flushes.Schedule("/data", () => throw new NullReferenceException(Planted));

        await AssertFatalAsync(broker, "'flush' failed");
    }

    [Fact]
    public async Task An_exception_in_a_timer_is_fatal()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();

        using ITimer timer = broker.Broker.Parts.Storage.Context.Time.CreateTimer(
            _ => throw new ObjectDisposedException(Planted), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);

        await AssertFatalAsync(broker, "'timer' failed");
    }

    [Fact]
    public async Task A_late_timer_that_finds_its_object_disposed_does_not_fail_a_shutdown()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        TimeSpan delay = TimeSpan.FromSeconds(1);
        await broker.DisposeAsync();
        using ITimer timer = broker.Parts.Options.Time.CreateTimer(_ => throw new ObjectDisposedException(Planted), null, delay, Timeout.InfiniteTimeSpan);

        broker.Time.Advance(delay);

        Assert.False(broker.Parts.Fatal.IsCompleted);
    }

    [Fact]
    public async Task A_read_of_a_closed_log_fails_without_a_logged_exception()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        PartitionLog log = broker.Parts.Partitions.All.First().Log;
        await broker.DisposeAsync();

        Assert.Equal(ErrorCode.KafkaStorageError, log.Read(0, 100, FetchIsolation.LogEnd, minOneBatch: true).ErrorCode);
        Assert.DoesNotContain(broker.Loggers.Lines, line => line.Text.Contains(nameof(ObjectDisposedException), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_fixture_reports_an_exception_in_a_request()
    {
        BrokerOptions options = BrokerFixture.Options(new MemoryStorage(TimeProvider.System), new LevelLoggers());
        await using BrokerFixture broker = await BrokerFixture.StartAsync(options with { Faults = new FaultList(), Intercept = _ => new ThrowingInterceptor() });
        using SocketClient client = await broker.ConnectClientAsync();

        await Assert.ThrowsAnyAsync<Exception>(async () => await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12));

        AssertReported("failed");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_process_reports_an_internal_error_in_its_log_but_no_disk_error(int stream)
    {
        Programs.RequireShell("sh");
        string log = $"{LogText.Format("first", new IOException())}\n{LogText.Format("second", new NullReferenceException(Planted))}";

        await ChildProcess.RunAsync("sh", ["-c", $"echo \"$0\" >&{stream}", log]);

        AssertReported("second");
    }

    [Fact]
    public void A_bug_has_a_stack_trace_but_a_damaged_file_has_none()
    {
        string damage = LogText.Format("Reading failed", ExceptionDispatchInfo.SetCurrentStackTrace(new IOException("the file is too short")));
        string bug = LogText.Format("Reading failed", ExceptionDispatchInfo.SetCurrentStackTrace(new InvalidOperationException(Planted)));

        Assert.EndsWith("the file is too short", damage, StringComparison.Ordinal);
        Assert.Contains(nameof(A_bug_has_a_stack_trace_but_a_damaged_file_has_none), bug, StringComparison.Ordinal);
    }

    private static void RunInEachHeartbeat(Broker broker, Func<IEnumerable<Uuid>> cordonedDirectories) =>
        typeof(BrokerLifecycle).GetProperty(nameof(BrokerLifecycle.CordonedDirectories))!.SetValue(broker.Parts.Lifecycle, cordonedDirectories);

    private static async Task<string> StatusAsync(Broker broker)
    {
        using StringWriter output = new();
        await HealthCommand.RunAsync(broker.Listeners, output, SteadyClock.Shared);
        return output.ToString().Trim();
    }

    private static async Task AssertFatalAsync(MonitoredBroker broker, string message)
    {
        await Eventually.True(() => broker.Broker.Fatal.IsCompleted);
        AssertReported(message);
        (HttpStatusCode status, string text) = await broker.GetAsync("/health/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("fatal error", text, StringComparison.Ordinal);
    }

    private static void AssertReported(string message)
    {
        string error = Assert.Single(UnexpectedExceptions.TakeOwn());
        Assert.Contains(message, error, StringComparison.Ordinal);
        Assert.Contains(Planted, error, StringComparison.Ordinal);
    }

    private sealed class ThrowingInterceptor : IRequestInterceptor
    {
        public InterceptedRequest? Intercept(ArrivingRequest arrival) => throw new NullReferenceException(Planted);
    }
}
