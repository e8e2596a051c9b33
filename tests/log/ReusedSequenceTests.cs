using Compat.Wire;

namespace Compat.Log.Tests;

/// <summary>A producer misses the response to a write, aborts, and numbers other records with the same sequence numbers.</summary>
public class ReusedSequenceTests
{
    private const long Producer = 7;

    private readonly LogFixture _fixture = new();

    [Theory]
    [InlineData(3, 3)]
    [InlineData(3, 1)]
    [InlineData(1, 3)]
    public void The_next_transaction_cannot_reuse_the_sequence_of_an_aborted_batch(int abortedCount, int nextCount)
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

    private AppendResult Write(int sequence, int count = 1, short epoch = 0) =>
        _fixture.Append(Batches.FromProducer(Producer, epoch, sequence, count, transactional: true));

    private void End(bool commit) =>
        Assert.Equal(ErrorCode.None, _fixture.Append(Batches.Marker(commit, Producer, 0), origin: AppendOrigin.Coordinator).ErrorCode);
}
