using Compat.Log.Producers;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests;

public class ProducerTests
{
    private const long Producer = 4000;

    private readonly LogFixture _fixture = new();

    [Fact]
    public void A_retry_of_any_of_the_last_five_batches_is_answered_with_its_first_offset()
    {
        for (int sequence = 0; sequence < 5; sequence++)
        {
            Assert.Equal(sequence, Send(sequence).FirstOffset);
        }

        for (int sequence = 0; sequence < 5; sequence++)
        {
            AppendResult retried = Send(sequence);
            Assert.Equal((ErrorCode.None, true, sequence, sequence), (retried.ErrorCode, retried.IsDuplicate, retried.FirstOffset, retried.LastOffset));
        }

        Assert.Equal(5, _fixture.Log.LogEndOffset);
    }

    [Fact]
    public void A_retry_of_the_sixth_last_batch_is_out_of_order()
    {
        for (int sequence = 0; sequence < 6; sequence++)
        {
            Send(sequence);
        }

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(0).ErrorCode);
        Assert.True(Send(1).IsDuplicate);
        Assert.Equal(6, _fixture.Log.LogEndOffset);
    }

    [Fact]
    public void A_batch_that_only_overlaps_a_remembered_one_is_no_retry()
    {
        Send(0, count: 10);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(0, count: 5).ErrorCode);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(5, count: 5).ErrorCode);
        Assert.True(Send(0, count: 10).IsDuplicate);
    }

    [Fact]
    public void A_gap_in_the_sequence_is_out_of_order_and_leaves_the_log_as_it_was()
    {
        Send(0);

        AppendResult result = Send(2);

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, result.ErrorCode);
        Assert.Equal((-1, -1), (result.FirstOffset, result.LastOffset));
        Assert.Equal(1, _fixture.Log.LogEndOffset);
        Assert.Equal(1, Send(1).FirstOffset);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(77)]
    [InlineData(int.MaxValue)]
    public void A_producer_of_which_nothing_is_known_may_start_at_any_sequence(int sequence)
    {
        Assert.Equal(ErrorCode.None, Send(sequence).ErrorCode);
    }

    [Fact]
    public void Sequence_numbers_go_on_at_zero_after_the_greatest()
    {
        Assert.Equal(ErrorCode.None, Send(int.MaxValue - 1, count: 2).ErrorCode);
        Assert.Equal(ErrorCode.None, Send(0).ErrorCode);
        Assert.True(Send(int.MaxValue - 1, count: 2).IsDuplicate);
        Assert.Equal(ErrorCode.None, Send(1).ErrorCode);
    }

    [Fact]
    public void A_batch_across_the_wrap_is_recognised_when_it_comes_again()
    {
        Assert.Equal(ErrorCode.None, Send(int.MaxValue - 1, count: 5).ErrorCode);

        Assert.True(Send(int.MaxValue - 1, count: 5).IsDuplicate);
        Assert.Equal(ErrorCode.None, Send(3).ErrorCode);
    }

    [Fact]
    public void An_older_epoch_is_refused_and_a_newer_one_starts_at_zero()
    {
        Send(0, epoch: 3);

        Assert.Equal(ErrorCode.InvalidProducerEpoch, Send(1, epoch: 2).ErrorCode);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(1, epoch: 4).ErrorCode);
        Assert.Equal(ErrorCode.None, Send(0, epoch: 4).ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerEpoch, Send(1, epoch: 3).ErrorCode);
    }

    [Fact]
    public void The_same_sequence_numbers_in_a_new_epoch_are_no_retry()
    {
        Send(0, epoch: 1);

        AppendResult result = Send(0, epoch: 2);

        Assert.Equal((false, 1), (result.IsDuplicate, result.FirstOffset));
    }

    [Fact]
    public void Producers_do_not_see_one_another()
    {
        Send(0);

        Assert.Equal(ErrorCode.None, _fixture.Append(Batches.FromProducer(Producer + 1, 0, 0)).ErrorCode);
        Assert.Equal(ErrorCode.None, Send(1).ErrorCode);
    }

    [Fact]
    public void Retries_of_the_last_five_are_recognised_after_a_clean_restart()
    {
        for (int sequence = 0; sequence < 7; sequence++)
        {
            Send(sequence);
        }

        _fixture.Restart();

        for (int sequence = 2; sequence < 7; sequence++)
        {
            AppendResult retried = Send(sequence);
            Assert.Equal((true, sequence), (retried.IsDuplicate, retried.FirstOffset));
        }

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(1).ErrorCode);
        Assert.Equal(7, Send(7).FirstOffset);
    }

    [Fact]
    public void Retries_of_the_last_five_are_recognised_after_a_crash()
    {
        for (int sequence = 0; sequence < 7; sequence++)
        {
            Send(sequence);
        }

        _fixture.Crash();

        for (int sequence = 2; sequence < 7; sequence++)
        {
            AppendResult retried = Send(sequence);
            Assert.Equal((true, sequence), (retried.IsDuplicate, retried.FirstOffset));
        }

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(1).ErrorCode);
    }

    [Fact]
    public void A_retry_is_recognised_after_truncations_to_where_a_snapshot_once_had_no_producers()
    {
        LogFixture fixture = new();
        fixture.AppendValues("plain");
        fixture.Log.Roll();
        fixture.Log.TruncateTo(0);
        fixture.Append(Batches.FromProducer(9, 0, 0));
        fixture.Log.Roll();
        fixture.AppendValues("cut off");

        fixture.Log.TruncateTo(1);

        Assert.True(fixture.Append(Batches.FromProducer(9, 0, 0)).IsDuplicate);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Retries_are_recognised_when_the_partition_was_emptied_and_opened_again(bool isRetained, bool isClean)
    {
        for (int sequence = 0; sequence < 5; sequence++)
        {
            Send(sequence);
        }

        _fixture.Log.AdvanceHighWatermark(5);
        _fixture.Log.DeleteRecordsBefore(5);
        if (isRetained)
        {
            _fixture.Log.Roll();
            Assert.Equal(1, _fixture.Log.DeleteOldSegments());
        }

        if (isClean)
        {
            _fixture.Restart(5, logStartOffset: 5);
        }
        else
        {
            _fixture.Crash(5, logStartOffset: 5);
        }

        Assert.Equal((5, 5), (_fixture.Log.LogStartOffset, _fixture.Log.LogEndOffset));
        Assert.All(Enumerable.Range(0, 5), sequence => Assert.Equal((true, sequence), (Send(sequence) is var retried && retried.IsDuplicate, retried.FirstOffset)));
        Assert.Equal(5, Send(5).FirstOffset);
    }

    [Fact]
    public void Retries_of_deleted_records_are_recognised_after_a_truncation()
    {
        Send(0);
        Send(1);
        _fixture.AppendValues("cut off");
        _fixture.Log.AdvanceHighWatermark(2);
        _fixture.Log.DeleteRecordsBefore(2);

        _fixture.Log.TruncateTo(2);

        Assert.True(Send(1).IsDuplicate);
    }

    [Fact]
    public void A_log_that_begins_again_knows_the_producers_of_what_came_before()
    {
        for (int sequence = 0; sequence < 4; sequence++)
        {
            Send(sequence);
        }

        _fixture.Log.TruncateFullyAndStartAt(2);

        Assert.True(Send(1).IsDuplicate);
        Assert.Equal(2, Send(2).FirstOffset);
        _fixture.Crash();
        Assert.True(Send(1).IsDuplicate);

        // Behind a gap there may have been others, but never the same again.
        _fixture.Log.AdvanceHighWatermark(3);
        _fixture.Log.TruncateFullyAndStartAt(10);
        Assert.Equal((true, 2), (Send(2) is var retried && retried.IsDuplicate, retried.FirstOffset));
        Assert.Equal(10, Send(7).FirstOffset);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replica_that_begins_at_its_leader_s_log_start_knows_what_the_leader_knew_of_deleted_records(bool isRestarted)
    {
        // The leader has more at its end, which is lost with it.
        _fixture.Log.TruncateFullyAndStartAt(7, producers: [Described(lastSequence: 4)]);
        if (isRestarted)
        {
            _fixture.Crash(7, logStartOffset: 7);
        }

        Assert.Equal(ErrorCode.DuplicateSequenceNumber, Send(4).ErrorCode);
        Assert.Equal(ErrorCode.DuplicateSequenceNumber, Send(3, count: 2).ErrorCode);
        Assert.Equal(7, Send(5).FirstOffset);
        Assert.Equal(ErrorCode.DuplicateSequenceNumber, Send(4).ErrorCode);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(7).ErrorCode);
        Assert.True(Send(5).IsDuplicate);
    }

    [Fact]
    public void A_replica_does_not_take_a_leader_s_word_for_records_that_it_has_yet_to_copy()
    {
        _fixture.Log.TruncateFullyAndStartAt(7, producers: [Described(lastSequence: 6) with { DeletedSequence = 4 }]);

        // They were lost with the leader, and the producer sends them again.
        Assert.Equal(ErrorCode.DuplicateSequenceNumber, Send(4).ErrorCode);
        Assert.Equal(7, Send(5).FirstOffset);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_producer_of_whose_last_transaction_a_new_replica_has_only_the_marker_goes_on_where_it_was(bool isRestarted)
    {
        _fixture.Log.TruncateFullyAndStartAt(7, producers: [Described(lastSequence: 4)]);
        byte[] marker = Batches.Marker(commit: true, Producer, epoch: 0);
        RecordBatchPatch.SetBaseOffset(marker, 7);
        RecordBatchPatch.SetPartitionLeaderEpoch(marker, 0);
        Assert.Equal(ErrorCode.None, _fixture.Log.AppendAsFollower(marker).ErrorCode);
        if (isRestarted)
        {
            _fixture.Restart(8, logStartOffset: 7);
        }

        Assert.Equal(ErrorCode.DuplicateSequenceNumber, Send(4).ErrorCode);
        Assert.Equal((ErrorCode.None, 8), (Send(5).ErrorCode, _fixture.Log.LogEndOffset - 1));
    }

    [Fact]
    public void What_a_leader_said_of_producers_counts_also_when_its_log_starts_within_a_batch()
    {
        _fixture.Log.TruncateFullyAndStartAt(8, producers: [Described(lastSequence: 4)]);

        // The replica begins with the whole batch.
        _fixture.Log.TruncateFullyAndStartAt(7);

        Assert.Equal(ErrorCode.DuplicateSequenceNumber, Send(4).ErrorCode);
    }

    [Fact]
    public void An_epoch_that_only_a_deleted_marker_began_counts_also_when_the_log_starts_within_a_batch()
    {
        _fixture.Log.TruncateFullyAndStartAt(8, producers: [Described(lastSequence: -1) with { ProducerEpoch = 1 }]);

        _fixture.Log.TruncateFullyAndStartAt(7);

        Assert.Equal(ErrorCode.InvalidProducerEpoch, Send(0).ErrorCode);
    }

    [Fact]
    public void A_log_says_up_to_where_it_has_deleted_the_records_of_a_producer()
    {
        Send(0, count: 2);
        Send(2, count: 2);
        _fixture.Log.AdvanceHighWatermark(4);
        Assert.Equal(-1, Assert.Single(_fixture.Log.ActiveProducers()).DeletedSequence);

        _fixture.Log.DeleteRecordsBefore(3);
        Assert.Equal((1, 3), (Assert.Single(_fixture.Log.ActiveProducers()) is var described ? described.DeletedSequence : 0, described.LastSequence));
    }

    private static ProducerDescription Described(int lastSequence) => new(Producer, 0, lastSequence, 0, -1, -1, DeletedSequence: lastSequence);

    [Fact]
    public void A_producer_that_a_repeated_marker_has_kept_alive_keeps_its_sequence_after_a_crash()
    {
        TimeSpan mostOfTheExpiry = TimeSpan.FromMilliseconds(_fixture.Context.ProducerIdExpirationMs * 0.75);
        Send(0);
        _fixture.Log.Roll();
        _fixture.Time.Advance(mostOfTheExpiry);
        _fixture.Append(Batches.Marker(commit: true, Producer, 0), origin: AppendOrigin.Coordinator);
        _fixture.Time.Advance(mostOfTheExpiry);

        _fixture.Crash(recoveryPoint: 1);

        Assert.Equal(ErrorCode.None, Send(1).ErrorCode);
    }

    [Fact]
    public void A_producer_of_old_records_is_not_idle()
    {
        _fixture.Context.ProducerIdExpirationMs = 60_000;
        _fixture.Append(Batches.FromProducer(Producer, 0, 0, timestamp: 1000));

        _fixture.Log.RemoveExpiredProducers();
        Assert.True(_fixture.Append(Batches.FromProducer(Producer, 0, 0, timestamp: 1000)).IsDuplicate);

        _fixture.Restart();
        _fixture.Context.ProducerIdExpirationMs = 60_000;
        Assert.True(_fixture.Append(Batches.FromProducer(Producer, 0, 0, timestamp: 1000)).IsDuplicate);

        _fixture.Time.Advance(TimeSpan.FromSeconds(60));
        _fixture.Log.RemoveExpiredProducers();
        Assert.Empty(_fixture.Log.ActiveProducers());
    }

    [Fact]
    public void An_idle_producer_is_forgotten_and_one_in_a_transaction_is_not()
    {
        _fixture.Context.ProducerIdExpirationMs = 60_000;
        Send(5);
        _fixture.Append(Batches.FromProducer(Producer + 1, 0, 5, transactional: true));

        _fixture.Time.Advance(TimeSpan.FromSeconds(59));
        _fixture.Log.RemoveExpiredProducers();
        Assert.Equal(2, _fixture.Log.ActiveProducers().Count);

        _fixture.Time.Advance(TimeSpan.FromSeconds(1));
        _fixture.Log.RemoveExpiredProducers();
        Assert.Equal([Producer + 1], _fixture.Log.ActiveProducers().Select(producer => producer.ProducerId));
        Assert.Equal(ErrorCode.None, Send(17).ErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_producer_of_a_clock_that_was_ahead_expires_as_well(bool isClean)
    {
        _fixture.Time.Advance(TimeSpan.FromDays(365));
        Send(0);
        if (isClean)
        {
            _fixture.Log.Close();
        }

        // The next start has a clock that is right.
        LogFixture next = new(_fixture.Storage, isClean: isClean);
        next.Context.ProducerIdExpirationMs = 60_000;
        Assert.Single(next.Log.ActiveProducers());

        next.Time.Advance(TimeSpan.FromSeconds(60));
        next.Log.RemoveExpiredProducers();
        Assert.Empty(next.Log.ActiveProducers());
    }

    [Fact]
    public void A_producer_is_described_as_it_stands()
    {
        Send(0, count: 3);
        _fixture.Append(Batches.FromProducer(Producer, 0, 3, transactional: true, timestamp: 1_700_000_000_123));

        ProducerDescription described = Assert.Single(_fixture.Log.ActiveProducers());

        Assert.Equal(new ProducerDescription(Producer, 0, 3, 1_700_000_000_123, -1, 3), described);
    }

    [Fact]
    public void A_plain_batch_within_a_transaction_is_refused()
    {
        _fixture.Append(Batches.FromProducer(Producer, 0, 0, transactional: true));

        Assert.Equal(ErrorCode.InvalidTxnState, Send(1).ErrorCode);
    }

    [Fact]
    public void A_marker_of_an_older_coordinator_is_refused()
    {
        _fixture.Append(Batches.Marker(commit: true, Producer, 0, coordinatorEpoch: 5), origin: AppendOrigin.Coordinator);

        AppendResult older = _fixture.Append(Batches.Marker(commit: true, Producer, 0, coordinatorEpoch: 4), origin: AppendOrigin.Coordinator);

        Assert.Equal(ErrorCode.TransactionCoordinatorFenced, older.ErrorCode);
    }

    [Fact]
    public void A_marker_fences_the_epochs_before_its_own()
    {
        Send(0, epoch: 1);
        _fixture.Append(Batches.Marker(commit: false, Producer, 2), origin: AppendOrigin.Coordinator);

        Assert.Equal(ErrorCode.InvalidProducerEpoch, Send(1, epoch: 1).ErrorCode);
        Assert.Equal(ErrorCode.None, Send(0, epoch: 2).ErrorCode);
    }

    [Fact]
    public void With_epochs_bumped_by_every_transaction_a_late_marker_is_refused_and_a_repeated_one_is_not()
    {
        Batches.FromProducer(Producer, 5, 0, transactional: true);
        _fixture.Append(Batches.FromProducer(Producer, 5, 0, transactional: true));

        Assert.Equal(ErrorCode.InvalidProducerEpoch, Marker(epoch: 5).ErrorCode);
        Assert.Equal(ErrorCode.None, Marker(epoch: 6).ErrorCode);
        Assert.Equal(ErrorCode.None, Marker(epoch: 6).ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerEpoch, Marker(epoch: 5).ErrorCode);

        AppendResult Marker(short epoch) =>
            _fixture.Log.AppendAsLeader(Batches.Marker(commit: true, Producer, epoch), 0, AppendOrigin.Coordinator, transactionVersion: 2);
    }

    [Fact]
    public void A_held_producer_cannot_add_records_to_the_transaction_that_is_being_aborted()
    {
        Assert.Equal(ErrorCode.None, Write(0));
        Assert.True(_fixture.Log.TryHoldProducer(Assert.Single(_fixture.Log.ActiveProducers())));

        Assert.Equal(ErrorCode.NotEnoughReplicas, Write(1));
        _fixture.Log.ReleaseProducer(Producer);
        Assert.Equal(ErrorCode.None, Write(1));

        ErrorCode Write(int sequence) => _fixture.Append(Batches.FromProducer(Producer, 0, sequence, transactional: true)).ErrorCode;
    }

    [Fact]
    public void A_producer_is_held_only_once_and_only_in_the_expected_transaction()
    {
        _fixture.Append(Batches.FromProducer(Producer, 0, 0, transactional: true));
        ProducerDescription ended = Assert.Single(_fixture.Log.ActiveProducers());
        _fixture.Append(Batches.Marker(commit: true, Producer, 0), origin: AppendOrigin.Coordinator);
        _fixture.Append(Batches.FromProducer(Producer, 0, 1, transactional: true));
        ProducerDescription open = Assert.Single(_fixture.Log.ActiveProducers());

        Assert.False(_fixture.Log.TryHoldProducer(ended));
        Assert.True(_fixture.Log.TryHoldProducer(open));
        Assert.False(_fixture.Log.TryHoldProducer(open));
    }

    [Fact]
    public void Removing_idle_producers_keeps_those_with_an_open_transaction()
    {
        Send(0);
        _fixture.Append(Batches.FromProducer(Producer + 1, 0, 0, transactional: true));

        _fixture.Log.RemoveIdleProducers();

        Assert.Equal(Producer + 1, Assert.Single(_fixture.Log.ActiveProducers()).ProducerId);
    }

    [Fact]
    public void Five_batches_are_remembered_in_the_order_they_came()
    {
        ProducerState state = new(1);
        for (int sequence = 0; sequence < 12; sequence++)
        {
            state.Add(0, new ProducerBatch(sequence, 100 + sequence, 0, 7), appendedMs: 7);
        }

        Assert.Equal(11, state.LastSequence);
        Assert.Equal(111, state.LastOffset);
        Assert.Equal(
            [false, true, true, true, true, true, false],
            Enumerable.Range(6, 7).Select(sequence => state.TryFindDuplicate(0, sequence, sequence, out _)));
    }

    private AppendResult Send(int sequence, short epoch = 0, int count = 1) =>
        _fixture.Append(Batches.FromProducer(Producer, epoch, sequence, count));
}
