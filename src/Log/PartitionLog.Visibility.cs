using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>Gives the log's state to <see cref="DeliveryDelay"/> and <see cref="LogVisibility"/>.</summary>
public sealed partial class PartitionLog
{
    private volatile DeliveryDelay _delay = new();

    internal long NowMs => _context.NowMs;

    internal HiddenRecords Hidden => FindHidden();

    /// <summary>How long consumers have to wait for the next hidden record; null if none is hidden.</summary>
    public TimeSpan? UntilNextIsDue => Config.DeliveryDelayMs >= 0 && FindHidden() is { Timestamp: { } timestamp }
        ? TimeSpan.FromMilliseconds(Math.Max(0, timestamp - DueMs))
        : null;

    // Records up to this timestamp are due.
    private long DueMs => _context.NowMs - Config.DeliveryDelayMs;

    /// <summary>The offset up to which a reader may see the log now.</summary>
    public long EndFor(FetchIsolation isolation)
    {
        long end = isolation switch
        {
            FetchIsolation.LogEnd => LogEndOffset,
            FetchIsolation.HighWatermark => HighWatermark,
            _ => LastStableOffset,
        };
        return isolation == FetchIsolation.LogEnd || Config.DeliveryDelayMs < 0 ? end : Math.Min(end, FindHidden().Offset);
    }

    /// <summary>The aborted transactions that overlap the offsets from <paramref name="from"/> to below <paramref name="to"/>, in the order of their markers.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public List<AbortedTransaction> AbortedTransactions(long from, long to) => Segments.AbortedTransactions(from, to);

    /// <summary>Reads the offset bounds and the open transactions atomically, and returns the log end offset.</summary>
    internal long ReadBounds(Dictionary<long, long> openSince, out long highWatermark, out long stableOffset)
    {
        lock (_lock)
        {
            openSince.Clear();
            _producers.CopyOpenTransactions(openSince);
            highWatermark = HighWatermark;
            stableOffset = LastStableOffset;
            return LogEndOffset;
        }
    }

    /// <summary>After the clock was set back, hides the records that are no longer due, and lets producers expire on time.</summary>
    internal void ResetDate()
    {
        _delay = new DeliveryDelay();
        lock (_lock)
        {
            _producers.LimitAppendTimes(NowMs);
        }
    }

    private HiddenRecords FindHidden()
    {
        // Read the truncation count first, so that records appended after a truncation are scanned again.
        int cuts = Volatile.Read(ref _cuts);
        return _delay.FindHidden(cuts, HighWatermark, LogStartOffset, DueMs, Volatile.Read(ref _segments));
    }
}
