using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Wire;

namespace Compat.Coordination.Tests.Shares;

/// <summary>What Apache Kafka gives to members of share groups, and when.</summary>
public class InFlightRecordsTests
{
    private static readonly DeliveryLimits Defaults = new();

    [Theory]
    [InlineData(2, 10, "0-9 0-9")]
    [InlineData(3, 3, "0-2 0-2 0 1 2")]
    [InlineData(4, 4, "0-3 0-3 0-1 0 1 2-3 2 3")]
    [InlineData(5, 10, "0-9 0-9 0-9 0-4 0 1 2 3 4 5-9 5 6 7 8 9")]
    public void A_batch_that_fails_is_delivered_in_smaller_and_smaller_pieces(int limit, int records, string expected)
    {
        DeliveryLimits limits = Defaults with { DeliveryCount = limit };
        Assert.Equal(expected, DeliverAndRelease(new InFlightRecords(0, [], Defaults, 0), limits, [new(0, records - 1, false)]));
    }

    [Fact]
    public void Half_of_a_batch_is_half_of_the_batch_as_it_was_written()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        ReadBatch[] log = [new(0, 15, false)];
        records.Acquire(new("m", 500, 500, false), 0, log, Defaults, 0);
        Acknowledge(records, new Acknowledgement(0, 4, [1]), new Acknowledgement(5, 15, [2]));
        Assert.StartsWith("5-15 5-15 5-12 5 6 7", DeliverAndRelease(records, Defaults, log));
    }

    [Theory]
    [InlineData(50, "0-499", "500-999")]
    [InlineData(200, "0-1999", "")]
    public void A_huge_batch_is_split_for_a_member_that_asks_for_few_records(int wanted, string first, string second)
    {
        ReadBatch[] log = [new(0, 9_999, false)];
        var records = new InFlightRecords(0, [], Defaults, 0);
        Assert.Equal(first, Text(records.Acquire(new("m", wanted, wanted, IsExact: false), 0, log, Defaults, 0)));
        Assert.Equal(second, Text(records.Acquire(new("n", wanted, wanted, IsExact: false), records.EndOffset, log, Defaults, 0)));

        var released = new InFlightRecords(0, [new(0, 9_999, DeliveryState.Available, 1)], Defaults, 0);
        Assert.Equal(first, Text(released.Acquire(new("m", wanted, wanted, IsExact: false), 0, log, Defaults, 0)));
    }

    [Fact]
    public void Whole_batches_are_given_unless_the_number_counts()
    {
        ReadBatch[] log = [new(0, 2, false), new(3, 5, false), new(6, 8, false)];
        Assert.Equal("0-5", Text(new InFlightRecords(0, [], Defaults, 0).Acquire(new("m", 4, 500, IsExact: false), 0, log, Defaults, 0)));
        Assert.Equal("0-3", Text(new InFlightRecords(0, [], Defaults, 0).Acquire(new("m", 4, 500, IsExact: true), 0, log, Defaults, 0)));
        Assert.Equal("0-2 3-5 6-8", Text(new InFlightRecords(0, [], Defaults, 0).Acquire(new("m", 500, 2, IsExact: false), 0, log, Defaults, 0)));
    }

    [Fact]
    public void What_is_aborted_or_gone_is_nobodys_and_does_not_hold_the_start_up()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        ReadBatch[] log = [new(0, 1, true), new(4, 5, false), new(6, 6, true), new(7, 8, false)];
        Assert.Equal("4-5 7-8", Text(records.Acquire(new("m", 500, 500, false), 0, log, Defaults, 0)));
        Assert.Equal(4, records.StartOffset);
        Acknowledge(records, new Acknowledgement(4, 5, [1]));
        Assert.Equal((7, 9), (records.StartOffset, records.EndOffset));
    }

    [Fact]
    public void Nobody_says_anything_of_records_that_others_have()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        ReadBatch[] log = [new(0, 9, false)];
        Assert.Equal(ErrorCode.InvalidRecordState, records.Acknowledge("m", [new(0, 0, [1])], Defaults, 0, out _));
        records.Acquire(new("m", 5, 500, true), 0, log, Defaults, 0);
        records.Acquire(new("n", 5, 500, true), 0, log, Defaults, 0);
        Assert.Equal(ErrorCode.InvalidRecordState, records.Acknowledge("n", [new(4, 5, [1])], Defaults, 0, out _));
        Assert.Equal(ErrorCode.InvalidRecordState, records.Acknowledge("n", [new(9, 10, [1])], Defaults, 0, out _));
        Assert.Equal(ErrorCode.InvalidRequest, records.Acknowledge("n", [new(5, 7, [1, 1])], Defaults, 0, out _));
        Assert.Equal(ErrorCode.InvalidRequest, records.Acknowledge("n", [new(5, 6, [1]), new(6, 7, [1])], Defaults, 0, out _));
        Assert.Equal(ErrorCode.InvalidRequest, records.Acknowledge("n", [new(5, 6, [5])], Defaults, 0, out _));

        // One that is wrong keeps the others out.
        Assert.Equal(ErrorCode.InvalidRecordState, records.Acknowledge("m", [new(0, 1, [1]), new(5, 5, [1])], Defaults, 0, out _));
        Assert.Equal(0, records.FinishedCount);

        // What is being logged is not taken again, and what was finished before is no error.
        Assert.Equal(ErrorCode.None, records.Acknowledge("m", [new(0, 4, [1])], Defaults, 0, out StateChange change));
        Assert.Equal(ErrorCode.InvalidRecordState, records.Acknowledge("m", [new(0, 4, [1])], Defaults, 0, out _));
        records.Complete(change, isLogged: true, Defaults, 0);
        Assert.Equal(ErrorCode.None, records.Acknowledge("m", [new(0, 4, [1])], Defaults, 0, out change));
        Assert.Empty(change.Batches);
    }

    [Fact]
    public void A_lock_does_not_end_while_its_record_is_being_logged()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        records.Acquire(new("m", 500, 500, false), 0, [new(0, 3, false)], Defaults, nowMs: 0);
        Assert.Equal(ErrorCode.None, records.Acknowledge("m", [new(0, 3, [1])], Defaults, 10_000, out StateChange change));
        Assert.Empty(records.ReleaseExpired(Defaults, 30_000).Batches);
        Assert.Equal(long.MaxValue, records.NextDueMs(30_000));
        records.Complete(change, isLogged: false, Defaults, 30_000);
        Assert.Equal(30_000, records.NextDueMs(30_000));
    }

    [Fact]
    public void A_lock_ends_unless_it_is_renewed()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        records.Acquire(new("m", 500, 500, false), 0, [new(0, 3, false)], Defaults, nowMs: 0);
        Assert.Equal(30_000, records.NextDueMs(0));
        Assert.Equal(ErrorCode.InvalidRecordState, records.Acknowledge("m", [new(0, 1, [4])], Defaults with { CanRenew = false }, 10_000, out _));
        Assert.Equal(ErrorCode.None, records.Acknowledge("m", [new(0, 1, [4])], Defaults, 10_000, out StateChange change));
        Assert.Empty(change.Batches);
        Assert.Equal([new(2, 3, DeliveryState.Available, 1)], records.ReleaseExpired(Defaults, 30_000).Batches);
        Assert.Equal(40_000, records.NextDueMs(30_000));
        Assert.Equal(2, records.FindNext(Defaults, 30_000));
    }

    [Fact]
    public void If_it_cannot_be_logged_a_record_stays_with_its_member()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        records.Acquire(new("m", 500, 500, false), 0, [new(0, 3, false)], Defaults, nowMs: 0);
        records.Acknowledge("m", [new(0, 3, [1])], Defaults, 0, out StateChange change);
        Assert.Empty(records.Release("m", Defaults).Batches);
        records.Complete(change, isLogged: false, Defaults, 0);
        Assert.Equal((0, 0), (records.StartOffset, records.FinishedCount));
        Assert.Equal([new(0, 3, DeliveryState.Available, 1)], records.Release("m", Defaults).Batches);
    }

    [Fact]
    public void No_more_records_are_in_hands_than_the_group_may_have()
    {
        DeliveryLimits limits = Defaults with { Records = 5 };
        var records = new InFlightRecords(0, [], Defaults, 0);
        Assert.Equal("0-4", Text(records.Acquire(new("m", 500, 500, true), 0, [new(0, 9, false)], limits, 0)));
        Assert.Null(records.FindNext(limits, 0));
        Acknowledge(records, new Acknowledgement(0, 0, [1]), new Acknowledgement(1, 1, [2]));
        Assert.Equal(1, records.FindNext(limits, 0));
        Assert.Equal("1 5", Text(records.Acquire(new("m", 500, 500, true), 1, [new(0, 9, false)], limits, 0)));
    }

    [Fact]
    public void A_new_leader_delivers_again_what_nobody_has_finished()
    {
        var records = new InFlightRecords(10, [new(12, 13, DeliveryState.Acknowledged, 1), new(16, 17, DeliveryState.Available, 2)], Defaults, 0);
        Assert.Equal((10, 18, 2), (records.StartOffset, records.EndOffset, records.FinishedCount));
        List<DeliveredBatch> acquired = records.Acquire(new("m", 500, 500, false), 10, [new(10, 19, false)], Defaults, 0);
        Assert.Equal([(10, 11, 1), (14, 15, 1), (16, 17, 3), (18, 19, 1)], acquired.Select(batch => ((int)batch.FirstOffset, (int)batch.LastOffset, (int)batch.DeliveryCount)));
    }

    [Fact]
    public void Records_that_the_log_loses_are_gone()
    {
        var records = new InFlightRecords(0, [], Defaults, 0);
        records.Acquire(new("m", 500, 500, false), 0, [new(0, 9, false)], Defaults, 0);
        records.Acknowledge("m", [new(0, 5, [1])], Defaults, 0, out StateChange change);
        records.RemoveBefore(3);
        records.Complete(change, isLogged: true, Defaults, 0);
        Assert.Equal(6, records.StartOffset);
        records.RemoveBefore(20);
        Assert.Equal((20, 20), (records.StartOffset, records.EndOffset));
        Assert.Equal(ErrorCode.None, records.Acknowledge("m", [new(6, 9, [1])], Defaults, 0, out _));
    }

    [Fact]
    public void A_released_record_waits_as_long_as_the_group_says()
    {
        DeliveryLimits limits = Defaults with { PauseMs = 1_000, PauseGrows = true, MaxPauseMs = 1_500 };
        var records = new InFlightRecords(0, [], limits, 0);
        long now = 0;
        foreach (long pause in new[] { 1_000, 1_500, 1_500 })
        {
            Assert.Equal(0, records.FindNext(limits, now));
            records.Acquire(new("m", 500, 500, false), 0, [new(0, 0, false)], limits, now);
            records.Acknowledge("m", [new(0, 0, [2])], limits, now, out StateChange change);
            records.Complete(change, isLogged: true, limits, now);
            Assert.Equal(now + pause, records.NextDueMs(now));
            Assert.Equal(1, records.FindNext(limits, now + pause - 1));
            now += pause;
        }

        // A new leader does not cut it short.
        records = new InFlightRecords(0, [new(0, 0, DeliveryState.Available, 1)], limits, now);
        Assert.Equal((1L, 0L), (records.FindNext(limits, now + 999), records.FindNext(limits, now + 1_000)));
    }

    /// <summary>Members, locks and a leader that changes, in any order: nobody has what another has, and nothing that is done comes back.</summary>
    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(13)]
    [InlineData(14)]
    public void Each_record_has_one_owner_until_it_is_finished(int seed)
    {
        for (int round = 0; round < 100; round++)
        {
            new InFlightModel(new Random((seed * 1_000) + round)).Run(300);
        }
    }

    private static void Acknowledge(InFlightRecords records, params Acknowledgement[] acknowledgements)
    {
        Assert.Equal(ErrorCode.None, records.Acknowledge("m", acknowledgements, Defaults, 0, out StateChange change));
        records.Complete(change, isLogged: true, Defaults, 0);
    }

    private static string DeliverAndRelease(InFlightRecords records, DeliveryLimits limits, ReadBatch[] log)
    {
        var deliveries = new List<string>();
        while (records.FindNext(limits, 0) is { } next && next <= log[^1].LastOffset)
        {
            deliveries.Add(Text(records.Acquire(new("m", 500, 500, false), next, log, limits, 0)));
            records.Release("m", limits);
        }

        Assert.Equal(records.EndOffset, records.StartOffset);
        return string.Join(' ', deliveries);
    }

    private static string Text(IEnumerable<DeliveredBatch> acquired) =>
        string.Join(' ', acquired.Select(batch => batch.FirstOffset == batch.LastOffset ? $"{batch.FirstOffset}" : $"{batch.FirstOffset}-{batch.LastOffset}"));
}
