using System.Runtime.InteropServices;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Epochs;
using Compat.Log.Files;
using Compat.Log.Flushing;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Loading;

/// <summary>
/// Loads a log from its directory. After a clean shutdown it lists the directory, reads the small files and the end of the last segment.
/// Otherwise it reads the segments from the recovery point on in full: the longest valid prefix stays, and indexes, leader epochs and
/// producers are rebuilt from it. What no flush has confirmed is written again.
/// </summary>
internal sealed partial class LogLoader(LogContext context, LogFolder folder, LogLoadOptions options)
{
    private readonly List<Segment> _segments = [];
    private long _recoveredTo;
    private bool _hasWrittenTopicId;
    private long? _ownCleanedOffset;
    private long _flushedTo = long.MaxValue;

    public LeaderEpochCache Epochs { get; } = new(context.Storage, folder);

    /// <summary>The producers as of <see cref="NextOffset"/>.</summary>
    public ProducerStates Producers { get; } = new();

    public ProducerSnapshots Snapshots { get; } = new(context.Storage, folder);

    /// <summary>At least one, ascending.</summary>
    public Segment[] Segments => [.. _segments];

    public Uuid TopicId { get; private set; } = options.TopicId;

    public long NextOffset { get; private set; }

    public StartOffsetCopy StartCopy { get; } = new(context.Storage, folder);

    /// <summary>The log start offset according to the checkpoint and the log's own copy, or 0.</summary>
    public long StoredStartOffset => Math.Max(options.LogStartOffset, StartCopy.Offset);

    public long LogStartOffset => Math.Max(StoredStartOffset, _segments[0].BaseOffset);

    public long RecoveryPoint => options.IsDurable ? NextOffset : Math.Min(Math.Min(options.RecoveryPoint, NextOffset), _flushedTo);

    /// <summary>The newest segment with records that a flush has confirmed, together with the topic id and the folder's name; null if there is none.</summary>
    public long? ConfirmedSegment
    {
        get
        {
            long confirmed = Math.Min(RecoveryPoint, options.RecoveryPoint);
            return _hasWrittenTopicId || confirmed <= _segments[0].BaseOffset ? null : _segments[FloorIndex(confirmed - 1)].BaseOffset;
        }
    }

    /// <summary>Whether a full disk has refused to write unconfirmed bytes again, so that the first flush must do it.</summary>
    public bool NeedsRewrite { get; private set; }

    /// <summary>The offset below which the log is compacted; null if that is unknown.</summary>
    public long? CleanedOffset
    {
        get
        {
            // The checkpoint is too high for a folder from a backup. The cleaner would then remove a tombstone and keep the older value.
            long? own = _ownCleanedOffset ?? (Config.CleanupCompact ? null : options.CleanedOffset);
            return own is { } offset && options.CleanedOffset is { } checkpointed ? Math.Min(Math.Min(offset, checkpointed), NextOffset) : null;
        }
    }

    /// <summary>The offset below which every replica has confirmed its compaction, or 0.</summary>
    public long ConfirmedOffset { get; private set; }

    private LogConfig Config => options.Config;

    /// <summary>Loads the log, or creates one when the directory is missing or empty. The properties have the result.</summary>
    /// <exception cref="IOException">The device fails, or the directory has unreadable content.</exception>
    public void Load()
    {
        if (!options.IsNew && context.Storage.DirectoryExists(folder.Path))
        {
            TopicId = ReadDirectory();
        }
        else
        {
            context.Storage.CreateDirectory(folder.Path);
            WriteMetadata();
        }

        _isNew = _segments.Count == 0;
        long latestSnapshot = Snapshots.Latest;
        CheckStartCheckpoint();
        long next = FindEnd();
        CheckEnd(next, latestSnapshot);
        if (_segments.Count == 0)
        {
            _segments.Add(NewSegment(StoredStartOffset));
            next = StoredStartOffset;
            if (next > 0 || options.IsReadWhole)
            {
                _segments[0].Records.Create(Config);
            }
            else
            {
                WriteUnlessFull(() => _segments[0].Records.CreateEmpty(Config));
            }

            if (next > 0)
            {
                // The segment's file name is now the only record of the next offset.
                context.Storage.FlushDirectory(folder.Path);
            }
        }

        NextOffset = next;
        Epochs.TruncateFromEnd(next);
        Epochs.TruncateFromStart(LogStartOffset);
        LoadProducers(next);
        CompleteLostOffsets();
        CheckEpochs();
        if (Producers.FirstInTransaction is { } open)
        {
            LogMessages.TransactionOpen(context.Logger, options.TopicPartition, open.TransactionFirstOffset, open.ProducerId);
        }
    }

