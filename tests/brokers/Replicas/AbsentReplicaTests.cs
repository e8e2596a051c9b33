using System.Text;
using Compat.Brokers.Peers;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Time.Testing;
using Record = Compat.Wire.Records.Record;

namespace Compat.Brokers.Tests.Replicas;

/// <summary>A compacted topic whose tombstones expire at once, on three brokers of which one falls behind.</summary>
public sealed class AbsentReplicaTests : IAsyncDisposable
{
    private const string Topic = "prices";
    private const int Absent = 3;

    private readonly QuorumCluster _cluster = new(voters: 3, "log.cleaner.backoff.ms=20");

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_returning_replica_gets_the_tombstone_and_then_all_idle_logs_lose_it()
    {
        await DeleteDuringAbsenceAsync();

        await _cluster.StartAsync(Absent);

        await AllHaveAsync([1, 2, Absent], "filler=last");
    }

    [Fact]
    public async Task A_lost_broker_causes_a_warning_and_its_reassignment_frees_the_tombstone()
    {
        await DeleteDuringAbsenceAsync();
        await Eventually.True(() => _cluster.Loggers.Lines.Any(line =>
            line.Text.Contains("markers of prices-0, because broker 3 is not in sync", StringComparison.Ordinal)
            && line.Text.Contains("kafka-reassign-partitions", StringComparison.Ordinal)));

        await ReassignAsync(1, 2);

        await AllHaveAsync([1, 2], "filler=last");
    }

    [Fact]
    public async Task A_stopped_broker_that_was_removed_and_added_again_does_not_continue_its_old_log()
    {
        await DeleteDuringAbsenceAsync();
        await ReassignAsync(1, 2);
        await AllHaveAsync([1, 2], "filler=last");
        await ReassignAsync(1, 2, Absent);

        await _cluster.StartAsync(Absent);

        await AllHaveAsync([1, 2, Absent], "filler=last");
    }

