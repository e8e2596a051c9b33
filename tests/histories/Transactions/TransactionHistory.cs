namespace Compat.Cluster.Tests.Histories.Transactions;

/// <summary>
/// What clients saw of transactions, for <see cref="TransactionChecker"/>. Each client notes what it does in objects of its own; clients may run beside
/// each other.
/// </summary>
internal sealed class TransactionHistory
{
    private readonly Lock _lock = new();
    private readonly List<ObservedWriter> _writers = [];
    private readonly List<ObservedReader> _readers = [];
    private long _moment;

    /// <summary>Topics whose records an application reads and transforms, each into one record of another topic.</summary>
    public List<Transformation> Transformations { get; } = [];

    /// <summary>Where partitions ended after everything had healed and the longest transaction timeout had passed.</summary>
    public List<PartitionEnd> Ends { get; } = [];

    /// <summary>Reads every partition from its beginning to its end after everything has healed, and committed records only.</summary>
    public ObservedReader Last { get; } = new(isCommitted: true, () => long.MaxValue);

    public IReadOnlyList<ObservedWriter> Writers => _writers;

    /// <summary>All readers but the last.</summary>
    public IReadOnlyList<ObservedReader> Readers => _readers;

    /// <summary>A producer begins. One that comes back after a crash is another one.</summary>
    public ObservedWriter NewWriter()
    {
        var writer = new ObservedWriter(NextMoment);
        lock (_lock)
        {
            _writers.Add(writer);
        }

        return writer;
    }

    /// <summary>A consumer begins to read. It is another one whenever its partitions are assigned anew, or it seeks.</summary>
    /// <param name="isCommitted">Whether it reads with read_committed.</param>
    public ObservedReader NewReader(bool isCommitted)
    {
        var reader = new ObservedReader(isCommitted, NextMoment);
        lock (_lock)
        {
            _readers.Add(reader);
        }

        return reader;
    }

    private long NextMoment() => Interlocked.Increment(ref _moment);
}

/// <summary>An application that makes of each record of a topic one record of another, exactly once.</summary>
internal sealed record Transformation(string Input, string Output);

/// <summary>Where a partition ends for readers of committed records, and for the others.</summary>
internal sealed record PartitionEnd(string Partition, long LastStableOffset, long HighWatermark);
