namespace Compat.Cluster.Tests.Histories.Transactions;

/// <summary>A consumer with partitions that it was assigned once.</summary>
internal sealed class ObservedReader(bool isCommitted, Func<long> nextMoment)
{
    private readonly Dictionary<string, List<ReadRecord>> _partitions = new(StringComparer.Ordinal);

    /// <summary>Whether it reads with read_committed.</summary>
    public bool IsCommitted => isCommitted;

    /// <summary>What it was given, in its order.</summary>
    public IReadOnlyDictionary<string, List<ReadRecord>> Partitions => _partitions;

    /// <summary>Notes a record.</summary>
    /// <param name="partition">Where it was read.</param>
    /// <param name="offset">Its offset.</param>
    /// <param name="value">Its value.</param>
    /// <param name="source">The value that it was made from, if it is the result of a <see cref="Transformation"/>.</param>
    public void Read(string partition, long offset, long value, long? source = null)
    {
        if (!_partitions.TryGetValue(partition, out List<ReadRecord>? records))
        {
            records = _partitions[partition] = [];
        }

        records.Add(new ReadRecord(offset, value, source, nextMoment()));
    }
}

/// <summary>A record that a consumer was given.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Value">Its value.</param>
/// <param name="Source">The value that it was made from, if any.</param>
/// <param name="Moment">When it was read.</param>
internal readonly record struct ReadRecord(long Offset, long Value, long? Source, long Moment);