    private Uuid ReadDirectory()
    {
        LogDirectoryContent content = LogDirectoryContent.Read(context.Storage, folder);
        FindMissingSegments(content);
        _lacksTopicId = !content.Has(LogFiles.TopicId.Name);
        _ownCleanedOffset = ReadNumber(content, LogFiles.CleanedOffset);
        ConfirmedOffset = ReadNumber(content, LogFiles.ConfirmedOffset) ?? 0;
        ReadLostOffsets(content);
        foreach (long offset in content.OffsetsOf(LogFileNames.LogSuffix))
        {
            _segments.Add(OpenSegment(content, offset));
        }

        foreach (long offset in content.OffsetsOf(LogFileNames.ProducerSnapshotSuffix))
        {
            Snapshots.Add(offset);
        }

        if (content.Has(LogFiles.StartOffset.Name))
        {
            StartCopy.Load();
        }

        if (content.Has(LogFiles.Epochs.Name))
        {
            Epochs.Load(isDurable: options.IsDurable);
            _storedEpochs = [.. Epochs.Entries];
        }

        if (options.IsTopicIdRead && options.TopicId != Uuid.Zero)
        {
            return options.TopicId;
        }

        Uuid found = content.Has(LogFiles.TopicId.Name)
            ? PartitionMetadataFile.Read(context.Storage, folder.File(LogFiles.TopicId.Name))
            : Uuid.Zero;
        if (found != Uuid.Zero)
        {
            return found;
        }

        WriteMetadata();
        return options.TopicId;
    }

    private long? ReadNumber(LogDirectoryContent content, LogFile file) => content.Has(file.Name) ? file.ReadNumber(context.Storage, folder.Path) : null;

    private void WriteMetadata()
    {
        _hasWrittenTopicId = true;
        if (options.TopicId != Uuid.Zero)
        {
            PartitionMetadataFile.Write(context.Storage, folder.File(LogFiles.TopicId.Name), options.TopicId);
        }
    }

    private Segment OpenSegment(LogDirectoryContent content, long offset)
    {
        long length = content.LengthOf(LogFileNames.Name(offset, LogFileNames.LogSuffix));
        if (length > int.MaxValue)
        {
            throw new IOException($"The segment {offset} of {folder} has {length} bytes, more than a segment can have.");
        }

        bool hasTransactions = content.Has(LogFileNames.Name(offset, LogFileNames.TransactionIndexSuffix))
            || content.Has(LogFileNames.Name(offset, LogFileNames.TransactionChecksumSuffix));
        return new Segment(context, folder, offset, (int)length, hasTransactions, isNew: length == 0)
        {
            RollJitterMs = context.NextRollJitterMs(Config),
            // A killed process has not released its preallocated space.
            Records = { IsPreallocated = options.NeedsRecovery && Config.Preallocate },
            WasIndexMissing = length > 0 && !content.Has(LogFileNames.Name(offset, LogFileNames.OffsetIndexSuffix)),
            HasNoIndexEntries = content.IsEmpty(LogFileNames.Name(offset, LogFileNames.OffsetIndexSuffix)),
        };
    }

    private Segment NewSegment(long offset) => new(context, folder, offset, size: 0, hasTransactionIndex: false, isNew: true)
    {
        RollJitterMs = context.NextRollJitterMs(Config),
    };

