using System.Buffers;
using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>
/// Copies the retained part of a batch. A fully retained batch is copied unchanged. A partly retained one is rebuilt with the same offsets,
/// sequence numbers, timestamps and headers. An emptied one keeps its header if that is needed.
/// </summary>
/// <param name="filter">Selects the records to retain.</param>
/// <param name="maxRecordBytes">The maximum size of a record in a compressed batch.</param>
/// <param name="newHorizonMs">The delete horizon for tombstones and markers that have none yet, ms since 1970 (KIP-534).</param>
internal sealed class BatchFilter(CleanerFilter filter, int maxRecordBytes, long newHorizonMs)
{
    // For each record of the current batch, whether it is retained.
    private readonly List<bool> _kept = [];

    /// <summary>The number of records dropped because they have no key.</summary>
    public long KeylessRecords { get; private set; }

    /// <summary>The retained tombstones and markers that have a delete horizon; null if there are none.</summary>
    public TombstoneHold.Remainder? Remainder { get; private set; }

    /// <summary>Appends the retained part of a batch to a buffer.</summary>
    /// <returns>The number of retained records. The batch may be retained without any.</returns>
    public int Copy(in RecordBatch batch, in RetentionDecision decision, IBufferWriter<byte> output)
    {
        if (decision.DropsRecords && !decision.KeepsEmpty)
        {
            return 0;
        }

        (int kept, bool hasTombstones) = decision.DropsRecords ? (0, false) : MarkKept(batch);
        bool canExpire = hasTombstones || decision.IsObsoleteMarker;
        bool needsHorizon = canExpire && filter.MayGetHorizon(batch);
        long? horizonMs = needsHorizon ? newHorizonMs : batch.DeleteHorizonMs;
        if (kept > 0 && canExpire && horizonMs is not null)
        {
            AddToRemainder(horizonMs.Value, filter.IsPastHorizon(batch));
        }

        if (kept == 0)
        {
            if (decision.KeepsEmpty)
            {
                WriteEmpty(batch, output);
            }
        }
        else if (kept == batch.RecordCount && !needsHorizon)
        {
            output.Write(batch.Memory.Span);
        }
        else
        {
            Rebuild(batch, horizonMs, output);
        }

        return kept;
    }

    private void AddToRemainder(long horizonMs, bool hasExpired)
    {
        TombstoneHold.Remainder before = Remainder ?? new(horizonMs, hasExpired);
        Remainder = new(Math.Max(before.HorizonMs, horizonMs), before.HasExpired || hasExpired);
    }

    private (int Kept, bool HasTombstones) MarkKept(in RecordBatch batch)
    {
        _kept.Clear();
        bool hasTombstones = false;
        int count = 0;
        foreach (Record record in batch.Records(maxRecordBytes))
        {
            bool isKept = filter.Keeps(batch, record);
            _kept.Add(isKept);
            count += isKept ? 1 : 0;
            hasTombstones |= isKept && record.IsValueNull && filter.IsSeen(record);
            KeylessRecords += !isKept && record.IsKeyNull ? 1 : 0;
        }

        return (count, hasTombstones);
    }

    private static void WriteEmpty(in RecordBatch batch, IBufferWriter<byte> output)
    {
        RecordBatchHeader header = batch.Header with
        {
            BatchLength = RecordBatch.HeaderSize - RecordBatch.LogOverhead,
            Attributes = batch.Attributes & ~(RecordBatchAttributes.CompressionMask | RecordBatchAttributes.DeleteHorizon),
            BaseTimestamp = RecordBatch.NoTimestamp,
            RecordCount = 0,
        };
        Span<byte> bytes = output.GetSpan(RecordBatch.HeaderSize)[..RecordBatch.HeaderSize];
        header.Write(bytes);
        RecordBatchPatch.UpdateCrc(bytes);
        output.Advance(RecordBatch.HeaderSize);
    }

    private void Rebuild(in RecordBatch batch, long? horizonMs, IBufferWriter<byte> output)
    {
        using RecordBatchBuilder builder = new()
        {
            BaseOffset = batch.BaseOffset,
            LastOffset = batch.LastOffset,
            PartitionLeaderEpoch = batch.PartitionLeaderEpoch,
            Compression = Compression.Of(batch.CompressionType),
            LogAppendTimeMs = batch.TimestampType == TimestampType.LogAppendTime ? batch.MaxTimestamp : null,
            ProducerId = batch.ProducerId,
            ProducerEpoch = batch.ProducerEpoch,
            BaseSequence = batch.BaseSequence,
            IsTransactional = batch.IsTransactional,
            IsControl = batch.IsControl,
            DeleteHorizonMs = horizonMs,
        };
        int index = 0;
        foreach (Record record in batch.Records(maxRecordBytes))
        {
            if (_kept[index++])
            {
                builder.Append(record);
            }
        }

        builder.BuildTo(output);
    }
}
