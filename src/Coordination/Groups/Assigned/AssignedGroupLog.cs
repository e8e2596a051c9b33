using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>Log messages of groups with broker-side assignment.</summary>
internal static partial class AssignedGroupLog
{
    [LoggerMessage(LogLevel.Debug, "Group {Group}: removed {Member}, which sent no heartbeat for its session timeout.")]
    public static partial void SessionExpired(ILogger logger, string group, string member);

    [LoggerMessage(LogLevel.Debug, "Group {Group}: removed {Member}, which did not revoke partitions of epoch {Epoch} within its rebalance timeout.")]
    public static partial void RebalanceExpired(ILogger logger, string group, string member, int epoch);

    [LoggerMessage(LogLevel.Warning, "Group {Group}: the {Partitions} partitions of {Member} do not fit into a record of __consumer_offsets ({MaxBytes} bytes, max.message.bytes of that topic), so nothing is assigned.")]
    public static partial void AssignmentTooLarge(ILogger logger, string group, string member, int partitions, int maxBytes);
}