    // Returns the log end offset, and removes everything after it.
    private long FindEnd()
    {
        if (_segments.Count == 0)
        {
            return StoredStartOffset;
        }

        // Segments below the log start are logically deleted, so damage in them does not matter.
        int firstUnflushed = options.NeedsRecovery ? FloorIndex(Math.Max(options.RecoveryPoint, StoredStartOffset)) : _segments.Count;
        CheckStart();
        CheckSegmentsBefore(firstUnflushed);
        if (options.NeedsRecovery && LacksEpochsBefore(firstUnflushed))
        {
            firstUnflushed--;
        }

        VerifyIndexesBefore(firstUnflushed);
        if (options.NeedsRecovery)
        {
            Recover(firstUnflushed);
        }

        // Only unverified headers give the end. After a clean shutdown, the checkpoint must confirm it.
        if (!TryReadEnd(_segments[^1], out long next) || (options is { IsDurable: true, RecoveryPoint: > 0 } && next != options.RecoveryPoint))
        {
            Recover(_segments.Count - 1);
            _ = _segments[^1].TryReadNextOffset(out next);
        }

        if (next < StoredStartOffset)
        {
            LogMessages.LogEndsBelowStart(context.Logger, folder.Path, next, StoredStartOffset);
            KeepProducersOf(next);
            DeleteSegmentsFrom(0);
            Epochs.Clear();
            Snapshots.DeleteWhere(offset => offset != StoredStartOffset);
        }

        return next;
    }

    // Records below the log start offset were committed, so their producer state is valid. The missing records may include more from the same producers.
    private void KeepProducersOf(long end)
    {
        if (Producers.EndOffset != end)
        {
            ProducerReplay.Load(Producers, Snapshots, CollectionsMarshal.AsSpan(_segments), end, context);
        }

        Producers.RestartAt(StoredStartOffset, end);
        WriteUnlessFull(() => Snapshots.Replace(Producers));
    }

    private void Recover(int first)
    {
        // Later snapshots may be torn like the segments. Recovery takes them again.
        long from = _segments[first].BaseOffset;
        _recoveredTo = from;
        HashSet<long> kept = FindIrreplaceableSnapshots(first);
        Snapshots.DeleteWhere(offset => offset > from && !kept.Contains(offset));
        RewriteUnlessFull(() => Snapshots.RewriteFrom(Math.Max(from, options.ConfirmedOffset)));
        ProducerReplay.Load(Producers, Snapshots, CollectionsMarshal.AsSpan(_segments), from, context);
        for (int index = first; index < _segments.Count; index++)
        {
            Segment segment = _segments[index];
            if (index > first && (segment.BaseOffset < _recoveredTo || IsHole(_recoveredTo, segment.BaseOffset)))
            {
                CutOff(index - 1, new InvalidEnd(_segments[index - 1].Size, _recoveredTo, $"the next segment begins at offset {segment.BaseOffset}", false));
                break;
            }

            if (index > first && IsKnownHole(_segments[index - 1], _recoveredTo, segment.BaseOffset))
            {
                ReportMissing(_recoveredTo, segment.BaseOffset, LogLoss.Middle, "a segment is gone or too short");
            }

            _recoveredTo = segment.BaseOffset;
            if (kept.Contains(segment.BaseOffset))
            {
                ProducerReplay.Load(Producers, Snapshots, CollectionsMarshal.AsSpan(_segments), segment.BaseOffset, context);
            }
            else if (index > first)
            {
                Producers.SkipTo(segment.BaseOffset);
                Producers.AccountForGaps(CollectionsMarshal.AsSpan(_segments), context);
                WriteUnlessFull(() => Snapshots.Take(Producers, flush: false));
            }

            long writtenMs = Math.Min(segment.LastModifiedMs, context.NowMs);
            bool isLast = index == _segments.Count - 1;
            long? nextBase = isLast ? null : _segments[index + 1].BaseOffset;
            InvalidEnd? invalid = segment.Recover(Config.IndexIntervalBytes, batch => Recovered(batch, segment, writtenMs), options.RecoveryPoint, options.ConfirmedOffset, nextBase);
            if (invalid is { } end && !(isLast && TryKeepDamagedEnd(segment, end)))
            {
                CutOff(index, end);
            }

            if (index + 1 < _segments.Count)
            {
                PassDamage(segment, Producers, _segments[index + 1].BaseOffset);
            }

            NeedsRewrite |= segment.WasRewriteRefused;
            if (segment.HasKnownDamage)
            {
                NoteLoss(LogLoss.Middle);
            }

            Producers.AccountForGaps(CollectionsMarshal.AsSpan(_segments), context);
            try
            {
                segment.TransactionIndex.Flush();
            }
            catch (StorageFullException)
            {
                // The index was rebuilt, possibly below the recovery point, so the next flush must start at this segment.
                _flushedTo = Math.Min(_flushedTo, segment.BaseOffset);
            }

            if (index + 1 < _segments.Count)
            {
                WriteUnlessFull(segment.OnBecomeInactive);
            }
        }

        // The last process may have been killed between a removal of zeros and its flush.
        if (!options.IsReadWhole && _segments[^1].Size > 0 && context.Zeros.IsWorthwhile(Path.GetDirectoryName(folder.Path)!))
        {
            _segments[^1].Records.NoteUnflushedTrim();
        }

        if (_recoveredTo > options.ConfirmedOffset && !options.IsReadWhole)
        {
            RewriteUnlessFull(() => UnconfirmedFiles.Rewrite(context.Storage, folder));
        }
    }

