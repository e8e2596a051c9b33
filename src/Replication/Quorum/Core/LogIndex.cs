using Compat.Log.Epochs;
using Compat.Replication.Metadata;

namespace Compat.Replication.Quorum.Core;

/// <summary>The result of validating a fetch position against the log.</summary>
internal enum FetchFit
{
    /// <summary>The fetcher's log is a prefix of this one.</summary>
    Valid,

    /// <summary>The fetcher's log has records that this one lacks.</summary>
    Diverging,

    /// <summary>The fetcher needs records that remain only in a snapshot.</summary>
    NeedsSnapshot,
}

/// <summary>
/// The core's view of the log: its start and end, the offsets of each epoch, and the flushed offset. An offset and epoch identify a record, and also the whole log before
/// it.
/// </summary>
/// <remarks>Invariant: StartOffset &lt;= FlushedOffset &lt;= EndOffset; epochs and their start offsets both grow.</remarks>
internal sealed class LogIndex(
    long startOffset, long endOffset, IEnumerable<EpochEntry> epochs, OffsetAndEpoch? earliestSnapshot, OffsetAndEpoch? latestSnapshot)
{
    private readonly List<EpochEntry> _epochs = [.. epochs];

    public long StartOffset { get; private set; } = startOffset;

    public long EndOffset { get; private set; } = endOffset;

    /// <summary>All records below it are on disk.</summary>
    public long FlushedOffset { get; private set; } = endOffset;

    public OffsetAndEpoch? EarliestSnapshot { get; private set; } = earliestSnapshot;

    public OffsetAndEpoch? LatestSnapshot { get; private set; } = latestSnapshot;

    /// <summary>The epoch of the last record; that of the snapshot if no record follows it; otherwise 0.</summary>
    public int LastEpoch => _epochs.Count > 0 ? _epochs[^1].Epoch : LatestSnapshot?.Epoch ?? 0;

    public OffsetAndEpoch End => new(EndOffset, LastEpoch);

    public void Append(int epoch, long endOffset)
    {
        if (_epochs.Count == 0 || _epochs[^1].Epoch < epoch)
        {
            _epochs.Add(new EpochEntry(epoch, EndOffset));
        }
        EndOffset = endOffset;
    }

    public void TruncateTo(long offset)
    {
        EndOffset = offset;
        FlushedOffset = Math.Min(FlushedOffset, offset);
        _epochs.RemoveAll(entry => entry.StartOffset >= offset);
    }

    /// <summary>Everything below an offset is on the disk.</summary>
    public void Flushed(long offset) => FlushedOffset = offset;

    /// <summary>Adds a snapshot that was created from the committed log.</summary>
    public void AddSnapshot(OffsetAndEpoch id, OffsetAndEpoch earliest, long startOffset)
    {
        // A slow snapshot may finish after a newer one was fetched.
        LatestSnapshot = LatestSnapshot is { } latest && latest.CompareTo(id) > 0 ? latest : id;
        EarliestSnapshot = earliest;
        if (startOffset > StartOffset)
        {
            StartOffset = startOffset;
            int at = _epochs.FindLastIndex(entry => entry.StartOffset <= startOffset);
            if (at >= 0)
            {
                _epochs[at] = new EpochEntry(_epochs[at].Epoch, startOffset);
                _epochs.RemoveRange(0, at);
            }
        }
    }

    /// <summary>Replaces the whole log with a snapshot.</summary>
    public void StartAt(OffsetAndEpoch snapshot)
    {
        (StartOffset, EndOffset, FlushedOffset) = (snapshot.Offset, snapshot.Offset, snapshot.Offset);
        (EarliestSnapshot, LatestSnapshot) = (snapshot, snapshot);
        _epochs.Clear();
    }

    /// <summary>Where the newest epoch that is not newer than the given one ends (KIP-101, KIP-279).</summary>
    public OffsetAndEpoch EndOfEpoch(int epoch)
    {
        if (_epochs.Count == 0 || epoch >= _epochs[^1].Epoch)
        {
            return End;
        }
        int next = _epochs.FindIndex(entry => entry.Epoch > epoch);
        var end = new OffsetAndEpoch(_epochs[next].StartOffset, next == 0 ? epoch : _epochs[next - 1].Epoch);
        // If the oldest epoch has no records left, it ends where the snapshot that replaced them ends.
        return EarliestSnapshot is { } earliest && end.Offset == earliest.Offset && end.Epoch == epoch ? earliest : end;
    }

    /// <summary>Whether a log that ends with an offset and epoch is a prefix of this one.</summary>
    /// <returns>The fit; for a diverging log also the point up to which the two may agree.</returns>
    public (FetchFit Fit, OffsetAndEpoch Point) Validate(long offset, int epoch)
    {
        if (offset == 0 && LatestSnapshot is { } latest)
        {
            return (FetchFit.NeedsSnapshot, latest);
        }
        if (StartOffset == 0 && offset == 0 && epoch == 0)
        {
            return (FetchFit.Valid, default);
        }
        if (EarliestSnapshot is { } earliest
            && (offset < StartOffset || (offset == StartOffset && epoch != earliest.Epoch) || epoch < earliest.Epoch))
        {
            return (FetchFit.NeedsSnapshot, LatestSnapshot!.Value);
        }
        OffsetAndEpoch end = EndOfEpoch(epoch);
        return end.Epoch != epoch || end.Offset < offset ? (FetchFit.Diverging, end) : (FetchFit.Valid, default);
    }

    /// <summary>The offset to truncate this log to, given the end of an epoch in the leader's log.</summary>
    public long TruncationPoint(OffsetAndEpoch leaderEnd)
    {
        OffsetAndEpoch end = EndOfEpoch(leaderEnd.Epoch);
        return end.Epoch == leaderEnd.Epoch ? Math.Min(end.Offset, leaderEnd.Offset) : end.Offset;
    }

    /// <summary>The epoch of the record before an offset, or of the snapshot that ends there.</summary>
    public int EpochBefore(long offset)
    {
        int at = _epochs.FindLastIndex(entry => entry.StartOffset < offset);
        return at >= 0 ? _epochs[at].Epoch : LatestSnapshot is { } snapshot && snapshot.Offset == offset ? snapshot.Epoch : 0;
    }
}
