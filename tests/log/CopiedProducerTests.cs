using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests;

/// <summary>What a follower knows of the producers whose batches it has not all received.</summary>
public sealed class CopiedProducerTests
{
    private const long ProducerId = 7;

    private readonly LogFixture _fixture = new();

    private long ExpiredMs => _fixture.NowMs - _fixture.Context.ProducerIdExpirationMs;

    [Theory]
    [InlineData("running")]
    [InlineData("restarted")]
    [InlineData("killed")]
    [InlineData("truncated to the end of the gap")]
    public void An_expired_producer_continues_after_its_batch_that_compaction_has_removed(string state)
    {
        Copy(_fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0, timestamp: ExpiredMs), offset: 0);
        Copy(_fixture.Log, Batches.Of(_fixture.NowMs, "replacement"), offset: 2);
        if (state == "restarted")
        {
            _fixture.Restart();
        }
        else if (state == "killed")
        {
            _fixture.Crash();
        }
        else if (state != "running")
        {
            _fixture.Log.TruncateTo(2);
        }

        Assert.True(Send(sequence: 0).IsDuplicate);
        Assert.Equal(ErrorCode.None, Send(sequence: 2).ErrorCode);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(sequence: 4).ErrorCode);
    }

    [Theory]
    [InlineData(true, ErrorCode.None)]
    [InlineData(false, ErrorCode.OutOfOrderSequenceNumber)]
    public void A_restart_between_a_batch_and_the_gap_behind_it_does_not_change_the_age_of_that_batch(bool isExpired, ErrorCode expected)
    {
        Copy(_fixture.Log, Batches.Of(_fixture.NowMs, "first"), offset: 0);
        Copy(_fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0, timestamp: isExpired ? ExpiredMs : _fixture.NowMs), offset: 1);
        _fixture.Restart();

        Copy(_fixture.Log, Batches.Of(ExpiredMs, "replacement"), offset: 3);

        Assert.Equal(expected, Send(sequence: 2).ErrorCode);
    }

    [Theory]
    [InlineData(false, 0, 2)]
    [InlineData(true, 0, 1)]
    [InlineData(true, 2, 3)]
    public void Any_other_producer_must_continue_in_sequence(bool isExpired, long offset, long nextOffset)
    {
        long timestamp = isExpired ? ExpiredMs : _fixture.NowMs;
        Copy(_fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0, timestamp: timestamp), offset);
        Copy(_fixture.Log, Batches.Of(_fixture.NowMs, "next"), nextOffset);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(sequence: 2).ErrorCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_full_disk_lets_a_follower_restart_at_its_leaders_start(bool deletionFreesSpace)
    {
        var disk = new FaultyStorage(new MemoryStorage(TimeProvider.System));
        var fixture = new LogFixture(disk);
        Copy(fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0), offset: 0);
        fixture.Log.AdvanceHighWatermark(1);
        bool IsFull() => !deletionFreesSpace || fixture.FileNames().Contains("00000000000000000000.log");
        disk.Fault = (operation, _) => operation == StorageOperation.Write && IsFull() ? new StorageFullException("full") : null;

        fixture.Log.TruncateFullyAndStartAt(5);

        disk.Heal();
        Assert.False(fixture.Log.IsFailed);
        if (deletionFreesSpace)
        {
            fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);
        }

        Assert.Equal(5, fixture.Log.LogEndOffset);
        Assert.True(fixture.Append(Batches.FromProducer(ProducerId, epoch: 0, sequence: 0)).IsDuplicate);
    }

    [Fact]
    public void A_restart_without_room_for_its_producers_stores_them_before_the_next_record()
    {
        var disk = new FaultyStorage(new MemoryStorage(TimeProvider.System));
        var fixture = new LogFixture(disk);
        Copy(fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0), offset: 0);
        fixture.Log.AdvanceHighWatermark(1);
        disk.Fault = (operation, path) =>
            operation == StorageOperation.Write && path.EndsWith(".snapshot", StringComparison.Ordinal) ? new StorageFullException("full") : null;
        fixture.Log.TruncateFullyAndStartAt(5);

        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Log.AppendAsLeader(Batches.Of(fixture.NowMs, "refused"), leaderEpoch: 0).ErrorCode);
        disk.Heal();
        Copy(fixture.Log, Batches.Of(fixture.NowMs, "next"), offset: 5);
        fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);

        Assert.True(fixture.Append(Batches.FromProducer(ProducerId, epoch: 0, sequence: 0)).IsDuplicate);
    }

    [Fact]
    public void A_restart_without_room_for_its_segment_leaves_the_log_online()
    {
        var disk = new FaultyStorage(new MemoryStorage(TimeProvider.System));
        var fixture = new LogFixture(disk);
        fixture.Append(Batches.FromProducer(ProducerId, epoch: 0, sequence: 0));
        disk.Fault = (operation, path) => operation == StorageOperation.Open && path.Contains("05.", StringComparison.Ordinal) ? new StorageFullException("full") : null;

        fixture.Log.TruncateFullyAndStartAt(5);

        disk.Heal();
        Assert.False(fixture.Log.IsFailed);
        Assert.True(fixture.Log.StoredStart.NeedsEntry);
        Copy(fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 5), offset: 5);
        fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);
        Assert.Equal((5L, 6L), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
    }

    [Theory]
    [InlineData("running")]
    [InlineData("restarted")]
    [InlineData("killed")]
    [InlineData("copied by a new replica")]
    public void A_forgotten_producer_continues_after_its_marker(string state)
    {
        // As after a crash on a full disk, the log starts within a transaction and has no snapshot.
        _fixture.Log.TruncateFullyAndStartAt(5);
        Copy(_fixture.Log, Batches.Marker(commit: true, ProducerId, epoch: 0), offset: 5);
        _fixture.Log.Roll();
        if (state == "restarted")
        {
            _fixture.Restart();
        }
        else if (state == "killed")
        {
            _fixture.Crash();
        }
        else if (state != "running")
        {
            _fixture.Log.TruncateFullyAndStartAt(9, producers: _fixture.Log.ActiveProducers());
        }

        Assert.Equal(ErrorCode.None, Send(sequence: 3).ErrorCode);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(sequence: 5).ErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_producer_continues_in_an_epoch_of_which_compaction_has_left_only_markers(bool isMarkerBeforeGap)
    {
        byte[] marker = Batches.Marker(commit: false, ProducerId, epoch: 1);
        Copy(_fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0, timestamp: ExpiredMs), offset: 0);
        if (isMarkerBeforeGap)
        {
            Copy(_fixture.Log, marker, offset: 1);
        }

        Copy(_fixture.Log, marker, offset: 5);

        Assert.Equal(ErrorCode.None, _fixture.Append(Batches.FromProducer(ProducerId, epoch: 1, sequence: 2)).ErrorCode);
    }

    [Fact]
    public void A_producer_that_has_only_a_marker_in_a_whole_log_must_begin_at_zero()
    {
        Copy(_fixture.Log, Batches.Marker(commit: true, ProducerId, epoch: 0), offset: 0);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(sequence: 1).ErrorCode);
    }

    [Fact]
    public void A_known_producer_must_begin_the_epoch_of_its_marker_at_zero()
    {
        Copy(_fixture.Log, Batches.FromProducer(ProducerId, epoch: 0, sequence: 0), offset: 0);
        Copy(_fixture.Log, Batches.Marker(commit: true, ProducerId, epoch: 1), offset: 1);
        _fixture.Restart();

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, _fixture.Append(Batches.FromProducer(ProducerId, epoch: 1, sequence: 1)).ErrorCode);
    }

    private static void Copy(PartitionLog log, byte[] batch, long offset)
    {
        RecordBatchPatch.SetBaseOffset(batch, offset);
        RecordBatchPatch.SetPartitionLeaderEpoch(batch, 0);
        Assert.Equal(ErrorCode.None, log.AppendAsFollower(batch).ErrorCode);
    }

    private AppendResult Send(int sequence) => _fixture.Append(Batches.FromProducer(ProducerId, epoch: 0, sequence, timestamp: _fixture.NowMs));
}