    private void RewriteUnlessFull(Action rewrite)
    {
        try
        {
            rewrite();
        }
        catch (StorageFullException)
        {
            NeedsRewrite = true;
        }
    }

    // Compaction may have removed the marker of a transaction that is open in an earlier snapshot. Only a later snapshot then knows its end.
    private HashSet<long> FindIrreplaceableSnapshots(int first) =>
        Config.CleanupCompact || Config.KeepsAllRecords ? [.. _segments.Skip(first + 1).Select(segment => segment.BaseOffset).Where(Snapshots.IsWhole)] : [];

    // Snapshots and indexes can be rebuilt from the records, and a broker with a full disk must start so that records can be deleted.
    private static void WriteUnlessFull(Action write)
    {
        try
        {
            write();
        }
        catch (StorageFullException)
        {
            // Without the file, the next start reads more of the log.
        }
    }

    // A torn end was never fully written. Anything else is corruption, and the valid records after it may have been acknowledged.
    // A log has no holes above its recovery point, so they are removed from the log but kept on disk.
    private void CutOff(int index, InvalidEnd end)
    {
        Segment segment = _segments[index];
        Segment[] following = [.. _segments.Skip(index + 1).Where(each => each.Size > 0)];
        DamagedFiles copies = new(context, folder);
        if (options is { IsDamageRefused: true, LastStop: LastStop.Flushed })
        {
            throw Refusal(segment, end, "the last shutdown had flushed these records");
        }

        InvalidBytes invalid = segment.Inspect(end);
        KeepCutEnd(end, invalid, following);
        DoubtCutTransactions(segment, end, following);
        if (following.Length == 0 && invalid.IsTorn && end.NextOffset >= options.RecoveryPoint && !(end.IsFollowedByBatch && options.IsDamageRefused))
        {
            KeepTornEnd(segment, end, invalid);
        }
        else if (following.Length == 0 && !end.IsFollowedByBatch)
        {
            LogMessages.InvalidEndTruncated(context.Logger, segment, invalid.Length, end.NextOffset, end.Problem);
        }
        else if (options.IsDamageRefused && !IsUnflushedEnd(segment, end, following))
        {
            throw Refusal(segment, end, "valid records follow");
        }
        else
        {
            MoveAside(segment, end, following, copies);
        }

        try
        {
            segment.TruncateInvalidEnd(end);
        }
        catch (StorageFullException)
        {
            // A pinned segment needs space for its truncation. While it still has the records, each attempt copies them again.
            using SharedFile file = segment.Records.Acquire();
            if (file.File.Length > end.Position)
            {
                copies.Delete();
            }

            throw;
        }

        DeleteSegmentsFrom(index + 1);
        context.Storage.FlushDirectory(folder.Path);
    }

    private void KeepTornEnd(Segment segment, InvalidEnd end, InvalidBytes invalid)
    {
        if (invalid.Length > 0)
        {
            LogMessages.TornEndTruncated(context.Logger, segment, invalid.Length, end.NextOffset);
        }

        // A disk that has zeroed a sector leaves the same picture.
        if (end.IsFollowedByBatch)
        {
            WriteUnlessFull(() => segment.Records.CopyTo(folder.File(LogFiles.TornEnd.Name), end.Position));
        }
    }

