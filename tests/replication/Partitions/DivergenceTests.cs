using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>A follower's log with two records of epoch 1 and two of epoch 3, compared with other logs.</summary>
public sealed class DivergenceTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly Partition _partition;

    public DivergenceTests()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        _fixture.Apply(Enumerable.Repeat(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 2 }, 2), 5));
        _partition = _fixture["t", 0];
        foreach (int epoch in (int[])[1, 1, 3, 3])
        {
            _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(_partition.Log.LogEndOffset, epoch));
        }
    }

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(3, 3, 3)]
    [InlineData(1, 3, 2)]
    [InlineData(2, 3, 2)]
    [InlineData(4, 3, 3)]
    public void A_follower_keeps_only_the_records_that_its_leader_may_have(int epoch, long leaderEnd, long expectedEnd)
    {
        Assert.Equal(ErrorCode.None, _partition.TruncateToDivergence(_partition.LeaderEpoch, new(epoch, leaderEnd)));

        Assert.Equal(expectedEnd, _partition.Log.LogEndOffset);
    }

    [Theory]
    [InlineData(3, -1, null)]
    [InlineData(3, 3, null)]
    [InlineData(3, 1, ErrorCode.None)]
    [InlineData(3, 4, ErrorCode.OffsetOutOfRange)]
    public void A_fetch_position_is_checked_against_the_epochs(long offset, int lastEpoch, ErrorCode? expected) =>
        Assert.Equal(expected, _partition.FindDivergence(offset, lastEpoch, isFollower: true)?.ErrorCode);

    [Fact]
    public void A_follower_does_not_truncate_again_what_it_has_copied_from_the_same_leader()
    {
        Assert.Equal(ErrorCode.None, TruncateAndCopy());
        Assert.Equal((ErrorCode.CorruptMessage, 3L), (TruncateAndCopy(), _partition.RefusedTruncation));
        Assert.Equal(5, _partition.Log.LogEndOffset);

        _fixture.Apply([Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 2 }, 2)]);

        Assert.Equal((ErrorCode.None, null), (TruncateAndCopy(), _partition.RefusedTruncation));

        ErrorCode TruncateAndCopy()
        {
            ErrorCode code = _partition.TruncateToDivergence(_partition.LeaderEpoch, new(3, 3));
            _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(_partition.Log.LogEndOffset, 3));
            return code;
        }
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 6)]
    public void A_last_batch_with_an_epoch_that_has_not_begun_is_copied_again(int batches, long expectedEnd)
    {
        for (int count = 0; count < batches; count++)
        {
            _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(_partition.Log.LogEndOffset, 99));
        }

        _partition.ResetToLeader(_partition.LeaderEpoch, leaderStartOffset: 0, leaderEndOffset: 10);

        Assert.Equal(expectedEnd, _partition.Log.LogEndOffset);
    }

    [Fact]
    public void A_flush_that_outlasts_its_leader_commits_and_deletes_nothing()
    {
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.FlushAsFollower(_partition.LeaderEpoch - 1, highWatermark: 4, logStartOffset: 2));

        Assert.Equal((0, 0), (_partition.HighWatermark, _partition.Log.LogStartOffset));
    }

    [Fact]
    public void A_batch_that_overlaps_the_log_end_does_not_replace_the_log()
    {
        var data = new FetchResponse.PartitionData { Records = PartitionFixture.Batch("a", "b", "c", "d", "e") };

        Assert.Equal(ErrorCode.OffsetOutOfRange, _partition.AppendAsFollower(_partition.LeaderEpoch, data));

        Assert.Equal(4, _partition.Log.ReadBatches(0).Count());
    }

    [Fact]
    public void A_follower_refuses_the_operations_of_a_leader()
    {
        _partition.Log.AdvanceHighWatermark(2);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.DeleteRecordsBefore(2).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.AppendLoaded(PartitionFixture.BatchAt(4)).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.CheckFollower(2, _partition.LeaderEpoch));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.OnFollowerFetch(new FollowerFetch(2, 10, 4, 0, _partition.NowMs), 4));
        Assert.Equal((0, 2, 4), (_partition.Log.LogStartOffset, _partition.HighWatermark, _partition.Log.LogEndOffset));
    }
}
