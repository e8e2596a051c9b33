using Compat.Log.Cleaning;
using Compat.Log.Producers;
using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>Support for compaction, which reads closed segments without blocking appends and takes locks only to swap in its result.</summary>
public sealed partial class PartitionLog
{
    private TombstoneHold? _tombstones;
    private FlushHold? _replicaFlushes;
    private volatile bool _hasOtherReplicas;

    /// <inheritdoc cref="CleaningProgress.CleanedOffset"/>
    public long? CleanedOffset => Cleaning.CleanedOffset;

    /// <summary>How far this log and the other replicas are compacted.</summary>
    internal CleaningProgress Cleaning { get; }

    /// <summary>Whether the partition has, or may have, a replica on another broker.</summary>
    internal bool HasOtherReplicas
    {
        get => _hasOtherReplicas;
        set => _hasOtherReplicas = value;
    }

    /// <summary>The offset from which compaction has changed no segment.</summary>
    internal CleaningLimit CleaningLimit { get; }

    /// <summary>The reassignment that this copy belongs to.</summary>
    internal AssignmentMark Assignment => field ??= new AssignmentMark(this, _context, _folder);

    /// <summary>Decides when the other replicas no longer need this log's tombstones and markers.</summary>
    internal TombstoneHold Tombstones =>
        Volatile.Read(ref _tombstones) ?? Interlocked.CompareExchange(ref _tombstones, new TombstoneHold(this, _context, _folder), null) ?? _tombstones;

    /// <summary>Decides how far the other replicas have made this log's records durable.</summary>
    internal FlushHold ReplicaFlushes =>
        Volatile.Read(ref _replicaFlushes) ?? Interlocked.CompareExchange(ref _replicaFlushes, new FlushHold(this, _context.Time), null) ?? _replicaFlushes;

    /// <summary>The number of truncations and moves. When it changes, data read earlier may no longer match the log.</summary>
    internal int Cuts => Volatile.Read(ref _cuts);

    /// <summary>
    /// Whether compaction waits neither for the cleaner's backoff nor for <c>file.delete.delay.ms</c>. In memory, a coordinator's history
    /// could otherwise take all the space, including that for cleaning.
    /// </summary>
    internal bool IsCompactedAtOnce => _context.FreesAtOnce && Config is { CleanupCompact: true, EarlyRollBytes: not null };

    /// <summary>The current segments.</summary>
    internal SegmentList Segments => Volatile.Read(ref _segments);

    /// <summary>An empty segment that is not part of the log yet.</summary>
    /// <param name="baseOffset">The lowest offset that it may contain.</param>
    internal Segment NewCleanedSegment(long baseOffset)
    {
        Segment segment = new(
            _context, _folder, baseOffset, size: 0, hasTransactionIndex: false, isNew: true, LogFileNames.CleanedSuffix);
        segment.DeleteLeftovers();
        return segment;
    }

    /// <summary>The last record of each unexpired producer. Its batch preserves the producer's sequence number.</summary>
    internal Dictionary<long, LastRecord> LastRecordsOfActiveProducers()
    {
        lock (_lock)
        {
            Dictionary<long, LastRecord> records = new(_producers.Count);
            foreach (ProducerState producer in _producers.Producers)
            {
                records[producer.ProducerId] = new LastRecord(producer.LastOffset, producer.Epoch, producer.FindSequenceAfterTruncation(_highWatermark.Offset));
            }

            return records;
        }
    }

    /// <summary>
    /// Replaces segments with their cleaned, durable versions. After a crash at any point, recovery restores either the old or the new
    /// segments. All new files are renamed to <c>.swap</c> before an old one is removed, and all old ones are removed before a new one gets
    /// its final name.
    /// </summary>
    /// <param name="old">Adjacent segments, excluding the active one.</param>
    /// <param name="cleaned">Their replacement, at least one segment.</param>
    /// <param name="cuts">The value of <see cref="Cuts"/> before the old segments were read.</param>
    /// <returns>False, without a change, if the old segments were removed or the log was truncated meanwhile.</returns>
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
                // The cleaned segments are only sure to contain each producer's last batch. Even a snapshot without producers is
                // needed, because an earlier one may have an open transaction whose marker goes now.
                EnsureProducerSnapshotAt(Segments[Segments.FloorIndex(old[^1].BaseOffset) + 1].BaseOffset);
                Roster.Drop(old[0].BaseOffset, old[^1].BaseOffset + 1);
                Replace(old, cleaned);
                Roster.Update();
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // The swap may be half done, so even a full disk fails the log.
                Fail(exception);
                throw new IOException("Swapping in the cleaned segments failed.", exception);
            }
        }

        DeleteFiles(old, IsCompactedAtOnce);
        return true;
    }

    private void Replace(IReadOnlyList<Segment> old, IReadOnlyList<Segment> cleaned)
    {
        // Last to first: recovery uses the remaining .cleaned files to identify the .swap files of an incomplete swap.
        for (int index = cleaned.Count - 1; index >= 0; index--)
        {
            cleaned[index].RenameFiles(LogFileNames.SwapSuffix);
        }

        _context.Storage.FlushDirectory(_folder.Path);
        PublishReplaced(old, cleaned);

        // First to last: a tombstone must not disappear before the records that it deletes.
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

            // Resolved positions may refer to the old segments, so discard them.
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
