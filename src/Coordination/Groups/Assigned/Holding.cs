using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>What a member has, as the log says it. Immutable.</summary>
/// <typeparam name="TKey">What partitions belong to: a topic's id, or a subtopology with the role of its tasks.</typeparam>
/// <param name="Epoch">The group's epoch that the member has reached; 0 before its first one, negative once it has left.</param>
/// <param name="PreviousEpoch">The epoch before. The member still has it when the answer with the new one was lost.</param>
/// <param name="State">How far it is.</param>
/// <param name="Assigned">What it was told to have.</param>
/// <param name="Revoking">What it was told to give up and may still have. Nobody else gets it before the member says that it is done with it.</param>
internal sealed record Holding<TKey>(int Epoch, int PreviousEpoch, MemberState State, PartitionSet<TKey> Assigned, PartitionSet<TKey> Revoking)
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    /// <summary>The epoch that a member joins with.</summary>
    public const int JoinEpoch = 0;

    /// <summary>The epoch of a member that leaves, or has left.</summary>
    public const int LeaveEpoch = -1;

    /// <summary>The epoch of a static member that is away for a while and keeps its partitions.</summary>
    public const int AwayEpoch = -2;

    /// <summary>What a member has when it joins.</summary>
    public static Holding<TKey> None { get; } = new(JoinEpoch, JoinEpoch, MemberState.Stable, PartitionSet<TKey>.Empty, PartitionSet<TKey>.Empty);

    /// <summary>All that nobody else may have.</summary>
    public PartitionSet<TKey> All => Revoking.IsEmpty ? Assigned : Assigned.Union(Revoking);

    /// <summary>The assignment of a record. A state that a later version adds is derived from the partitions.</summary>
    public static Holding<TKey> Read(int epoch, int previousEpoch, int state, PartitionSet<TKey> assigned, PartitionSet<TKey> revoking)
    {
        bool isKnown = state is >= (int)MemberState.Stable and <= (int)MemberState.Waiting;
        return new(epoch, previousEpoch, isKnown ? (MemberState)state : revoking.IsEmpty ? MemberState.Waiting : MemberState.Revoking, assigned, revoking);
    }

    /// <summary>True when nothing is left to do for the member in an epoch.</summary>
    public bool IsSettledIn(int epoch) => State == MemberState.Stable && Epoch == epoch;
}
