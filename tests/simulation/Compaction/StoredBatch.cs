using Compat.Wire.Records;

namespace Compat.Simulation.Compaction;

/// <summary>A copy of a batch of a compacted log.</summary>
/// <param name="BaseOffset">Its first offset before any compaction.</param>
/// <param name="LastOffset">Its last offset before any compaction.</param>
/// <param name="ProducerId">Its producer.</param>
/// <param name="IsTransactional">Whether it belongs to a transaction.</param>
/// <param name="IsControl">Whether it is a marker.</param>
/// <param name="Records">The records that it still has.</param>
internal sealed record StoredBatch(long BaseOffset, long LastOffset, long ProducerId, bool IsTransactional, bool IsControl, IReadOnlyList<StoredRecord> Records)
{
    private static readonly string CommitKey = StoredRecord.TextOf(ControlRecordTypes.Key(ControlRecordType.Commit));

    public bool IsCommitMarker => IsControl && Records is [{ } marker] && marker.Key == CommitKey;

    public static StoredBatch Of(RecordBatch batch)
    {
        List<StoredRecord> records = [];
        foreach (Record record in batch.Records())
        {
            string? value = record.IsValueNull ? null : StoredRecord.TextOf(record.Value);
            records.Add(new StoredRecord(record.Offset, record.Timestamp, StoredRecord.TextOf(record.Key), value));
        }

        return new StoredBatch(batch.BaseOffset, batch.LastOffset, batch.ProducerId, batch.IsTransactional, batch.IsControl, records);
    }

    /// <summary>Whether compaction can make this of a batch: it only removes records.</summary>
    public bool IsRemainderOf(StoredBatch original) =>
        this with { Records = original.Records } == original && Records.All(original.Records.Contains);
}
