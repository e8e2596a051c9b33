using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>The state that <see cref="LogVisibility"/> reads.</summary>
public sealed partial class PartitionLog
{
    internal long NowMs => _context.NowMs;

    internal HiddenRecords Hidden => FindHidden();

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
}
