using Compat.Log.Cleaning;
using Compat.Log.Producers;
using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>Support for compaction, which reads closed segments without blocking appends and takes locks only to put its result in place.</summary>
public sealed partial class PartitionLog
{
    private const long NeverCleaned = -1;

    /// <summary>
    /// The offset below which compaction has seen every key, as <c>cleaner-offset-checkpoint</c> says it; null when it has
    /// never looked at this log.
    /// </summary>
    public long? CleanedOffset => Volatile.Read(ref _cleanedOffset) is var offset and not NeverCleaned ? offset : null;

    /// <summary>How often the log was cut off at its end: after that, what was read of it before may be of another log.</summary>
    internal int Cuts => Volatile.Read(ref _cuts);

    /// <summary>The segments now.</summary>
    internal SegmentList Segments => Volatile.Read(ref _segments);

    /// <summary>Notes that compaction has seen every key below an offset.</summary>
    /// <param name="offset">The offset.</param>
    /// <param name="cuts">The <see cref="Cuts"/> before it began.</param>
    /// <returns>False when the log was cut off since: other keys may have come into the place of those it has seen.</returns>
    internal bool TryNoteCleaned(long offset, int cuts)
    {
        lock (_lock)
        {
            if (cuts == _cuts)
            {
                Volatile.Write(ref _cleanedOffset, offset);
            }

            return cuts == _cuts;
        }
    }

    /// <summary>An empty segment that is not part of the log yet.</summary>
    /// <param name="baseOffset">The least offset it may get.</param>
    internal Segment NewCleanedSegment(long baseOffset)
    {
        Segment segment = new(
            _context, _folder, baseOffset, size: 0, hasTransactionIndex: false, isNew: true, LogFileNames.CleanedSuffix);
        segment.DeleteLeftovers();
        return segment;
    }

    /// <summary>The last record of each producer that has not expired: its batch keeps the producer's sequence numbers known.</summary>
    internal Dictionary<long, LastRecord> LastRecordsOfActiveProducers()
    {
        lock (_lock)
        {
            Dictionary<long, LastRecord> records = new(_producers.Count);
            foreach (ProducerState producer in _producers.Producers)
            {
                records[producer.ProducerId] = new LastRecord(producer.LastOffset, producer.Epoch);
            }

            return records;
        }
    }

    /// <summary>
    /// Puts cleaned segments, which are on the device, in the place of those they were made of. At every moment of it a
    /// crash leaves a directory that a start makes one or the other of: the new files are all called <c>.swap</c> before
    /// the first old one goes, and all old ones are gone before the first new one gets its own name.
    /// </summary>
    /// <param name="old">Segments side by side, not the active one.</param>
    /// <param name="cleaned">What is left of them, at least one segment.</param>
    /// <param name="cuts">The <see cref="Cuts"/> before the old ones were read.</param>
    /// <returns>False when the old ones have left the log meanwhile, or the log was cut off; then nothing has happened.</returns>
    /// <exception cref="IOException">The device fails; the log is offline from then on.</exception>
    internal bool TryReplaceSegments(IReadOnlyList<Segment> old, IReadOnlyList<Segment> cleaned, int cuts)
    {
        lock (_maintenanceLock)
        {
            if (IsClosed || IsFailed || cuts != _cuts || Segments.Replace(old, cleaned) is null)
            {
                return false;
            }

            try
            {
                // In their place only the last batch of a producer is sure to stay.
                EnsureProducerSnapshotAt(Segments[Segments.FloorIndex(old[^1].BaseOffset) + 1].BaseOffset);
                Replace(old, cleaned);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // Half of it may be done, so even a full device is a failure.
                Fail(exception);
                throw new IOException("Cleaned segments could not be put in place.", exception);
            }
        }

        DeleteFilesLater(old);
        return true;
    }

    private void Replace(IReadOnlyList<Segment> old, IReadOnlyList<Segment> cleaned)
    {
        // From the last to the first: a start knows by what is still called .cleaned which of the others do not count.
        for (int index = cleaned.Count - 1; index >= 0; index--)
        {
            cleaned[index].RenameFiles(LogFileNames.SwapSuffix);
        }

        _context.Storage.FlushDirectory(_folder.Path);
        PublishReplaced(old, cleaned);

        // From the first to the last: a tombstone must not go before what it deletes.
        RenameInOrder(old, LogFileNames.DeletedSuffix);
        RenameInOrder(cleaned, "");
    }

    private void RenameInOrder(IReadOnlyList<Segment> segments, string suffix)
    {
        foreach (Segment segment in segments)
        {
            segment.RenameFiles(suffix);
        }

        _context.Storage.FlushDirectory(_folder.Path);
    }

    private void PublishReplaced(IReadOnlyList<Segment> old, IReadOnlyList<Segment> cleaned)
    {
        lock (_lock)
        {
            Volatile.Write(ref _segments, _segments.Replace(old, cleaned)!);

            // The places of offsets are looked up again: they may have been in the old segments.
            if (!ReferenceEquals(_highWatermark, _end))
            {
                Volatile.Write(ref _highWatermark, new LogOffsetMetadata(_highWatermark.Offset));
            }

            if (_firstUnstable is { } unstable)
            {
                Volatile.Write(ref _firstUnstable, new LogOffsetMetadata(unstable.Offset));
            }

            HashSet<long> gone = [.. old.Select(segment => segment.BaseOffset)];
            gone.ExceptWith(cleaned.Select(segment => segment.BaseOffset));
            _snapshots.DeleteWhere(gone.Contains);
        }
    }
}
