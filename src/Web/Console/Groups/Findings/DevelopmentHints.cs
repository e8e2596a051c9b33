using Compat.Coordination.Groups.Common;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>The departures that a debugger causes: a session that expires at a breakpoint, and a process that is stopped.</summary>
internal static class DevelopmentHints
{
    private const long RecentMs = 10 * 60_000;

    /// <summary>A member that has lost its session while it was connected, until its client commits again.</summary>
    public static Problem? FindExpiredSession(GroupFindings findings)
    {
        GroupEvidence evidence = findings.Evidence;
        DepartureReport? last = evidence.Report.Departures.FindLast(
            each => each.Cause == DepartureCauses.Expired && PollTimeout.StaysConnected(evidence, each));
        if (last is null || evidence.LastMoved(last.Held)?.MovedMs > last.LeftMs)
        {
            return null;
        }

        // A client that has joined again may have nothing to commit.
        if (evidence.Report.Members.Exists(member => member.JoinedMs > last.LeftMs) && evidence.NowMs - last.LeftMs > RecentMs)
        {
            return null;
        }

        string setting = SessionSettings.Of(evidence.Report.Type);
        string owner = setting == SessionSettings.Classic ? "consumer" : "broker";
        string refused = evidence.Group.IsShare ? "heartbeat" : "commit";
        return findings.Create(
            "expired-session",
            $"the session of {GroupFindings.NameOf(last)} expired {Ago(evidence, last)} ago although it is connected, as at a breakpoint.",
            $"Its next {refused} fails. It then joins again and repeats its unfinished records. For longer pauses, raise the {owner}'s {setting}.");
    }

    /// <summary>A member that this broker has replaced early, unless its client has closed properly since.</summary>
    public static Problem? FindMissingClose(GroupFindings findings)
    {
        GroupEvidence evidence = findings.Evidence;
        if (evidence.Report.Departures is not [.., { Cause: DepartureCauses.Disconnected } last] || evidence.NowMs - last.LeftMs > RecentMs)
        {
            return null;
        }

        Problem problem = findings.Create(
            "missing-close",
            $"{GroupFindings.NameOf(last)} ended without leaving the group, and a new member replaced it {Ago(evidence, last)} ago.",
            $"Apache Kafka would keep its partitions blocked for its session timeout of {Words.Duration(last.SessionTimeoutMs)}. "
            + "Close consumers before their process ends.");
        return problem with { Severity = Severity.Hint };
    }

    private static string Ago(GroupEvidence evidence, DepartureReport departure) => Words.Duration(evidence.NowMs - departure.LeftMs);
}
