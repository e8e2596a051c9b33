using System.Globalization;
using System.Text;
using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Simulation.Compaction;

namespace Compat.Simulation.Trimming;

/// <summary>What the clients have written to the trimmed topic. A record's value is its number among all records.</summary>
internal sealed class TrimmedWrites(bool hasTombstones)
{
    private const int MostRecords = 4;
    private const int TombstoneOneOf = 4;

    // The keys move on, so that old segments keep some records for retention to delete.
    private const int CurrentKeys = 5;
    private const int RecordsPerKey = 10;

    private readonly List<(TrimmedBatch Batch, int Index)> _records = [];

    /// <summary>Chooses and notes a batch.</summary>
    public TrimmedBatch Next(int partition, Random random, ObservedTransaction? transaction)
    {
        var batch = new TrimmedBatch(partition, new (byte[]?, byte[]?)[1 + random.Next(MostRecords)], transaction);
        for (int index = 0; index < batch.Records.Length; index++)
        {
            byte[] key = Encoding.ASCII.GetBytes($"{(_records.Count / RecordsPerKey) + random.Next(CurrentKeys)}");
            bool isTombstone = hasTombstones && random.Next(TombstoneOneOf) == 0;
            batch.Records[index] = (key, isTombstone ? null : Encoding.ASCII.GetBytes($"{_records.Count}"));
            _records.Add((batch, index));
        }

        return batch;
    }

    public TrimmedBatch BatchOf(string value) => _records[int.Parse(value, CultureInfo.InvariantCulture)].Batch;

    /// <summary>Each acknowledged record was committed once, at its acknowledged offset. Describes the first exception; null for none.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="history">Its committed batches. It lacks those that were deleted before any check saw them.</param>
    /// <param name="end">Its high watermark.</param>
    public string? FindContradiction(int partition, StoredBatch[] history, long end)
    {
        ILookup<string, long> offsets = history
            .Where(batch => !batch.IsControl)
            .SelectMany(batch => batch.Records)
            .Where(record => record.Value is not null)
            .ToLookup(record => record.Value!, record => record.Offset);
        return FindMisplaced(partition, offsets) ?? FindReplaced(partition, history, end) ?? FindMissing(partition, offsets, CountUnseen(history, end));
    }

    private static long CountUnseen(StoredBatch[] history, long end) => end - history.Sum(batch => batch.LastOffset + 1 - batch.BaseOffset);

    private string? FindMisplaced(int partition, ILookup<string, long> offsets)
    {
        foreach (IGrouping<string, long> value in offsets)
        {
            TrimmedBatch batch = BatchOf(value.Key);
            if (batch.Partition != partition || (value.Count() > 1 && !batch.Delivery.IsLate))
            {
                return $"has the value {value.Key} for partition {batch.Partition} at {string.Join(" and ", value)}";
            }
        }

        return null;
    }

    private string? FindReplaced(int partition, StoredBatch[] history, long end)
    {
        Dictionary<long, StoredRecord> stored = history.SelectMany(batch => batch.Records).ToDictionary(record => record.Offset);
        foreach ((TrimmedBatch batch, int index) in _records)
        {
            if (batch.Partition != partition || batch.Delivery.Offset + index is not { } offset)
            {
                continue;
            }

            (byte[]? key, byte[]? value) = batch.Records[index];
            (string, string?) sent = (StoredRecord.TextOf(key), value is null ? null : StoredRecord.TextOf(value));
            if (offset >= end || (stored.TryGetValue(offset, out StoredRecord? found) && (found.Key, found.Value) != sent))
            {
                return $"does not have {sent} at the acknowledged offset {offset}";
            }
        }

        return null;
    }

    // Each offset that no check has seen explains one missing value.
    private string? FindMissing(int partition, ILookup<string, long> offsets, long unseen)
    {
        if (unseen > 0)
        {
            Reach.Mark("model: a batch was deleted unseen");
        }

        string[] missing =
        [
            .. _records
                .Where(each => each.Batch.Partition == partition && each.Batch.Fate == Fate.Committed)
                .Select(each => each.Batch.Records[each.Index].Value)
                .OfType<byte[]>()
                .Select(value => StoredRecord.TextOf(value))
                .Where(value => !offsets.Contains(value)),
        ];
        return missing.Length > unseen ? $"never had the acknowledged values {string.Join(", ", missing)}, and only {unseen} offsets were deleted unseen" : null;
    }
}
