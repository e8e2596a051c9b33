using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>A member of a group with broker-side assignment. Its logged state changes only when a record is applied.</summary>
/// <typeparam name="TKey">The key of partitions.</typeparam>
/// <param name="logged">The metadata until its record is applied; compaction may leave the member's assignment first.</param>
internal abstract class AssignedMember<TKey>(IWireMessage logged)
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    public string MemberId { get; init; } = "";

    /// <summary>The value of the member's metadata record.</summary>
    public IWireMessage Logged { get; set; } = logged;

    /// <summary>The instance id of a static member; null for a dynamic one.</summary>
    public virtual string? InstanceId => null;

    /// <summary>How long the member may take to revoke partitions.</summary>
    public virtual int RebalanceTimeoutMs => int.MaxValue;

    /// <summary>True if the member speaks the classic protocol, in which its epoch is a generation.</summary>
    public virtual bool IsClassic => false;

    /// <summary>When it joined, milliseconds since 1970; -1 for a member that was loaded from the log.</summary>
    public long JoinedMs { get; set; } = -1;

    /// <summary>The current assignment.</summary>
    public Holding<TKey> Holding { get; set; } = Holding<TKey>.None;

    /// <summary>The member epoch in its last accepted heartbeat. Not logged.</summary>
    public int LastRequestEpoch { get; set; }

    /// <summary>What the member has confirmed of its assignment.</summary>
    public Confirmations<TKey> Confirmations { get; } = new();

    /// <summary>Fires when the member's session timeout expires.</summary>
    public ShardTimer Session { get; set; } = null!;

    /// <summary>Fires when the member has blocked others for its rebalance timeout.</summary>
    public ShardTimer Rebalance { get; set; } = null!;

    /// <summary>Cancels both timers.</summary>
    public void CancelTimers(Turn turn)
    {
        turn.Cancel(Session);
        turn.Cancel(Rebalance);
    }
}
