using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The turns that repair offsets. A null request or group id means all groups.</summary>
internal sealed partial class GroupShard
{
    /// <summary>A separate class, so that the decisions are created at their first use.</summary>
    internal static class Repair
    {
        // Nobody changes the dictionary.
        private static readonly ReachedOffsets NothingToCheck = new(ErrorCode.None, []);

        public static readonly Query<GroupShard, (OffsetFetchCall Call, ClusterLogs? Logs), ReachedOffsets> FindForFetchDecision = new(
            "find-offsets-to-check",
            static (shard, query, _) => query.Logs is null || shard._offsets.AreCurrent(query.Call.Request, query.Logs)
                ? NothingToCheck
                : new ReachedOffsets(ErrorCode.None, shard._offsets.FindReached(query.Call.Request)),
            static (_, error) => new ReachedOffsets(error, []));

        public static readonly Query<GroupShard, OffsetFetchRequest.OffsetFetchRequestGroup?, ReachedOffsets> FindDecision = new(
            "find-reached-offsets",
            static (shard, request, _) => new ReachedOffsets(ErrorCode.None, shard._offsets.FindReached(request)),
            static (_, error) => new ReachedOffsets(error, []));

        public static readonly Decision<GroupShard, RepairCall, List<RepairedOffset>> MoveDecision = new(
            "repair-offsets",
            static (shard, call, turn) => shard._offsets.Repair(call.GroupId, call.EpochEnds, turn),
            static (_, _) => []);
    }

    /// <summary>The highest offset that depends on each leader epoch.</summary>
    internal sealed record ReachedOffsets(ErrorCode Error, Dictionary<PartitionEpoch, long> ByEpoch)
    {
        public bool HasLoss(Dictionary<PartitionEpoch, long> epochEnds) =>
            ByEpoch.Any(reached => epochEnds.TryGetValue(reached.Key, out long end) && end < reached.Value);
    }

    internal sealed record RepairCall(string? GroupId, Dictionary<PartitionEpoch, long> EpochEnds);
}
