using System.Collections.Immutable;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>An in-sync replica and its broker epoch as the leader knows it, or -1 (KIP-903).</summary>
public readonly record struct IsrMember(int BrokerId, long BrokerEpoch);

/// <summary>An in-sync set that a leader asks the controller for.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="NewIsr">The proposed set.</param>
/// <param name="LeaderEpoch">The leader's epoch.</param>
/// <param name="PartitionEpoch">The state that the change is based on. The controller rejects the change if its state differs.</param>
public sealed record IsrProposal(Partition Partition, ImmutableArray<IsrMember> NewIsr, int LeaderEpoch, int PartitionEpoch);

/// <summary>The controller's response to a proposal.</summary>
/// <param name="ErrorCode">Why it was refused; None if not.</param>
/// <param name="LeaderEpoch">The leader epoch after the change.</param>
/// <param name="Isr">The in-sync set after the change.</param>
/// <param name="PartitionEpoch">The partition epoch after the change.</param>
public readonly record struct IsrChangeResult(ErrorCode ErrorCode, int LeaderEpoch, ImmutableArray<int> Isr, int PartitionEpoch)
{
    /// <summary>A refusal.</summary>
    public static IsrChangeResult Refused(ErrorCode error) => new(error, -1, [], -1);
}

/// <summary>Sends ISR changes to the controller and passes the results to the partitions.</summary>
public interface IIsrChanges
{
    /// <summary>Queues a proposal and returns at once. A leader has at most one in flight. Called with no lock held.</summary>
    void Submit(IsrProposal proposal);
}
