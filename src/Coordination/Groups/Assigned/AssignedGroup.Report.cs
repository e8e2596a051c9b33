using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>The group's report.</summary>
internal abstract partial class AssignedGroup<TKey, TMember>
{
    /// <summary>The name of the assignor.</summary>
    protected abstract string ReportedAssignor { get; }

    /// <inheritdoc/>
    public override void AddTo(ReportGroupsResponse.GroupReport report, Turn turn)
    {
        report.Epoch = Epoch;
        report.Assignor = ReportedAssignor;
        report.Topics = [.. new HashSet<string>(SubscribedTopics())];
        foreach (TMember member in _members.Values)
        {
            Holding<TKey> holding = member.Holding;
            ReportGroupsResponse.MemberReport reported = ReportClient(member);
            reported.Id = member.MemberId;
            reported.InstanceId = member.InstanceId;
            reported.Step = holding.Epoch == Holding<TKey>.AwayEpoch ? MemberSteps.Away
                : holding.State == MemberState.Revoking ? MemberSteps.MustRevoke
                : holding.Epoch != Epoch ? (member.IsClassic ? MemberSteps.MustJoin : MemberSteps.MustHeartbeat)
                : holding.State == MemberState.Waiting ? MemberSteps.Waits
                : MemberSteps.Settled;
            reported.StepEndsMs = turn.FiresAtMs(member.Rebalance);
            reported.SessionEndsMs = turn.FiresAtMs(member.Session);
            reported.HeardMs = reported.SessionEndsMs < 0 ? -1 : Math.Min(turn.NowMs, reported.SessionEndsMs - SessionTimeoutMs(member));
            reported.JoinedMs = member.JoinedMs;
            reported.Holds = Report(holding.All);
            reported.Target = holding.IsSettledIn(TargetEpoch) ? [] : Report(TargetOf(member.MemberId));
            report.Members.Add(reported);
        }
    }

    /// <summary>Adds a member to the history, before it is removed.</summary>
    protected void NoteDeparture(TMember member, string cause, Turn turn)
    {
        NoteDeparture(Environment, member.IsClassic ? SessionSettings.Classic : SessionSettings.Of(TypeName), new()
        {
            MemberId = member.MemberId,
            ClientId = ReportClient(member).ClientId,
            Cause = cause,
            JoinedMs = member.JoinedMs,
            LeftMs = turn.NowMs,
            PollIntervalMs = member.RebalanceTimeoutMs,
            SessionTimeoutMs = SessionTimeoutMs(member),
            Held = Report(member.Holding.All),
        });
    }

    /// <summary>A member's report with its client id and host.</summary>
    protected abstract ReportGroupsResponse.MemberReport ReportClient(TMember member);

    /// <summary>The topics that members read; a topic may repeat.</summary>
    protected abstract IEnumerable<string> SubscribedTopics();

    /// <summary>The topic partitions that a member with this assignment reads.</summary>
    protected abstract List<ReportGroupsResponse.ReportedPartitions> Report(PartitionSet<TKey> partitions);
}
