using Compat.Log.Checkpoints;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Segments;

namespace Compat.Log.Loading;

/// <summary>Finds records that the log once had and now lacks. It reads only the end of each segment, and changes nothing.</summary>
internal sealed partial class LogLoader
{
    private readonly HashSet<long> _shortSegments = [];
    private List<long> _missingSegments = [];
    private bool _lacksTopicId;
    private LogLoss _loss;
    private bool _isNew;
    private bool _isStartInDoubt;

    public LoadReport Report => new(
        _loss,
        _isNew,
        _isStartInDoubt,
        FormerEndOffset: options.IsNew ? options.CheckpointedEnd : 0,
        HasLostFiles: options.MustHaveExisted || (_isNew && options.CheckpointedEnd > NextOffset),
        ShortenedTo: _hasCutEnd || _hasLostFlushedEnd ? NextOffset : null);

    /// <summary>The segments that the log had to have.</summary>
    public SegmentRoster.Entry[] Roster { get; private set; } = [];

    private void FindMissingSegments(LogDirectoryContent content)
    {
        _missingSegments = content.MissingSegments;
        if (!content.Has(LogFiles.Segments.Name))
        {
            return;
        }

        Roster = SegmentRoster.Read(context.Storage, folder);
        foreach ((long baseOffset, int size) in Roster)
        {
            string name = LogFileNames.Name(baseOffset, LogFileNames.LogSuffix);
            if (!content.Has(name))
            {
                _missingSegments.Add(baseOffset);
            }
            else if (content.LengthOf(name) < size)
            {
                _shortSegments.Add(baseOffset);
            }
        }
    }

    private void NoteLoss(LogLoss loss) => _loss = loss > _loss ? loss : _loss;

    private void ReportMissing(long from, long to, LogLoss loss, string evidence)
    {
        NoteLoss(loss);
        KeepMissing(from, to, loss);
        LogMessages.RecordsMissing(context.Logger, options.TopicPartition, folder.Path, from, to - 1, evidence);
    }

    private void CheckStartCheckpoint()
    {
        if (_isNew || options.StartCheckpoint == CheckpointState.Verified)
        {
            return;
        }

        // A copy proves that this release has written a checkpoint, and that no other program has opened the log since.
        bool lacksCopiedOffset = StartCopy.Offset > Math.Max(options.LogStartOffset, _segments[0].BaseOffset);
        _isStartInDoubt = lacksCopiedOffset || options.StartCheckpoint == CheckpointState.Damaged;
        if (_isStartInDoubt)
        {
            // The records are whole, but the copy can be too low. As with a short log, following a leader repairs that.
            NoteLoss(LogLoss.End);
        }
    }

    private void CheckStart()
    {
        // The metadata log has snapshots in place of its start.
        if (options.IsReadWhole || StoredStartOffset >= _segments[0].BaseOffset)
        {
            return;
        }

        long start = _segments[0].BaseOffset;
        long formerStart = _missingSegments.Append(FindStartOfEpochs() ?? start).Min();
        if (formerStart < start)
        {
            ReportMissing(Math.Max(formerStart, StoredStartOffset), start, LogLoss.Middle, "its first segment is gone");
        }
    }

    private long? FindStartOfEpochs()
    {
        // Something has emptied the folder, and has missed a segment that the broker began meanwhile. As a leader, the log would make all
        // replicas delete the earlier records.
        if (_lacksTopicId)
        {
            return Epochs.Earliest?.StartOffset ?? 0;
        }

        // Only a clean shutdown stores the epochs after the last deletion of segments.
        return options.IsDurable ? Epochs.Earliest?.StartOffset : null;
    }

    private void CheckSegmentsBefore(int end)
    {
        for (int index = FloorIndex(StoredStartOffset); index < Math.Min(end, _segments.Count - 1); index++)
        {
            Segment segment = _segments[index];
            long nextBase = _segments[index + 1].BaseOffset;
            if (!TryReadEnd(segment, out long next))
            {
                if (SegmentCheck.FindDamage(segment, segment.Size) is { } damage)
                {
                    ReportMissing(next, nextBase, LogLoss.Middle, $"{segment} is damaged: {damage}");
                }
            }
            else if (IsHole(next, nextBase) || WasLonger(segment, next, nextBase) || IsKnownHole(segment, next, nextBase))
            {
                ReportMissing(next, nextBase, LogLoss.Middle, "a segment is gone or too short");
            }
        }
    }

    private bool IsKnownHole(Segment segment, long next, long nextBase) =>
        (next < nextBase && _shortSegments.Contains(segment.BaseOffset)) || _missingSegments.Exists(missing => missing >= next && missing < nextBase);

    // A gap may come from compaction, but that writes a new index too. A power failure can leave an outdated index, so only a log that can be
    // copied again acts on this evidence.
    private bool WasLonger(Segment segment, long next, long nextBase) => next < nextBase && options.HasOtherReplicas && segment.IsIndexedFrom(next);

    // A truncation would give the offsets of acknowledged records to others, and consumers would never learn of the damage.
    private bool TryKeepDamagedEnd(Segment segment, InvalidEnd end)
    {
        bool wasFlushed = Math.Max(end.NextOffset, StoredStartOffset) < options.RecoveryPoint;
        if (options.HasOtherReplicas || !wasFlushed || end.IsFollowedByBatch)
        {
            return false;
        }

        if (!options.IsDurable)
        {
            // After a crash, the damage may also cover records above the recovery point.
            KeepCutEnd(end, segment.Inspect(end), following: []);
        }

        Segment next = NewSegment(options.RecoveryPoint);
        next.Records.Create(Config);
        context.Storage.FlushDirectory(folder.Path);
        _segments.Add(next);
        _recoveredTo = next.BaseOffset;
        segment.DamageAt(end.Position, end.NextOffset, segment.Size);
        return true;
    }

    private void CheckEnd(long next, long latestSnapshot)
    {
        // A log that ends below its start has lost only deleted records, unless it was flushed beyond that start.
        long end = Math.Max(next, StoredStartOffset);
        if (end < options.RecoveryPoint)
        {
            ReportMissing(end, options.RecoveryPoint, LogLoss.End, "it ends below the offset up to which it was flushed");
        }
        else if (_missingSegments.Exists(missing => missing >= end))
        {
            NoteLoss(LogLoss.End);
            _hasLostFlushedEnd = true;
            KeepLostEnd(new LostOffsets(end, LostOffsets.UnknownEnd));
            LogMessages.LastSegmentMissing(context.Logger, options.TopicPartition, folder.Path, end);
        }
        else if (options is { IsReadWhole: true, LastStop: LastStop.Flushed } && end < latestSnapshot)
        {
            // Such a log has no recovery point, but its close has left a snapshot at its end.
            ReportMissing(end, latestSnapshot, LogLoss.End, "it ends below the offset at which it was closed");
        }
    }
}
