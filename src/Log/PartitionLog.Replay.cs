using Compat.Log.Damage;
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
        foreach ((RecordBatch? valid, long damagedOffset) in WalkChecked(fromOffset, end))
        {
            if (valid is not { } batch)
            {
                // The previous batch may be the one whose offsets are wrong.
                next = Math.Clamp(damagedOffset, fromOffset, next);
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

    private Queue<LostOffsets> FindKnownLosses(long fromOffset)
    {
        // A lost first segment has moved the log start past its hole.
        long start = LogStartOffset;
        long first = fromOffset <= start ? 0 : fromOffset;

        // A replica with a short log leads only if no other one has more, so its end is that of the partition.
        LostOffsets[] ends = HasOtherReplicas ? [] : FormerEndOffset > 0 ? [new LostOffsets(0, LostOffsets.UnknownEnd), .. _lostEnds] : _lostEnds;
        IEnumerable<LostOffsets> losses = _holes.Where(hole => hole.To >= start).Concat(ends.Where(lost => lost.From >= start));
        return new Queue<LostOffsets>(losses.Where(lost => lost.From >= first).OrderBy(lost => lost.From));
    }

    // Yields each batch that is whole and in order. For anything else, it yields the offset that the damage claims, if any.
    private IEnumerable<(RecordBatch? Valid, long DamagedOffset)> WalkChecked(long fromOffset, long end)
    {
        const long NoOffset = long.MaxValue;
        long next = fromOffset;
        bool isAfterValid = true;
        WalkedSegment? rest = null;
        while (next < end && (rest ?? Suspecting(next, () => NextToWalk(next, Volatile.Read(ref _end)))) is { } walked)
        {
            using BatchReader reader = walked.Reader;
            Func<bool> moveNext = reader.MoveNext;
            long read = walked.Segment.BaseOffset;
            int? corruptAt = null;
            while (Suspecting(read, moveNext))
            {
                RecordBatch batch = reader.Current;
                if (!batch.IsCrcValid())
                {
                    // Its length may be wrong too, so the next batch must be searched.
                    corruptAt = reader.Position;
                    break;
                }

                // The checksum does not cover the base offset. If it exceeds the segment, the records are whole and their place is known.
                if (batch.BaseOffset >= walked.NextOffset - batch.LastOffsetDelta)
                {
                    SuspectDamageIn(walked, read);
                    if (!isAfterValid)
                    {
                        continue;
                    }

                    byte[] copy = batch.Memory.ToArray();
                    RecordBatchPatch.SetBaseOffset(copy, read);
                    batch = new RecordBatch(copy);
                }

                if (batch.BaseOffset >= end)
                {
                    yield break;
                }

                isAfterValid = batch.BaseOffset >= read;
                if (!isAfterValid)
                {
                    SuspectDamageIn(walked, read);
                }

                // An offset below the segment is wrong itself. Otherwise the previous batch may be the wrong one.
                bool isInSegment = batch.BaseOffset >= walked.Segment.BaseOffset;
                read = isInSegment ? batch.NextOffset : read;
                yield return isAfterValid ? (batch, NoOffset) : (null, isInSegment ? batch.BaseOffset : NoOffset);
            }

            DamagedRange? damage = null;
            if (corruptAt is not null || reader.Problem is not null)
            {
                damage = walked.Segment.DamageAt(corruptAt ?? reader.NextPosition, read, reader.End);

                // Every replica has the same batches of a format before magic 2.
                if (!reader.IsOldMagic)
                {
                    isAfterValid = false;
                    SuspectDamageIn(walked, read);
                    yield return (null, NoOffset);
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

    // The offset selects the segment that is checked.
    private void SuspectDamageIn(WalkedSegment walked, long offset) => SuspectDamage(Math.Min(offset, walked.NextOffset - 1));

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
            _context.Try(this, () => _context.Storage.DeleteFile(_folder.File(LostEndsFile.FileName)));
        }
    }
}
