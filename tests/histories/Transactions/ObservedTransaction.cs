namespace Compat.Cluster.Tests.Histories.Transactions;

/// <summary>What a client knows of the end of its transaction.</summary>
internal enum Fate
{
    /// <summary>It has not asked to commit, so it is not committed, whatever happens.</summary>
    Open,

    /// <summary>It has asked to commit and does not know what came of that.</summary>
    Unknown,

    /// <summary>The commit was acknowledged.</summary>
    Committed,

    /// <summary>It is certain that it is not committed.</summary>
    Aborted,
}

/// <summary>One transaction as its client saw it.</summary>
internal sealed class ObservedTransaction(Func<long> nextMoment)
{
    private readonly List<(string Partition, long Value)> _writes = [];

    /// <summary>What was written, in order.</summary>
    public IReadOnlyList<(string Partition, long Value)> Writes => _writes;

    public Fate Fate { get; private set; }

    /// <summary>When the commit was asked for.</summary>
    public long CommitMoment { get; private set; } = long.MaxValue;

    /// <summary>Notes a record before it is sent. Values are unique in a history, also when the same work is done again.</summary>
    public void Write(string partition, long value) => _writes.Add((partition, value));

    /// <summary>Notes that a commit is about to be asked for. All writes have been acknowledged by then.</summary>
    public void Committing()
    {
        CommitMoment = Math.Min(CommitMoment, nextMoment());
        Fate = Fate.Unknown;
    }

    /// <summary>Notes that the commit was acknowledged.</summary>
    public void Committed() => Fate = Fate.Committed;

    /// <summary>
    /// Notes that it is certainly not committed. After <see cref="Committing"/> an error says so only if no earlier request for the commit is without
    /// an answer.
    /// </summary>
    public void Aborted() => Fate = Fate.Aborted;
}
