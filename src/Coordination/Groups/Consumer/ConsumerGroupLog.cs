using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>Log messages of consumer groups.</summary>
internal static partial class ConsumerGroupLog
{
    [LoggerMessage(LogLevel.Information, "Group {Group}: changed from the classic protocol to group.protocol=consumer with {Members} members.")]
    public static partial void BecameConsumerGroup(ILogger logger, string group, int members);

    [LoggerMessage(LogLevel.Information, "Group {Group}: changed back to the classic protocol with {Members} members.")]
    public static partial void BecameClassicGroup(ILogger logger, string group, int members);

    [LoggerMessage(LogLevel.Warning, "Group {Group}: the names of the {Topics} topics that match {Pattern} do not fit into a record of __consumer_offsets ({MaxBytes} bytes, max.message.bytes of that topic), so none of them is assigned.")]
    public static partial void PatternTooWide(ILogger logger, string group, string pattern, int topics, int maxBytes);
}