    // Each later batch must agree, because the first batches of a process know of no earlier flush.
    private static bool IsUnflushedEnd(Segment segment, InvalidEnd end, Segment[] following) =>
        FindBatchesAfter(segment, end, following).All(later => FlushMarks.WasUnflushed(end.NextOffset, later));

    private static IEnumerable<RecordBatchHeader> FindBatchesAfter(Segment segment, InvalidEnd end, Segment[] following) =>
        segment.FindBatches(end.Position, end.NextOffset).Concat(following.SelectMany(each => each.FindBatches(0, each.BaseOffset)));

    private LogDamagedException Refusal(Segment segment, InvalidEnd end, string evidence)
    {
        string finding = $"{segment} is damaged from offset {end.NextOffset} on (position {end.Position}): {end.Problem}; {evidence}, which must not be lost.";
        string remedy = $"To give up the records from that offset on, copy the directory, truncate {folder.File(segment.BaseOffset, LogFileNames.LogSuffix)} "
            + $"to {end.Position} bytes, and delete the .log files with higher numbers beside it.";
        return new LogDamagedException($"{finding} {remedy}") { Finding = finding };
    }

    private void MoveAside(Segment segment, InvalidEnd end, Segment[] following, DamagedFiles copies)
    {
        copies.Add(segment, end.NextOffset, end.Position);
        Array.ForEach(following, each => copies.Add(each, each.BaseOffset, 0));
        copies.Flush();
        NoteLoss(LogLoss.End);
        LogMessages.RecordsPutAside(context.Logger, segment, end.NextOffset, end.Problem, following.Length, copies.Paths[0]);
    }

    // A segment that lost its last whole batches looks intact. A gap is legitimate only after compaction, or if no segment could span it.
    private bool IsHole(long end, long nextBase)
    {
        if (nextBase <= end || nextBase - end > int.MaxValue)
        {
            return false;
        }

        // A log whose settings cannot be read may have been compacted.
        if (Config.KeepsAllRecords || end < options.CleanedOffset)
        {
            return false;
        }

        if (!Config.CleanupCompact)
        {
            return true;
        }

        // Without a limit, any gap may come from compaction.
        return LogFiles.CleaningLimit.ReadNumber(context.Storage, folder.Path) is { } limit && nextBase > limit;
    }

    private void Recovered(in RecordBatch batch, Segment segment, long writtenMs)
    {
        RecoverEpoch(batch);
        PassDamage(segment, Producers, batch.BaseOffset);
        _recoveredTo = batch.NextOffset;

        // This includes batches below the log start offset, because a producer may retry a batch whose records were deleted.
        if (batch.LastOffset >= Producers.EndOffset)
        {
            ProducerReplay.ApplyAndIndex(Producers, batch, writtenMs, segment);
        }
    }

    // The epoch file may predate a truncation and the appends that followed it, or end within a number. An entry may then lie inside a batch.
    private void RecoverEpoch(in RecordBatch batch)
    {
        if (batch.PartitionLeaderEpoch >= 0 && batch.PartitionLeaderEpoch < Epochs.EpochFor(batch.LastOffset))
        {
            Epochs.TruncateFromEnd(_recoveredTo);
        }

        if (batch.PartitionLeaderEpoch != Epochs.EpochFor(batch.BaseOffset))
        {
            Epochs.Assign(batch.PartitionLeaderEpoch, batch.BaseOffset);
        }
    }

    private void DeleteSegmentsFrom(int index)
    {
        foreach (Segment segment in _segments.Skip(index))
        {
            segment.DeleteFiles();
        }

        _segments.RemoveRange(index, _segments.Count - index);
    }

    private void LoadProducers(long next)
    {
        HashSet<long> bases = [.. _segments.Select(segment => segment.BaseOffset)];

        // Keeps one snapshot per segment, and the one from the last close.
        long latest = Snapshots.Latest;
        Snapshots.DeleteWhere(offset => offset > next || (offset != latest && !bases.Contains(offset)));
        if (Producers.EndOffset != next || next == 0)
        {
            ProducerReplay.Load(Producers, Snapshots, CollectionsMarshal.AsSpan(_segments), next, context);
        }
    }

    private int FloorIndex(long offset) => Math.Max(0, _segments.FindLastIndex(segment => segment.BaseOffset <= offset));
}
