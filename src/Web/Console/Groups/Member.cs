using Compat.Coordination.Groups.Common;
using Compat.Web.Console.Api;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>A member at one moment: what its coordinator reports, joined with what the brokers saw of its client.</summary>
internal sealed class Member
{
    /// <summary>A fetch waits half a second by default, so a client without one for this long has stopped asking.</summary>
    public const long NoFetchMs = 10_000;

    public Member(MemberReport report, MemberActivity? activity, long nowMs)
    {
        Report = report;
        Activity = activity;

        // Clients send at least three heartbeats in a session.
        bool isSilent = report.HeardMs >= 0 && nowMs - report.HeardMs > ((report.SessionEndsMs - report.HeardMs) / 3) + 1000;
        long removedMs = report.StepEndsMs >= 0 && report.InstanceId is null ? Math.Min(report.StepEndsMs, report.SessionEndsMs) : report.SessionEndsMs;
        string removal = $"The group removes it in {Words.Duration(removedMs - nowMs)}.";
        (Status, Note) = report.Step switch
        {
            MemberSteps.Away => (MemberStatus.Away, $"It left and keeps its partitions as a static member. {removal}"),
            _ when activity is { ClosedMs: >= 0 } && removedMs >= 0 => (
                MemberStatus.Disconnected,
                $"Its connection closed {Words.Duration(nowMs - activity.ClosedMs)} ago, and it did not leave the group. {removal}"),
            _ when isSilent => (
                MemberStatus.Silent,
                $"It has sent no heartbeat for {Words.Duration(nowMs - report.HeardMs)}. {removal}"),
            MemberSteps.Waits => (MemberStatus.Rebalancing, "It waits for other members."),
            not MemberSteps.Settled => (MemberStatus.Rebalancing, $"The group waits for it to {Duty}."),
            _ when report.Holds.Count == 0 => (MemberStatus.Idle, "It holds no partition."),
            _ when activity is { FetchedMs: >= 0 } && nowMs - activity.FetchedMs > NoFetchMs => (
                MemberStatus.NotFetching,
                $"It sends heartbeats, but no fetch for {Words.Duration(nowMs - activity.FetchedMs)}. It is busy, "
                + "paused or stopped in a debugger."),
            _ when activity is { WaitsForRecords: true } => (MemberStatus.Reading, "It has fetched everything and waits for records."),
            _ => (MemberStatus.Reading, activity is { FetchedMs: >= 0 } ? "It fetches records." : "It sends heartbeats."),
        };
        BlockedUntilMs = Status is MemberStatus.Away or MemberStatus.Disconnected or MemberStatus.Silent ? removedMs : -1;
    }

    public MemberReport Report { get; }

    /// <summary>Null if its connections are unknown, or the caller may not see them.</summary>
    public MemberActivity? Activity { get; }

    public MemberStatus Status { get; private set; }

    /// <summary>The status in sentences whose subject is the member.</summary>
    public string Note { get; private set; }

    /// <summary>When the group removes a member that seems to be gone; -1 for a live one. Its partitions are not reassigned before that.</summary>
    public long BlockedUntilMs { get; }

    /// <summary>How many partitions it holds that the caller may see.</summary>
    public int Partitions { get; set; }

    public bool IsLost => BlockedUntilMs >= 0;

    /// <summary>Its instance id or client id. Many clients keep their default id, so the port follows if it is known.</summary>
    public string Name => Words.Clip(Report.InstanceId ?? (Report.ClientId is "" ? Report.Id : Report.ClientId)) + (Activity is null ? "" : $" (:{Activity.Port})");

    /// <summary>What a rebalance needs from it; null for nothing.</summary>
    public string? Duty => Report.Step switch
    {
        MemberSteps.MustJoin => "rejoin",
        MemberSteps.MustAssign => "send the assignment",
        MemberSteps.MustSync => "ask for its assignment",
        MemberSteps.MustRevoke => "give up partitions",
        MemberSteps.MustHeartbeat => "send its next heartbeat",
        _ => null,
    };

    /// <summary>Corrects the status of a member that only seems to read.</summary>
    public void MarkStalled(long durationMs)
    {
        if (Status == MemberStatus.Reading)
        {
            Status = MemberStatus.Stalled;
            Note = $"It has committed no progress for {Words.Duration(durationMs)}, although records wait. Its application may hang.";
        }
    }
}
