using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>The group's report.</summary>
internal sealed partial class ClassicGroup
{
    /// <inheritdoc/>
    public override void AddTo(ReportGroupsResponse.GroupReport report, Turn turn)
    {
        bool isOfConsumers = _protocolType == ConsumerProtocol.Type;
        report.Epoch = Generation;
        report.Assignor = Protocol ?? "";
        report.JoinEndsMs = turn.FiresAtMs(_joinTimer);
        report.IsInitialDelay = _isInitialDelay;
        report.PendingMembers = _members.PendingCount;

        // The known subscriptions are those of the last generation.
        bool isJoining = State == ClassicGroupState.PreparingRebalance;
        HashSet<string> topics = isJoining ? [] : _subscribedTopics ?? [];
        foreach (ClassicMember member in _members.All)
        {
            if (isJoining && isOfConsumers && member.Protocols.All is [var first, ..])
            {
                topics.UnionWith(ConsumerProtocolBytes.Subscribed(first.Metadata) ?? []);
            }

            // A waiting request keeps the member alive; it sends no heartbeats meanwhile.
            bool waits = member.AwaitingJoin is not null || member.AwaitingSync is not null;
            long sessionEndsMs = waits ? -1 : turn.FiresAtMs(member.Session);
            string step = waits ? MemberSteps.Waits
                : isJoining ? MemberSteps.MustJoin
                : !_pendingSync.Contains(member.MemberId) ? MemberSteps.Settled
                : IsLeader(member.MemberId) ? MemberSteps.MustAssign
                : MemberSteps.MustSync;
            report.Members.Add(new()
            {
                Id = member.MemberId,
                InstanceId = member.GroupInstanceId,
                ClientId = member.ClientId,
                Host = member.ClientHost,
                Step = step,
                StepEndsMs = step is MemberSteps.Waits or MemberSteps.Settled ? -1 : turn.FiresAtMs(isJoining ? _joinTimer : _syncTimer),
                HeardMs = sessionEndsMs < 0 ? -1 : sessionEndsMs - member.SessionTimeoutMs,
                SessionEndsMs = sessionEndsMs,
                JoinedMs = member.JoinedMs,
                Holds = ReportAssignment(member),
            });
        }

        report.Topics = [.. topics];
    }

    private List<ReportGroupsResponse.ReportedPartitions> ReportAssignment(ClassicMember member)
    {
        if (_protocolType != ConsumerProtocol.Type)
        {
            return [];
        }

        return ConsumerProtocol.ReadPartitions(member.Assignment)
            .ConvertAll(topic => new ReportGroupsResponse.ReportedPartitions { Topic = topic.Topic, Indexes = topic.Partitions });
    }

    /// <summary>Adds a member to the history, before it is removed.</summary>
    private void NoteDeparture(string memberId, string cause, Turn turn)
    {
        if (_members.Find(memberId) is not { } member)
        {
            return;
        }

        NoteDeparture(_environment, SessionSettings.Classic, new()
        {
            MemberId = memberId,
            ClientId = member.ClientId,
            Cause = cause,
            JoinedMs = member.JoinedMs,
            LeftMs = turn.NowMs,
            PollIntervalMs = member.RebalanceTimeoutMs,
            SessionTimeoutMs = member.SessionTimeoutMs,
            Held = ReportAssignment(member),
        });
    }
}
