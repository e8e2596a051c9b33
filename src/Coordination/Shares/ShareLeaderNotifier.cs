namespace Compat.Coordination.Shares;

/// <summary>Tells partition leaders that one group's stored state was reset or deleted. They keep a copy of it while any session of the group is open.</summary>
/// <returns>False if a leader may still deliver from the old state.</returns>
public delegate Task<bool> ShareLeaderNotifier(IReadOnlyList<SharePartitionId> changed);
