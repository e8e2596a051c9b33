using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>
/// The transaction in which each partition's leader last verified a producer. Before protocol version 2, successive transactions share an
/// epoch, so only this tells whether a partition's open records belong to the current one.
/// </summary>
/// <remarks>It is not logged. It has at most one entry for each partition that the producer has written to since its InitProducerId.</remarks>
internal sealed class VerifiedPartitions
{
    private readonly Dictionary<TopicPartition, Verification> _latest = [];
    private long _transaction;

    /// <summary>Notes that the producer has opened its next transaction.</summary>
    public void BeginTransaction() => _transaction++;

    /// <summary>Notes that a leader may append records of the current transaction.</summary>
    public void Add(TopicPartition partition, int? leaderEpoch) => _latest[partition] = new Verification(_transaction, leaderEpoch);

    /// <summary>Forgets all verifications.</summary>
    public void Clear() => _latest.Clear();

    /// <summary>Whether the last transaction that the leader of an epoch has verified is an earlier one.</summary>
    public bool HasEnded(TopicPartition partition, int leaderEpoch) =>
        _latest.TryGetValue(partition, out Verification? latest) && latest.LeaderEpoch == leaderEpoch && latest.Transaction < _transaction;

    private sealed record Verification(long Transaction, int? LeaderEpoch);
}
