using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>Determines which batches of a log consumers cannot read, and why. It serves one request on one thread, and batches may come in any
/// order.</summary>
public sealed class LogVisibility
{
    // Aborted transactions are looked up for this many offsets at once.
    private const long Window = 1024;

    private readonly PartitionLog _log;
    private readonly Dictionary<long, long> _openSince = [];
    private List<AbortedTransaction> _aborted = [];
    private long _window;
    private long _nowMs;

    /// <summary>Reads the log's current bounds.</summary>
    public LogVisibility(PartitionLog log)
    {
        _log = log;
        Refresh();
    }

    /// <summary>The log end offset.</summary>
    public long EndOffset { get; private set; }

    /// <summary>The high watermark.</summary>
    public long HighWatermark { get; private set; }

    /// <summary>The last stable offset.</summary>
    public long StableOffset { get; private set; }

    /// <summary>The first offset that is not due; the high watermark if all are.</summary>
    public long DueOffset { get; private set; }

    /// <summary>When the batch at <see cref="DueOffset"/> is due, milliseconds since 1970; -1 if all are.</summary>
    public long NextDueMs { get; private set; }

    /// <summary>The topic's <c>delivery.delay.ms</c>; negative without one.</summary>
    public long DelayMs { get; private set; }

    /// <summary>The first offset of each open transaction, by producer id.</summary>
    public IReadOnlyDictionary<long, long> OpenTransactions => _openSince;

    /// <summary>The name of the first state in the console's API; null for <see cref="RecordStates.None"/>.</summary>
    public static string? NameOf(RecordStates states) => (RecordStates)((int)states & -(int)states) switch
    {
        RecordStates.Marker => "marker",
        RecordStates.Aborted => "aborted",
        RecordStates.NotReplicated => "not-replicated",
        RecordStates.InOpenTransaction => "open-transaction",
        RecordStates.BehindOpenTransaction => "behind-open-transaction",
        RecordStates.NotDue => "not-due",
        RecordStates.BehindNotDue => "behind-not-due",
        _ => null,
    };

    /// <summary>All states of a batch of the log.</summary>
    public RecordStates StatesOf(in RecordBatchHeader batch)
    {
        if (batch.IsControl)
        {
            return RecordStates.Marker;
        }

        if (batch.BaseOffset >= EndOffset)
        {
            Refresh();
        }

        bool isOpen = batch.IsTransactional && _openSince.TryGetValue(batch.ProducerId, out long since) && since <= batch.BaseOffset;
        bool isDelayed = DelayMs >= 0 && batch.LastOffset >= DueOffset;
        RecordStates states = RecordStates.None;
        if (batch.IsTransactional && !isOpen && IsAborted(batch))
        {
            states |= RecordStates.Aborted;
        }

        if (batch.LastOffset >= HighWatermark)
        {
            states |= RecordStates.NotReplicated;
        }

        if (isOpen)
        {
            states |= RecordStates.InOpenTransaction;
        }

        if (!isOpen && StableOffset < HighWatermark && batch.LastOffset >= StableOffset)
        {
            states |= RecordStates.BehindOpenTransaction;
        }

        if (isDelayed && batch.MaxTimestamp > _nowMs - DelayMs)
        {
            states |= RecordStates.NotDue;
        }

        if (isDelayed && NextDueMs >= 0 && batch.BaseOffset > DueOffset)
        {
            states |= RecordStates.BehindNotDue;
        }

        return states;
    }

    /// <summary>When a batch is due by its own timestamp, milliseconds since 1970.</summary>
    public long DueMsOf(in RecordBatchHeader batch) => DueMsOf(batch.MaxTimestamp);

    private long DueMsOf(long timestamp) => timestamp + Math.Min(DelayMs, long.MaxValue - Math.Max(0, timestamp));

    private bool IsAborted(in RecordBatchHeader batch)
    {
        if (batch.BaseOffset / Window != _window)
        {
            _window = batch.BaseOffset / Window;
            _aborted = _log.AbortedTransactions(_window * Window, (_window + 1) * Window);
        }

        foreach (AbortedTransaction aborted in _aborted)
        {
            if (aborted.ProducerId == batch.ProducerId && aborted.FirstOffset <= batch.BaseOffset && batch.BaseOffset <= aborted.LastOffset)
            {
                return true;
            }
        }

        return false;
    }

    private void Refresh()
    {
        _window = -1;
        _nowMs = _log.NowMs;
        DelayMs = _log.Config.DeliveryDelayMs;
        EndOffset = _log.ReadBounds(_openSince, out long highWatermark, out long stable);
        HighWatermark = highWatermark;
        StableOffset = stable;
        HiddenRecords? hidden = DelayMs >= 0 ? _log.Hidden : null;
        DueOffset = hidden?.Offset ?? highWatermark;
        NextDueMs = hidden?.Timestamp is { } timestamp ? DueMsOf(timestamp) : -1;
    }
}
