using System.Globalization;
using System.Text;
using Compat.Cluster.Tests.Histories.Transactions;

namespace Compat.Simulation.Compaction;

/// <summary>
/// What the clients have written to the compacted topic. Each key has one producer or transactional id, so its committed writes take effect in
/// the order in which they were sent.
/// </summary>
internal sealed class TableWrites
{
    public const string Topic = "table";
    public const int Partitions = 2;

    private const int MostRecords = 3;
    private const int TombstoneOneOf = 3;
    private const int OldKeyOneOf = 8;

    // A writer moves on to new keys, because a later write to a key would hide what a replica has missed.
    private const int CurrentKeys = 4;
    private const int WritesPerKey = 3;

    private readonly List<Write> _writes = [];
    private readonly Dictionary<(string Writer, int Partition), int> _counts = [];

    public int Count => _writes.Count;

    /// <summary>Chooses and notes the records of a batch.</summary>
    /// <param name="writer">The owner of the keys.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="random">The writer's generator.</param>
    /// <param name="transaction">The transaction; null for a producer that repeats the batch until it is acknowledged.</param>
    public (byte[]? Key, byte[]? Value)[] Next(string writer, int partition, Random random, ObservedTransaction? transaction)
    {
        var records = new (byte[]? Key, byte[]? Value)[1 + random.Next(MostRecords)];
        for (int index = 0; index < records.Length; index++)
        {
            string key = NextKey(writer, partition, random);
            string? value = random.Next(TombstoneOneOf) == 0 ? null : Count.ToString(CultureInfo.InvariantCulture);
            _writes.Add(new Write(partition, key, value, transaction));
            records[index] = (Encoding.ASCII.GetBytes(key), value is null ? null : Encoding.ASCII.GetBytes(value));
        }

        return records;
    }

    /// <summary>Describes the first key whose value the acknowledgements rule out; null if there is none.</summary>
    public string? Contradiction(int partition, Table table)
    {
        ILookup<string, Write> writes = _writes.Where(write => write.Partition == partition).ToLookup(write => write.Key);
        foreach (string key in table.Keys.Union(writes.Select(each => each.Key)))
        {
            List<string?> possible = PossibleValues(writes[key]);
            if (!possible.Contains(table.ValueOf(key)))
            {
                return $"{StoredRecord.Show(table.ValueOf(key))} for the key {key}, whose acknowledged value is {string.Join(" or ", possible.Select(StoredRecord.Show))}";
            }
        }

        return null;
    }

    private static List<string?> PossibleValues(IEnumerable<Write> writes)
    {
        List<string?> possible = [null];
        foreach (Write write in writes)
        {
            Fate fate = write.Transaction?.Fate ?? Fate.Committed;
            if (fate == Fate.Committed)
            {
                possible.Clear();
            }

            if (fate is Fate.Committed or Fate.Unknown)
            {
                possible.Add(write.Value);
            }
        }

        return possible;
    }

    private string NextKey(string writer, int partition, Random random)
    {
        int count = _counts.GetValueOrDefault((writer, partition));
        _counts[(writer, partition)] = count + 1;
        int firstCurrent = count / WritesPerKey;
        int first = random.Next(OldKeyOneOf) == 0 ? 0 : firstCurrent;
        return $"{writer}.{random.Next(first, firstCurrent + CurrentKeys)}";
    }

    private sealed record Write(int Partition, string Key, string? Value, ObservedTransaction? Transaction);
}
