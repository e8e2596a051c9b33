using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Damage;

/// <summary>Reads a log for those who derive a state from all records, and so must know of each one that is missing.</summary>
internal sealed class CheckedReplay(PartitionLog log)
{
    /// <inheritdoc cref="PartitionLog.ReplayBatches"/>
    public IEnumerable<RecordBatch> From(long fromOffset, Action<LostOffsets>? onLost)
    {
        log.ThrowIfClosed();
        int cuts = log.Cuts;
        long end = log.LogEndOffset;
        Queue<LostOffsets> known = log.Damage.FindKnownLosses(fromOffset);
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
            if (cuts != log.Cuts)
            {
                throw new IOException($"The log of {log.TopicPartition} was truncated or moved during a replay.");
            }

            if (!log.Damage.IsFinal)
            {
                throw new LogDamagedException($"This replica of {log.TopicPartition} cannot read its {lost}, and another replica may have them.");
            }

            onLost?.Invoke(lost);
        }
    }

    // Yields each intact batch, and null for each damaged range. LogDamage.Check applies the same checks, so it confirms what is reported here.
    private IEnumerable<RecordBatch?> WalkChecked(long fromOffset, long end)
    {
        long next = fromOffset;
        long read = 0;
        PartitionLog.WalkedSegment? rest = null;
        while (next < end && (rest ?? Suspecting(next, () => log.NextToWalk(next, log.End))) is { } walked)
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
                    log.Damage.Suspect(Math.Min(read, walked.NextOffset - 1));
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
            log.Damage.Suspect(offset);
            throw;
        }
    }
}
