using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Common;

/// <summary>Log messages of all group types.</summary>
internal static partial class GroupLog
{
    /// <summary>Logs the end of a membership, with one of the <see cref="DepartureCauses"/>.</summary>
    public static void Departed(ILogger logger, string group, string member, string cause)
    {
        string reason = cause switch
        {
            DepartureCauses.Expired => "it sent no heartbeat for its session timeout. A consumer that is closed leaves at once",
            DepartureCauses.Disconnected => "its connections have closed and a new member has joined",
            DepartureCauses.Late => "it did not take part in a rebalance within max.poll.interval.ms",
            DepartureCauses.PollTimeout => "it did not poll within max.poll.interval.ms",
            DepartureCauses.Replaced => "a new member has its group.instance.id",
            _ => "it or an administrator asked for that",
        };
        Removed(logger, group, member, reason);
    }

    [LoggerMessage(LogLevel.Information, "Group {Group}: the session of {Client} has expired although it is connected, as at a breakpoint. Its next commit fails, and it then joins again and repeats its uncommitted records. {Setting}={TimeoutMs} decides how long it may pause.")]
    public static partial void ExpiredWhileConnected(ILogger logger, string group, string client, string setting, int timeoutMs);

    [LoggerMessage(LogLevel.Debug, "Group {Group}: the rebalance waits for {Member} to {Step}. Without a heartbeat, its session ends in {SessionLeftMs} ms.")]
    public static partial void Waiting(ILogger logger, string group, string member, string step, long sessionLeftMs);

    [LoggerMessage(LogLevel.Debug, "Group {Group}: removed {Member}, because {Reason}.")]
    private static partial void Removed(ILogger logger, string group, string member, string reason);
}
