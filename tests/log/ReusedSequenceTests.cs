using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests;

/// <summary>A producer misses the response to a write, aborts, and numbers other records with the same sequence numbers.</summary>
public class ReusedSequenceTests
{
    private const long Producer = 7;
    private const long Earlier = 1_700_000_000_000;
    private const long Later = Earlier + 1;

    private LogFixture _fixture = new();

    [Theory]
    [InlineData(3, 3, false)]
    [InlineData(3, 1, false)]
    [InlineData(1, 3, false)]
    [InlineData(3, 1, true)]
    public void Records_with_another_timestamp_take_over_the_sequences_of_aborted_batches(int abortedCount, int nextCount, bool crashes)
    {
        Write(sequence: 0);
        Write(sequence: 1, abortedCount);
        Write(sequence: 1 + abortedCount);
        End(commit: false);
        _fixture.Restart();
        long end = _fixture.Log.LogEndOffset;

        AppendResult first = Write(sequence: 1, nextCount, timestamp: Later);
        if (crashes)
        {
            _fixture.Crash();
        }

        AppendResult second = Write(sequence: 1 + nextCount, timestamp: Later);
        AppendResult retry = Write(sequence: 1, nextCount, timestamp: Later);

        Assert.Equal((ErrorCode.None, false, end), (first.ErrorCode, first.IsDuplicate, first.FirstOffset));
        Assert.Equal((ErrorCode.None, false, end + nextCount), (second.ErrorCode, second.IsDuplicate, second.FirstOffset));
        Assert.Equal((ErrorCode.None, true, end), (retry.ErrorCode, retry.IsDuplicate, retry.FirstOffset));
    }

    [Fact]
    public void A_new_batch_is_refused_after_its_successor_has_overtaken_it()
    {
        Write(sequence: 0);
        Write(sequence: 1);
        End(commit: false);

        Assert.Equal(ErrorCode.None, Write(sequence: 1, timestamp: Later).ErrorCode);
        Assert.Equal(ErrorCode.UnknownProducerId, Write(sequence: 0, timestamp: Later).ErrorCode);
    }

    [Fact]
    public void A_timestamp_that_the_broker_sets_does_not_prove_other_records()
    {
        _fixture = new(config: LogConfig.Default with { MessageTimestampType = TimestampType.LogAppendTime });
        Write(sequence: 0);
        End(commit: false);
        _fixture.Time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(ErrorCode.UnknownProducerId, Write(sequence: 0).ErrorCode);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(3, 1)]
    [InlineData(1, 3)]
    public void A_batch_that_may_repeat_an_aborted_one_is_refused(int abortedCount, int nextCount)
    {
        Write(sequence: 0);
        Write(sequence: 1, abortedCount);
        End(commit: false);
        long end = _fixture.Log.LogEndOffset;

        Assert.Equal(ErrorCode.UnknownProducerId, Write(sequence: 1, nextCount).ErrorCode);
        Assert.Equal(end, _fixture.Log.LogEndOffset);
        Assert.Equal(end, Write(sequence: 0, nextCount, epoch: 1).FirstOffset);
    }

    [Fact]
    public void The_reused_sequence_stays_refused_after_a_pipelined_batch_has_opened_the_next_transaction()
    {
        Write(sequence: 0);
        End(commit: false);
        for (int sequence = 1; sequence <= 4; sequence++)
        {
            Assert.Equal(ErrorCode.None, Write(sequence).ErrorCode);
        }

        Assert.Equal(ErrorCode.UnknownProducerId, Write(sequence: 0).ErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_reused_sequence_is_refused_after_a_restart_and_after_a_later_commit(bool crashes)
    {
        Write(sequence: 0);
        End(commit: false);
        End(commit: true);
        if (crashes)
        {
            _fixture.Crash();
        }
        else
        {
            _fixture.Restart();
        }

        Assert.Equal(ErrorCode.UnknownProducerId, Write(sequence: 0).ErrorCode);
    }

    [Fact]
    public void A_retry_within_the_open_transaction_is_a_duplicate_and_a_gap_is_out_of_order()
    {
        Write(sequence: 0);
        End(commit: false);
        long offset = Write(sequence: 1).FirstOffset;

        AppendResult retry = Write(sequence: 1);

        Assert.Equal((ErrorCode.None, true, offset), (retry.ErrorCode, retry.IsDuplicate, retry.FirstOffset));
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Write(sequence: 3).ErrorCode);
    }

    [Fact]
    public void A_sequence_that_wraps_between_transactions_is_not_reused()
    {
        Write(sequence: int.MaxValue);
        End(commit: true);

        Assert.Equal(ErrorCode.None, Write(sequence: 0).ErrorCode);
        Assert.Equal(ErrorCode.UnknownProducerId, Write(sequence: int.MaxValue).ErrorCode);
    }

    private AppendResult Write(int sequence, int count = 1, short epoch = 0, long timestamp = Earlier) =>
        _fixture.Append(Batches.FromProducer(Producer, epoch, sequence, count, transactional: true, timestamp));

    private void End(bool commit) =>
        Assert.Equal(ErrorCode.None, _fixture.Append(Batches.Marker(commit, Producer, 0), origin: AppendOrigin.Coordinator).ErrorCode);
}
