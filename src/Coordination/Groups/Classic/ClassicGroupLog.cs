using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Classic;

/// <summary>Log messages of classic groups.</summary>
internal static partial class ClassicGroupLog
{
    [LoggerMessage(LogLevel.Debug, "Group {Group}: rebalance after generation {Generation}: {Cause} {Member} ({ClientReason}).")]
    public static partial void Rebalancing(ILogger logger, string group, int generation, RebalanceCause cause, string member, string clientReason);

    [LoggerMessage(LogLevel.Debug, "Group {Group}: started generation {Generation} of {Protocol} with {Members} members, led by {Leader}.")]
    public static partial void GenerationBegun(ILogger logger, string group, int generation, string? protocol, int members, string? leader);

    [LoggerMessage(LogLevel.Debug, "Group {Group}: generation {Generation} is empty.")]
    public static partial void BecameEmpty(ILogger logger, string group, int generation);

    [LoggerMessage(LogLevel.Warning, "Group {Group}: the assignment of its {Members} members does not fit into a record of __consumer_offsets ({MaxBytes} bytes, max.message.bytes of that topic), so the group cannot start.")]
    public static partial void AssignmentTooLarge(ILogger logger, string group, int members, int maxBytes);

    [LoggerMessage(LogLevel.Warning, "Group {Group}: the subscription of {Member} cannot be read, so offsets of subscribed topics may not be deleted or expire.")]
    public static partial void SubscriptionUnreadable(ILogger logger, string group, string member);
}
