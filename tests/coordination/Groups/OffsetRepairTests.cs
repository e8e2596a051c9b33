using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups;

public class OffsetRepairTests
{
    private const int Epoch = 3;

    private readonly ShardDriver _shard = new();

    [Theory]
    [InlineData(20, 20L, 10, 10)]
    [InlineData(20, 25L, 20, 20)]
    [InlineData(21, 20L, 10, 21)]
    [InlineData(20, null, 10, 20)]
    public void Only_an_offset_that_the_log_had_reached_is_moved_back(long offset, long? logEnd, long epochEnd, long expected)
    {
        Commit(offset, logEnd);
        _shard.Restart();

        Assert.Equal(offset == expected ? 0 : 1, Repair(epochEnd));
        _shard.Restart();

        OffsetFetchResponse.OffsetFetchResponsePartitions stored = _shard.Fetch("g", "t", 0);
        Assert.Equal((expected, "note"), (stored.CommittedOffset, stored.Metadata));
        Assert.Equal(0, Repair(epochEnd));
    }

    [Theory]
    [InlineData(20, 10L, 10)]
    [InlineData(20, 30L, 10)]
    [InlineData(25, null, 10)]
    [InlineData(25, 30L, 25)]
    [InlineData(1000, 10L, 1000)]
    public void A_repeated_or_unconfirmed_commit_keeps_the_proof(long offset, long? logEnd, long expected)
    {
        Commit(20, 20);
        Commit(offset, logEnd, Epoch + 1);
        _shard.Restart();

        Repair(10);

        Assert.Equal(expected, _shard.Fetch("g", "t", 0).CommittedOffset);
    }

    [Theory]
    [InlineData(20, 15, 10)]
    [InlineData(20, 20, 20)]
    [InlineData(1000, 15, 1000)]
    public void A_stale_commit_does_not_undo_a_repair(long offset, long logEnd, long expected)
    {
        Commit(20, 20);
        Assert.Equal(1, Repair(10));
        _shard.Restart();

        Commit(offset, logEnd, Epoch + 1);

        Assert.Equal(expected, Fetch(EndsAt(10)).Offset);
    }

    [Theory]
    [InlineData(true, Epoch + 1, 20L)]
    [InlineData(true, Epoch, null)]
    [InlineData(false, Epoch + 1, null)]
    public void A_member_that_is_beyond_the_end_after_an_election_keeps_the_proof(bool isMember, int epoch, long? expected)
    {
        var previous = new CommittedOffset(20, -1, "", 0, -1, Uuid.Zero, 0) { Reached = new LogPosition(Epoch, 20) };

        LogPosition? reached = CommitEvidence.Reached(new() { CommittedOffset = 25 }, isMember, new LogPosition(epoch, 22), previous);

        Assert.Equal(expected, reached?.Offset);
    }

    [Theory]
    [InlineData("g", "t", 0, 1)]
    [InlineData("g", null, 0, 1)]
    [InlineData("g", "t", 1, 0)]
    [InlineData("g", "other", 0, 0)]
    [InlineData("other", null, 0, 0)]
    public void A_fetch_checks_only_the_partitions_that_it_names(string group, string? topic, int partition, int expected)
    {
        Commit(20, 20);
        var request = new OffsetFetchRequest.OffsetFetchRequestGroup
        {
            GroupId = group,
            Topics = topic is null ? null : [new() { Name = topic, PartitionIndexes = [partition] }],
        };

        Assert.Equal(expected, _shard.Decide(GroupShard.Repair.FindDecision, request).ByEpoch.Count);
    }

    [Theory]
    [InlineData(20, 20L)]
    [InlineData(20, null)]
    [InlineData(1000, null)]
    public void A_consumer_that_has_read_the_replacements_is_not_moved_back(long offset, long? logEnd)
    {
        Commit(20, 20);
        Commit(offset, logEnd, Epoch + 1, clientEpoch: Epoch + 1);

        Assert.Equal(0, Repair(10));
    }

    [Fact]
    public void An_unconfirmed_commit_is_no_proof_of_its_own()
    {
        Commit(20, 20);
        Commit(1000, null);
        _shard.Restart();

        Assert.Equal(0, Repair(20));
    }

    [Fact]
    public void Without_an_answer_from_the_leader_the_consumer_gets_the_epoch_to_check()
    {
        Commit(20, 20);

        Assert.Equal((20, Epoch), Fetch([]));
        Assert.Equal((20, -1), Fetch(EndsAt(20)));
    }

    [Fact]
    public void A_repair_does_not_override_an_open_transaction()
    {
        const long Producer = 9;
        Commit(20, 20);
        var pending = new OffsetCommitRecord(new OffsetCommitKey { Group = "g", Topic = "t" }, new OffsetCommitValue { Offset = 5, Metadata = "" });
        _shard.Shard.Apply(pending, new RecordPosition(1, Producer, 0));

        Assert.Equal(0, Repair(10));
        Assert.Equal((10, -1), Fetch(EndsAt(10)));
        _shard.Shard.ApplyTransactionEnd(Producer, committed: true);
        Assert.Equal((5, -1), Fetch(EndsAt(10)));
    }

    [Fact]
    public void A_leader_that_keeps_refusing_is_reported_once()
    {
        var logger = new ListLogger();
        var partitions = new UncheckedPartitions(logger);
        for (int pass = 0; pass < 20; pass++)
        {
            partitions.NotePass([new TopicPartition("briefly", pass % 2), new TopicPartition("stuck", 0)]);
        }

        Assert.Contains("1 partition(s), such as stuck-0", Assert.Single(logger.Lines), StringComparison.Ordinal);
    }

    private static Dictionary<PartitionEpoch, long> EndsAt(long end) => new() { [new(new TopicPartition("t", 0), Uuid.Zero, Epoch)] = end };

    private int Repair(long epochEnd) => _shard.Decide(GroupShard.Repair.MoveDecision, new GroupShard.RepairCall(null, EndsAt(epochEnd))).Count;

    private (long Offset, int Epoch) Fetch(Dictionary<PartitionEpoch, long> ends)
    {
        var call = new GroupShard.OffsetFetchCall(new() { GroupId = "g", Topics = null }, RequireStable: false) { EpochEnds = ends };
        OffsetFetchResponse.OffsetFetchResponsePartitions fetched = _shard.Decide(GroupShard.FetchDecision, call).Topics[0].Partitions[0];
        return (fetched.CommittedOffset, fetched.CommittedLeaderEpoch);
    }

    private void Commit(long offset, long? logEnd, int epoch = Epoch, int clientEpoch = -1)
    {
        var request = new OffsetCommitRequest
        {
            GroupId = "g",
            Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = offset, CommittedLeaderEpoch = clientEpoch, CommittedMetadata = "note" }] }],
        };
        _shard.Decide(GroupShard.CommitDecision, new GroupCall<OffsetCommitRequest>(request, new GroupRequestContext(9, "c", "/127.0.0.1"))
        {
            LogEnds = [logEnd is { } end ? new LogPosition(epoch, end) : null],
        });
    }
}
