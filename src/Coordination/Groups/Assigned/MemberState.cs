namespace Compat.Coordination.Groups.Assigned;

/// <summary>The reconciliation state of a member. The numbers are stored on disk and must never change.</summary>
internal enum MemberState : sbyte
{
    /// <summary>The member has its whole target for its epoch.</summary>
    Stable = 0,

    /// <summary>The member must revoke partitions and has not confirmed that yet.</summary>
    Revoking = 1,

    /// <summary>Other members still own partitions of its target.</summary>
    Waiting = 2,
}
