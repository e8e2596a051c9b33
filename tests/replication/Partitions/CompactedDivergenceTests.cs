using Compat.Log.Epochs;
using Compat.Log.Tests.Faults;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>
/// A copy of a compacted log, with batches at offset 0 in epoch 0, and at offset 6 in epoch 2. It cannot know that epoch 1 began at offset 2.
/// </summary>
public sealed class CompactedDivergenceTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly Partition _partition;

    public CompactedDivergenceTests()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1), Config("t", "cleanup.policy", "compact")]);
        _fixture.Apply(Enumerable.Repeat(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 2 }, 2), 3));
        _partition = _fixture["t", 0];
        _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(0, leaderEpoch: 0));
        _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(6, leaderEpoch: 2));
    }

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(1, 0, null)]
    [InlineData(2, 0, 1L)]
    [InlineData(6, 0, 1L)]
    [InlineData(7, 0, 6L)]
    [InlineData(3, 1, 6L)]
    [InlineData(7, 2, null)]
    public void A_follower_keeps_nothing_after_the_last_remaining_batch_of_an_epoch(long offset, int lastEpoch, long? expectedEnd) =>
        Assert.Equal(expectedEnd, _partition.FindDivergence(offset, lastEpoch, isFollower: true)?.End.EndOffset);

    [Theory]
    [InlineData(2, 0, null)]
    [InlineData(3, 1, null)]
    [InlineData(6, 1, null)]
    [InlineData(7, 1, 6L)]
    public void A_consumer_in_the_gap_is_not_told_of_a_truncation(long offset, int lastEpoch, long? expectedEnd) =>
        Assert.Equal(expectedEnd, _partition.FindDivergence(offset, lastEpoch)?.End.EndOffset);

    [Fact]
    public void A_follower_is_not_accepted_while_the_gap_cannot_be_read()
    {
        _fixture.Disk.Fault = (operation, _) => operation == StorageOperation.Read ? new IOException("failed") : null;

        Assert.Equal(ErrorCode.KafkaStorageError, _partition.FindDivergence(2, 0, isFollower: true)?.ErrorCode);
    }

    [Theory]
    [InlineData(false, 9)]
    [InlineData(true, 7)]
    public void A_follower_that_loses_a_marker_of_its_compacted_part_keeps_no_open_transaction(bool isCompacted, long expectedEnd)
    {
        AppendInTransaction(offset: 7, producerId: 1);
        _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(8, leaderEpoch: 2));
        AppendCommit(offset: 9, producerId: 1);
        _partition.Log.AppendAsFollower(PartitionFixture.BatchAt(10, leaderEpoch: 2));
        _partition.Log.AdvanceHighWatermark(_partition.Log.LogEndOffset);
        _partition.Log.Roll();
        Assert.True(!isCompacted || CompactAll());

        Assert.Equal(ErrorCode.None, _partition.TruncateToDivergence(_partition.LeaderEpoch, new EpochEndOffset(2, 9)));

        Assert.Equal(expectedEnd, _partition.Log.LogEndOffset);
    }

    private bool CompactAll() => _fixture.Logs.Cleaner.Clean(_partition.Log);

    private void AppendInTransaction(long offset, long producerId)
    {
        using var builder = new RecordBatchBuilder
        {
            BaseOffset = offset,
            PartitionLeaderEpoch = 2,
            ProducerId = producerId,
            ProducerEpoch = 0,
            BaseSequence = 0,
            IsTransactional = true,
        };
        builder.Append(1_700_000_000_000, "key"u8.ToArray(), "value"u8.ToArray());
        Assert.Equal(ErrorCode.None, _partition.Log.AppendAsFollower(builder.Build()).ErrorCode);
    }

    private void AppendCommit(long offset, long producerId)
    {
        byte[] batch = new EndTransactionMarker(ControlRecordType.Commit, 0).ToBatch(1_700_000_000_000, producerId, 0);
        RecordBatchPatch.SetBaseOffset(batch, offset);
        RecordBatchPatch.SetPartitionLeaderEpoch(batch, 2);
        Assert.Equal(ErrorCode.None, _partition.Log.AppendAsFollower(batch).ErrorCode);
    }
}
