namespace Compat.Replication.Partitions;

/// <summary>
/// The truncations of one follower under its current leader. A leader whose epochs contradict its batches demands the same truncation
/// after each copy. Used by one thread at a time.
/// </summary>
internal sealed class RepeatedTruncations
{
    // One reconciliation takes a step for each epoch that the leader lacks, which is rarely more than one.
    private const int MaxRemembered = 16;

    private readonly List<Truncation> _done = [];

    /// <summary>Whether the follower has made this truncation before, and has copied the records again since.</summary>
    public bool Has(Truncation truncation) => _done.Contains(truncation);

    public void Add(Truncation truncation)
    {
        _done.RemoveAll(each => each.LeaderEpoch != truncation.LeaderEpoch);
        if (_done.Count == MaxRemembered)
        {
            _done.RemoveAt(0);
        }

        _done.Add(truncation);
    }

    public void Clear() => _done.Clear();

    /// <param name="LeaderEpoch">The epoch of the leader that demands it.</param>
    /// <param name="Offset">The new log end offset.</param>
    /// <param name="LatestEpoch">The epoch of the last batch that it removes.</param>
    internal readonly record struct Truncation(int LeaderEpoch, long Offset, int LatestEpoch);
}
