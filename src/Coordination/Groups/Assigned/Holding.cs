using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>A member's current assignment, as logged. Immutable.</summary>
/// <typeparam name="TKey">The key of partitions: a topic id, or a subtopology with a task role.</typeparam>
/// <param name="Epoch">The group's epoch that the member has reached; 0 before its first one, negative once it has left.</param>
/// <param name="PreviousEpoch">The previous epoch. The member still uses it if the response with the new one was lost.</param>
/// <param name="State">The reconciliation state.</param>
/// <param name="Assigned">The partitions that the member was assigned.</param>
/// <param name="Revoking">The partitions that it must revoke and may still own. No other member gets them until it confirms the revocation.</param>
internal sealed record Holding<TKey>(int Epoch, int PreviousEpoch, MemberState State, PartitionSet<TKey> Assigned, PartitionSet<TKey> Revoking)
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    /// <summary>The epoch that a member joins with.</summary>
    public const int JoinEpoch = 0;

    /// <summary>The epoch of a member that leaves, or has left.</summary>
    public const int LeaveEpoch = -1;

    /// <summary>The epoch of a static member that has left temporarily and keeps its partitions.</summary>
    public const int AwayEpoch = -2;

    /// <summary>The assignment of a joining member.</summary>
    public static Holding<TKey> None { get; } = new(JoinEpoch, JoinEpoch, MemberState.Stable, PartitionSet<TKey>.Empty, PartitionSet<TKey>.Empty);

    /// <summary>The assigned and revoking partitions. No other member may have them.</summary>
    public PartitionSet<TKey> All => Revoking.IsEmpty ? Assigned : Assigned.Union(Revoking);

    /// <summary>The assignment of a record. A state that a later version adds is derived from the partitions.</summary>
    public static Holding<TKey> Read(int epoch, int previousEpoch, int state, PartitionSet<TKey> assigned, PartitionSet<TKey> revoking)
    {
        bool isKnown = state is >= (int)MemberState.Stable and <= (int)MemberState.Waiting;
        return new(epoch, previousEpoch, isKnown ? (MemberState)state : revoking.IsEmpty ? MemberState.Waiting : MemberState.Revoking, assigned, revoking);
    }

    /// <summary>True if the member is fully reconciled in the epoch.</summary>
    public bool IsSettledIn(int epoch) => State == MemberState.Stable && Epoch == epoch;
}
