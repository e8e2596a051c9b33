namespace Compat.Coordination.Groups.Classic;

/// <summary>The limits of classic groups.</summary>
/// <param name="MaxSize">group.max.size.</param>
/// <param name="InitialRebalanceDelayMs">group.initial.rebalance.delay.ms.</param>
/// <param name="NewMemberJoinTimeoutMs">The longest wait of a new member's JoinGroup.</param>
internal sealed record ClassicGroupLimits(int MaxSize, int InitialRebalanceDelayMs, int NewMemberJoinTimeoutMs);
