using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>Reading for those who derive a state from all records, and so must know of each one that is missing.</summary>
public sealed partial class PartitionLog
{
    // Both are replaced, never changed, and nearly always empty.
    private volatile LostOffsets[] _holes;
    private volatile LostOffsets[] _lostEnds;

    /// <summary>Whether a replay reports a loss that a start has found. It does so even if the log has no record.</summary>
    public bool HasKnownLosses => FindKnownLosses(LogStartOffset).Count > 0;

    /// <summary>
    /// Enumerates the valid batches, from the one that contains an offset to the log end at the start of the enumeration. A batch is valid
    /// until the next one is read. Damage is reported, so that the replica can be healed, and is passed only if <see cref="IsDamageFinal"/>.
    /// </summary>
    /// <param name="fromOffset">The first offset.</param>
    /// <param name="onLost">Gets each loss that is passed, between the batches that were written before and after the lost ones.</param>
    /// <exception cref="LogDamagedException">Records are missing or corrupt, and another replica may have them.</exception>
    /// <exception cref="IOException">The device fails, or the log was truncated meanwhile.</exception>
    public IEnumerable<RecordBatch> ReplayBatches(long fromOffset, Action<LostOffsets>? onLost = null)
    {
        ThrowIfClosed();
        int cuts = Cuts;
        long end = LogEndOffset;
        Queue<LostOffsets> known = FindKnownLosses(fromOffset);
        long next = fromOffset;
        bool isAfterDamage = false;
        foreach (RecordBatch? valid in WalkChecked(fromOffset, end))
        {
            if (valid is not { } batch)
            {
                isAfterDamage = true;
                continue;
            }

            PassLossesBefore(batch.BaseOffset);
            if (batch.LastOffset >= fromOffset)
            {
                next = batch.NextOffset;
                yield return batch;
            }
        }

        PassLossesBefore(end);

        void PassLossesBefore(long offset)
        {
            if (isAfterDamage && next < offset)
            {
                Pass(new LostOffsets(next, offset));
            }

            isAfterDamage = false;
            while (known.TryPeek(out LostOffsets lost) && lost.From <= offset)
            {
                Pass(known.Dequeue());
            }
        }

        void Pass(LostOffsets lost)
        {
            if (cuts != Cuts)
            {
                throw new IOException($"The log of {TopicPartition} was truncated or moved during a replay.");
            }

            if (!IsDamageFinal)
            {
                throw new LogDamagedException($"This replica of {TopicPartition} cannot read its {lost}, and another replica may have them.");
            }

            onLost?.Invoke(lost);
        }
    }

    private bool IsInHealableHole(long offset)
    {
        foreach (LostOffsets hole in _holes)
        {
            if (hole.From <= offset && offset < hole.To && hole.To >= LogStartOffset)
            {
                return !IsDamageFinal;
            }
        }

        return false;
    }

    private Queue<LostOffsets> FindKnownLosses(long fromOffset)
    {
        // A lost first segment has moved the log start past its hole.
        long start = LogStartOffset;
        long first = fromOffset <= start ? 0 : fromOffset;
        IEnumerable<LostOffsets> losses = _holes.Where(hole => hole.To >= start).Concat(FindLostEnds().Where(lost => lost.From >= start));
        return new Queue<LostOffsets>(losses.Where(lost => lost.From >= first).OrderBy(lost => lost.From));
    }

    private LostOffsets[] FindLostEnds()
    {
        // A replica with a short log leads only if no other one has more, so its end is that of the partition.
        if (HasOtherReplicas)
        {
            return [];
        }

        return LoadReport.FormerEndOffset > 0 ? [new LostOffsets(0, LostOffsets.UnknownEnd), .. _lostEnds] : _lostEnds;
    }

    // Yields each intact batch, and null for each damaged range. HasDamage applies the same checks, so it confirms what is reported here.
    private IEnumerable<RecordBatch?> WalkChecked(long fromOffset, long end)
    {
        long next = fromOffset;
        long read = 0;
        WalkedSegment? rest = null;
        while (next < end && (rest ?? Suspecting(next, () => NextToWalk(next, Volatile.Read(ref _end)))) is { } walked)
        {
            using BatchReader reader = walked.Reader;
            read = rest is null ? walked.Segment.BaseOffset : read;
            string? problem = null;
            Func<bool> moveNext = () => reader.MoveNext() && (problem = reader.Verify(read, walked.NextOffset)) is null;
            while (Suspecting(read, moveNext))
            {
                if (reader.Current.BaseOffset >= end)
                {
                    yield break;
                }

                read = reader.Current.NextOffset;
                yield return reader.Current;
            }

            DamagedRange? damage = null;
            if (problem is not null || reader.Problem is not null)
            {
                damage = walked.Segment.DamageAt(problem is null ? reader.NextPosition : reader.Position, read, reader.End, reader.ResumePosition);

                // Every replica has the same batches of a format before magic 2.
                if (!reader.IsOldMagic)
                {
                    SuspectDamage(Math.Min(read, walked.NextOffset - 1));
                    yield return null;
                }
            }

            // The range may have been measured while it ended the segment, so only its position tells where later batches begin.
            rest = damage?.End < reader.End ? walked with { Reader = OpenAt(walked.Segment, damage.End, reader.End) } : null;
            next = rest is null ? walked.NextOffset : next;
        }
    }

    private static BatchReader OpenAt(Segment segment, int position, int end)
    {
        SharedFile file = segment.Records.Acquire();
        return new BatchReader(file.File, position, end, onDispose: file.Dispose);
    }

    private T Suspecting<T>(long offset, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (IOException)
        {
            SuspectDamage(offset);
            throw;
        }
    }

    // The log's lock is held.
    private void ForgetLossesAfter(long endOffset)
    {
        _holes = Array.FindAll(_holes, hole => hole.To <= endOffset);
        _lostEnds = Array.ConvertAll(_lostEnds, lost => lost with { From = Math.Min(lost.From, endOffset) });
    }

    // A follower gets the lost records again from its leader.
    private void ForgetLostEnds()
    {
        if (_lostEnds.Length > 0)
        {
            _lostEnds = [];
            _context.Try(this, () => _context.Storage.DeleteFile(_folder.File(LogFiles.LostEnds.Name)));
        }
    }
}
