using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>Log messages of groups with broker-side assignment.</summary>
internal static partial class AssignedGroupLog
{
    [LoggerMessage(LogLevel.Debug, "Group {Group}: rebalance to epoch {Epoch} with {Members} members.")]
    public static partial void Rebalancing(ILogger logger, string group, int epoch, int members);

    [LoggerMessage(LogLevel.Warning, "Group {Group}: the {Partitions} partitions of {Member} do not fit into a record of __consumer_offsets ({MaxBytes} bytes, max.message.bytes of that topic), so nothing is assigned.")]
    public static partial void AssignmentTooLarge(ILogger logger, string group, string member, int partitions, int maxBytes);
}
