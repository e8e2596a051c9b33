using Compat.Schemas.Registry;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Schemas.Storage;

/// <summary>The state that a log has up to an offset. One thread at a time may use it.</summary>
/// <param name="topic">Receives the reports of malformed records.</param>
/// <param name="log">The log; null if the topic does not exist, or if the caller fetches the batches.</param>
public sealed class Replay(ISchemaTopic topic, ISchemaLog? log)
{
    private int _skipped;
    private long _firstSkipped;
    private bool _hasRead;

    internal ISchemaLog? Log => log;

    /// <summary>The state.</summary>
    public RegistryState State { get; } = new();

    /// <summary>The first offset that is not applied.</summary>
    public long Offset { get; private set; }

    /// <summary>The record that keeps lost ids from being given out again; null if none is due. It must be written before any decision's records.</summary>
    public RegistryRecord? DueFloor => State.FindDueFloor();

    /// <summary>Applies the log's records below an offset. After a failure, the next call continues at the failed batch.</summary>
    public void ReadTo(long end)
    {
        // Even an empty log may have a loss to report.
        if (log is null || (_hasRead && Offset >= end))
        {
            return;
        }

        try
        {
            foreach (RecordBatch batch in log.Read(Offset, ApplyLoss))
            {
                if (batch.BaseOffset >= end)
                {
                    break;
                }

                Apply(batch);
                Offset = batch.NextOffset;
            }

            // Compaction may have removed the last records.
            Offset = Math.Max(Offset, end);
            _hasRead = true;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            throw StoreErrors.Failed($"The topic _schemas cannot be read: {e.Message}");
        }

        ReportSkipped();
    }

    /// <summary>Moves past deleted records.</summary>
    public void SkipTo(long startOffset) => Offset = Math.Max(Offset, startOffset);

    /// <summary>Applies batches that were fetched from <see cref="Offset"/>. Returns false if none is complete.</summary>
    /// <param name="batches">The batches, whose checksums the leader has not verified.</param>
    /// <param name="endOffset">The leader's high watermark.</param>
    /// <param name="isDamageFinal">Whether the topic has no other replica.</param>
    public bool TryApply(ReadOnlyMemory<byte> batches, long endOffset, bool isDamageFinal)
    {
        long before = Offset;
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            if (batch.IsCrcValid())
            {
                Apply(batch);
                Offset = batch.NextOffset;
                continue;
            }

            if (!isDamageFinal)
            {
                throw StoreErrors.Failed($"The leader of the topic _schemas has a corrupt batch at offset {Offset}, and another replica may be whole. "
                    + "Stop that broker and delete its folder of _schemas, so that it copies the log again.");
            }

            // The batch's own offsets cannot be trusted.
            ApplyLoss(new LostRecords(Offset, endOffset));
            Offset++;
        }

        ReportSkipped();
        return Offset > before;
    }

    /// <summary>Appends records and applies them. Returns false if the log has records that the state lacks.</summary>
    public bool TryWrite(IReadOnlyList<RegistryRecord> records, long timestamp)
    {
        if (!log!.TryAppend(Offset, records, timestamp))
        {
            return false;
        }

        for (int index = 0; index < records.Count; index++)
        {
            State.Apply(records[index].Key, records[index].Value, records[index].Value is null, timestamp);
        }

        Offset += records.Count;
        return true;
    }

    private void Apply(RecordBatch batch)
    {
        if (batch.IsControl)
        {
            return;
        }

        try
        {
            foreach (Record record in batch.Records())
            {
                if (!State.Apply(record.Key, record.Value, record.IsValueNull, record.Timestamp))
                {
                    Skip(record.Offset);
                }
            }
        }
        catch (WireFormatException)
        {
            Skip(batch.BaseOffset);
        }
    }

    private void ApplyLoss(LostRecords lost)
    {
        State.ApplyLoss(lost);
        topic.ReportLost(lost);
    }

    private void ReportSkipped()
    {
        if (_skipped > 0)
        {
            topic.ReportSkipped(_skipped, _firstSkipped);
            _skipped = 0;
        }
    }

    private void Skip(long offset) => _firstSkipped = _skipped++ == 0 ? offset : _firstSkipped;
}
