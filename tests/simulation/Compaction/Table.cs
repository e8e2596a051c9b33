using Compat.Log;
using Compat.Log.Segments;

namespace Compat.Simulation.Compaction;

/// <summary>The latest committed value of each key of a partition.</summary>
internal sealed class Table
{
    private readonly Dictionary<string, StoredRecord> _latest = [];

    private Table(IEnumerable<StoredBatch> committed)
    {
        foreach (StoredRecord record in committed.SelectMany(batch => batch.Records).OrderBy(record => record.Offset))
        {
            _latest[record.Key] = record;
        }
    }

    public IEnumerable<string> Keys => _latest.Keys;

    /// <summary>What a coordinator loads: a transaction counts when its commit marker follows.</summary>
    public static Table ByMarkers(IEnumerable<StoredBatch> batches)
    {
        List<StoredBatch> committed = [];
        List<StoredBatch> open = [];
        foreach (StoredBatch batch in batches)
        {
            if (!batch.IsControl)
            {
                List<StoredBatch> list = batch.IsTransactional ? open : committed;
                list.Add(batch);
                continue;
            }

            if (batch.IsCommitMarker)
            {
                committed.AddRange(open.Where(each => each.ProducerId == batch.ProducerId));
            }

            open.RemoveAll(each => each.ProducerId == batch.ProducerId);
        }

        return new Table(committed);
    }

    /// <summary>What a read_committed consumer gets: a transaction counts unless the log's index lists it as aborted.</summary>
    public static Table ByIndex(IEnumerable<StoredBatch> batches, PartitionLog log)
    {
        List<AbortedTransaction> aborted = log.AbortedTransactions(log.LogStartOffset, log.LogEndOffset);
        return new Table(batches.Where(batch => !batch.IsControl && !IsAborted(batch)));

        bool IsAborted(StoredBatch batch) => batch.IsTransactional
            && aborted.Exists(each => each.ProducerId == batch.ProducerId && each.FirstOffset <= batch.LastOffset && batch.BaseOffset <= each.LastOffset);
    }

    /// <summary>A key's value; null if it has none.</summary>
    public string? ValueOf(string key) => _latest.GetValueOrDefault(key)?.Value;

    /// <summary>Describes the first key whose value differs from that of the right table; null if none does.</summary>
    public string? DifferenceFrom(Table right) => Keys.Union(right.Keys)
        .Where(key => ValueOf(key) != right.ValueOf(key))
        .Select(key => $"{Describe(key)} for the key {StoredRecord.Show(key)}, instead of {right.Describe(key)}")
        .FirstOrDefault();

    private string Describe(string key) => _latest.GetValueOrDefault(key) switch
    {
        null => "no record",
        { Value: null } tombstone => $"the tombstone at {tombstone.Offset}",
        var record => $"the value at {record.Offset}",
    };
}