    // A new replica could copy the deleted record from this one, and the rest from a leader without the tombstone.
    [Fact]
    public async Task A_replica_in_sync_that_still_has_the_deleted_record_keeps_the_tombstone_everywhere()
    {
        await CreateAsync();
        _cluster.Running[Absent].Parts.Logs.Cleaner.Dispose();
        await DeleteAndCompactAsync();
        await _cluster.Running[1].Parts.Compaction.AskAsync();
        await WriteAndCompactAsync("filler", "later");

        Assert.Equal("deleted= filler=later", ContentOf(1));
        Assert.StartsWith("deleted=old", ContentOf(Absent), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_other_replicas_flush_a_replacement_before_the_old_record_goes()
    {
        await CreateAsync();

        await WriteAndCompactAsync("deleted", "new");

        Assert.Equal("deleted=new", ContentOf(1));
        Assert.Equal((2, 2), (ReplicaOn(2)!.Log.RecoveryPoint, ReplicaOn(Absent)!.Log.RecoveryPoint));
    }

    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(1, 1, false)]
    [InlineData(2, 0, false)]
    public async Task A_replica_confirms_a_flush_only_of_the_same_records(long offset, int laterEpochs, bool isFlushed)
    {
        await CreateAsync();
        Partition leader = ReplicaOn(1)!;
        int epoch = leader.Registration.LeaderEpoch + laterEpochs;
        var request = new ReportCompactionRequest { Partitions = [new() { Topic = leader.TopicId, FlushOffset = offset, FlushEpoch = epoch }] };

        ReportCompactionResponse response = await _cluster.Running[2].Parts.Compaction.ReportAsync(request);

        Assert.Equal(isFlushed, response.Replicas[0].IsFlushed);
    }

    [Fact]
    public void A_replica_in_sync_is_reported_after_ten_minutes_without_progress_and_then_hourly()
    {
        var time = new FakeTimeProvider();
        var log = new ListLogger();
        var warnings = new HeldTombstoneWarnings(time, log);
        List<int> counts = [];
        foreach ((int minutes, long confirmed) in ((int, long)[])[(0, 0), (10, 5), (9, 5), (1, 5), (59, 5), (1, 5)])
        {
            time.Advance(TimeSpan.FromMinutes(minutes));
            warnings.Report([new HeldLog(new TopicPartition(Topic, 0), confirmed, OutOfSync: [], Behind: [2])]);
            counts.Add(log.Lines.Count);
        }

        Assert.Equal([0, 0, 0, 1, 1, 2], counts);
        Assert.Contains("broker 2 has not confirmed its own compaction", log.Lines[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_replica_that_catches_up_after_a_start_is_not_reported()
    {
        var time = new FakeTimeProvider();
        var log = new ListLogger();
        var warnings = new HeldTombstoneWarnings(time, log);
        List<HeldLog> held = [new HeldLog(new TopicPartition(Topic, 0), 0, OutOfSync: [2], Behind: [])];

        warnings.Report(held);
        Assert.Empty(log.Lines);

        time.Advance(TimeSpan.FromSeconds(5));
        warnings.Report(held);
        Assert.Single(log.Lines);
    }

    private async Task DeleteDuringAbsenceAsync()
    {
        await CreateAsync();
        await _cluster.StopAsync(Absent);
        await DeleteAndCompactAsync();
        Assert.Equal("deleted= filler=last", ContentOf(1));
    }

    private async Task CreateAsync()
    {
        await _cluster.StartAllAsync();
        await Eventually.True(() => _cluster.Running[1].Parts.Image.Cluster.Brokers.Values.Count(broker => !broker.Fenced) == 3);
        using SocketClient client = await _cluster.ConnectAsync(1);
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = [1, 2, Absent] }],
            Configs =
            [
                new() { Name = "cleanup.policy", Value = "compact" },
                new() { Name = "delete.retention.ms", Value = "0" },
                new() { Name = "min.cleanable.dirty.ratio", Value = "0" },
            ],
        };
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(new() { TimeoutMs = 30_000, Topics = [topic] }, 7);
        await Eventually.True(() => ReplicaOn(1) is { IsLeader: true });
        await WriteAsync("deleted", "old");
        await AllHaveAsync([1, 2, Absent], "deleted=old");
    }

    private async Task ReassignAsync(params int[] replicas)
    {
        using SocketClient client = await _cluster.ConnectAsync(1);
        var request = new AlterPartitionReassignmentsRequest
        {
            TimeoutMs = 30_000,
            Topics = [new() { Name = Topic, Partitions = [new() { PartitionIndex = 0, Replicas = [.. replicas] }] }],
        };
        await Eventually.True(async () =>
        {
            await client.AskAsync<AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse>(request, 0);
            return ReplicaOn(1)!.Registration.Replicas.SequenceEqual(replicas);
        });
    }

    private async Task DeleteAndCompactAsync()
    {
        await WriteAndCompactAsync("deleted", null);
        await WriteAndCompactAsync("filler", "first");
        await WriteAndCompactAsync("filler", "last");
    }

    private async Task WriteAndCompactAsync(string key, string? value)
    {
        await WriteAsync(key, value);
        PartitionLog log = ReplicaOn(1)!.Log;
        log.Roll();
        await Eventually.True(() => log.CleanedOffset == log.LogEndOffset);
    }

    private async Task WriteAsync(string key, string? value)
    {
        using var builder = new RecordBatchBuilder();
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        builder.Append(now, Encoding.UTF8.GetBytes(key), value is null ? null : Encoding.UTF8.GetBytes(value));
        Partition leader = ReplicaOn(1)!;
        AppendResult result = leader.AppendAsLeader(builder.Build(), -1, AppendOrigin.Client);
        Assert.Equal(ErrorCode.None, result.ErrorCode);
        await Eventually.True(() => leader.HighWatermark > result.LastOffset);
    }

    private Task AllHaveAsync(int[] brokers, string content) =>
        Eventually.True(() => brokers.All(id => ContentOf(id) == content), () => string.Join(" | ", brokers.Select(ContentOf)));

    private Partition? ReplicaOn(int broker) => _cluster.Running[broker].Parts.Partitions.TryGet(Topic, 0, out Partition? partition) ? partition : null;

    private string ContentOf(int broker)
    {
        List<string> records = [];
        foreach (RecordBatch batch in ReplicaOn(broker)?.Log.ReadBatches(0) ?? [])
        {
            foreach (Record record in batch.Records())
            {
                records.Add($"{Encoding.UTF8.GetString(record.Key)}={Encoding.UTF8.GetString(record.Value)}");
            }
        }

        return string.Join(' ', records);
    }
}
