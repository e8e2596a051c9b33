using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>The records of one batch between two offsets.</summary>
internal readonly record struct RecordRun(int Partition, RecordBatch Batch, long From, long Until)
{
    /// <summary>A run that outlives its fetch response.</summary>
    public RecordRun Copy() => this with { Batch = new RecordBatch(Batch.Memory.ToArray()) };

    /// <summary>Identifies the content. It is 0 for a batch outside the offsets.</summary>
    public long Checksum() => Count() > 0 ? Batch.Crc : 0;

    public int Count()
    {
        if (Covers(Batch.BaseOffset) && Covers(Batch.LastOffset))
        {
            return Batch.RecordCount;
        }

        int count = 0;
        foreach (Record record in Batch.Records())
        {
            count += Covers(record.Offset) ? 1 : 0;
        }

        return count;
    }

    public List<KafkaRecord> Decode(RecordDecoding decoding)
    {
        List<KafkaRecord> records = [];
        foreach (Record record in Batch.Records())
        {
            if (Covers(record.Offset))
            {
                records.Add(decoding.Decode(Partition, record));
            }
        }

        return records;
    }

    public bool Covers(long offset) => offset >= From && offset < Until;
}
