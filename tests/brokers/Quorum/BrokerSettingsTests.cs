using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>Settings of a broker that only show when there are others.</summary>
public sealed class BrokerSettingsTests : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly QuorumCluster _cluster = new(voters: 1, "leader.imbalance.check.interval.seconds=1");

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Leaderships_return_in_the_interval_that_is_set_or_never()
    {
        _cluster.Add(2, "process.roles=broker", "listeners=PLAINTEXT://localhost:0");
        await StartAllAsync();
        await CreateTopicAsync([2, 1]);
        await _cluster.StopAsync(2);
        await LeaderAsync(1);

        await _cluster.StartAsync(2);
        await LeaderAsync(2);

        Assert.Null(new ControllerOptions(TestConfig.Load("auto.leader.rebalance.enable=false").Read) { NodeId = 1, ClusterId = "cluster" }.LeaderBalanceInterval);
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    public async Task A_broker_hands_over_before_it_stops_unless_it_is_not_to(string enable, bool handsOver)
    {
        _cluster.Add(2, "process.roles=broker", "listeners=PLAINTEXT://localhost:0", $"controlled.shutdown.enable={enable}");
        await StartAllAsync();
        await CreateTopicAsync([2, 1]);

        await _cluster.StopAsync(2);

        await Eventually.True(() => Image.Cluster.Brokers[2].Fenced, () => "the broker is fenced");
        Assert.Equal(handsOver, Image.Cluster.Brokers[2].InControlledShutdown);
    }

    [Fact]
    public async Task A_broker_stops_that_can_tell_no_controller_of_a_failed_directory()
    {
        var deadlines = new DeadlineClock(TimeSpan.FromMilliseconds(12_300));
        _cluster.Time = deadlines;
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System));
        _cluster.Add(2, storage, "process.roles=broker", "listeners=PLAINTEXT://localhost:0", "log.dirs=/data,/told,/untold", "log.dir.failure.timeout.ms=12300");
        await StartAllAsync();
        await CreateTopicAsync([2], [2], [2]);
        BrokerParts parts = _cluster.Running[2].Parts;
        await Eventually.True(() => parts.Partitions.All.Count(partition => partition.IsLeader) == 3, () => "the broker leads");

        Fail("/told");
        Uuid told = parts.Logs.Directories.Single(directory => Paths.AsUnix(directory.Path) == "/told").DirectoryId;
        await Eventually.True(() => parts.Lifecycle.HasReported(told), () => "the controller knows");
        await deadlines.ExpireAsync();
        await _cluster.StopAsync(1);
        Fail("/untold");
        await deadlines.ExpireAsync();

        Exception reason = await parts.Fatal.WaitAsync(Patience, TestContext.Current.CancellationToken);
        Assert.Contains("/untold could not be reported to a controller within 12.3 s (log.dir.failure.timeout.ms)", Paths.AsUnix(reason.Message), StringComparison.Ordinal);

        void Fail(string directory)
        {
            Partition partition = parts.Partitions.All.Single(partition => parts.Logs.DirectoryOf(partition.TopicPartition)?.Path == Path.GetFullPath(directory));
            storage.Fault = (operation, path) => operation == StorageOperation.Write && path.StartsWith(directory + "/", StringComparison.Ordinal) ? new IOException("EIO") : null;
            Assert.Equal(ErrorCode.KafkaStorageError, partition.AppendAsLeader(Data.DataFixture.BatchAt(1_700_000_000_000, ["a"]), 1, AppendOrigin.Client).ErrorCode);
        }
    }

    /// <summary>Whatever time the start takes: until a broker is let in it leads nothing.</summary>
    [Fact]
    public async Task A_starting_broker_has_no_deadline_to_report_a_failed_directory()
    {
        var deadlines = new DeadlineClock(TimeSpan.FromMilliseconds(12_300));
        _cluster.Time = deadlines;
        _cluster.Add(2, "process.roles=broker", "listeners=PLAINTEXT://localhost:0", "log.dirs=/data,/broken", "log.dir.failure.timeout.ms=12300");
        Broker broker = _cluster.Create(2);
        Task start = _cluster.StartAsync(2, broker);

        // The log manager calls this from a timer, which could also fire after the start.
        LogManager logs = broker.Parts.Logs;
        logs.OnDirectoryOffline!(logs.Directories[1]);
        deadlines.ExpirePending();
        await _cluster.StartAsync(1);
        await start;

        Assert.False(broker.Fatal.IsCompleted);
    }

    [Fact]
    public async Task A_directory_that_fails_while_the_broker_starts_does_not_stop_it()
    {
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System));
        _cluster.Add(2, storage, "process.roles=broker", "listeners=PLAINTEXT://localhost:0", "log.dirs=/data,/broken");
        await StartAllAsync();
        await CreateTopicAsync([2], [2]);
        await Eventually.True(() => _cluster.Running[2].Parts.Partitions.All.Count(partition => partition.IsLeader) == 2, () => "the broker leads");
        await _cluster.StopAsync(2);

        storage.Fault = (_, path) => path.StartsWith("/broken/t-", StringComparison.Ordinal) ? new IOException("EIO") : null;
        await _cluster.StartAsync(2);

        BrokerParts parts = _cluster.Running[2].Parts;
        Uuid broken = parts.Logs.Directories.Single(directory => !directory.IsOnline).DirectoryId;
        await Eventually.True(() => parts.Lifecycle.HasReported(broken), () => "the controller knows");
        Assert.False(parts.Fatal.IsCompleted);
    }

    private MetadataImage Image => _cluster.Running[1].Parts.Image;

    private async Task StartAllAsync()
    {
        await _cluster.StartAllAsync();
        await Eventually.True(() => Image.Cluster.IsActive(1) && Image.Cluster.IsActive(2), () => "two active brokers");
    }

    private Task LeaderAsync(int id) =>
        Eventually.True(() => Image.Topics.TryGet("t", out TopicImage? topic) && topic.Partitions[0].Leader == id, () => $"broker {id} leads");

    private async Task CreateTopicAsync(params int[][] replicas)
    {
        using SocketClient client = await _cluster.ConnectAsync(1);
        CreateTopicsResponse created = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new CreateTopicsRequest
            {
                TimeoutMs = 20_000,
                Topics =
                [
                    new()
                    {
                        Name = "t",
                        NumPartitions = -1,
                        ReplicationFactor = -1,
                        Assignments = [.. replicas.Select((brokers, index) => new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = [.. brokers] })],
                    },
                ],
            },
            7);
        Assert.Equal(ErrorCode.None, created.Topics.Single().ErrorCode);
    }
}
