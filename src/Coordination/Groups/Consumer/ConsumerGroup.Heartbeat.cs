using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>ConsumerGroupHeartbeat: by it members join, stay, report, are given partitions, and leave.</summary>
internal sealed partial class ConsumerGroup
{
    /// <summary>A member's heartbeat. One that says nothing new in a settled group writes nothing.</summary>
    public ConsumerGroupHeartbeatResponse Heartbeat(in GroupCall<ConsumerGroupHeartbeatRequest> call, Turn turn)
    {
        ConsumerGroupHeartbeatRequest request = call.Request;
        if (request.MemberEpoch < Holding<Uuid>.JoinEpoch)
        {
            return Leave(request, turn);
        }

        OwnedReport<Uuid> report = ReportOf(request);
        ApiError error = Admit(call, report, out ConsumerMember? predecessor, out ConsumerGroupMemberMetadataValue? said);
        if (error.IsError)
        {
            return Refuse(error);
        }

        bool hasChanged = false;
        if (said is not null)
        {
            string assignor = PreferredAssignor.Name;
            Subscription before = SubscriptionOf(predecessor?.MemberId ?? request.MemberId);
            if (!TryTakeOver(request.MemberId, predecessor, said, turn))
            {
                return Refuse(new ApiError(ErrorCode.InvalidRequest, $"The subscription is larger than the {turn.MaxRecordBytes} bytes that a group's record may have."));
            }

            hasChanged = !before.IsSameAs(SubscriptionOf(request.MemberId)) || assignor != PreferredAssignor.Name;
        }

        TryGet(request.MemberId, out ConsumerMember? member);
        Holding<Uuid> had = member!.Holding;
        NoteReport(member, report);
        NoteSight(member, call.Context.Sight);
        Advance(member, hasChanged, report, turn);
        NoteTold(member, report.IsFinal ? PartitionSet<Uuid>.Empty : had.Assigned, turn);
        Touch(member, turn);
        return Answer(request, member, had, turn);
    }

    /// <summary>A heartbeat that is refused.</summary>
    internal static ConsumerGroupHeartbeatResponse Refuse(in ApiError error) => new() { ErrorCode = error.Code, ErrorMessage = error.Message };

    private static OwnedReport<Uuid> ReportOf(ConsumerGroupHeartbeatRequest request) =>
        request.MemberEpoch == Holding<Uuid>.JoinEpoch ? OwnedReport<Uuid>.Nothing
        : request.TopicPartitions is not { } owned ? default
        : new OwnedReport<Uuid>(PartitionSet<Uuid>.From(owned.Select(topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions))), IsFinal: false);

    private ApiError Admit(
        in GroupCall<ConsumerGroupHeartbeatRequest> call, in OwnedReport<Uuid> report, out ConsumerMember? predecessor, out ConsumerGroupMemberMetadataValue? said)
    {
        ConsumerGroupHeartbeatRequest request = call.Request;
        predecessor = null;
        said = null;
        ConsumerMember? member;
        ApiError error;
        if (request.MemberEpoch == Holding<Uuid>.JoinEpoch)
        {
            error = CheckJoin(request.MemberId, request.InstanceId, Config.MaxSize, out predecessor);
            TryGet(request.MemberId, out member);
        }
        else
        {
            error = Identify(request.MemberId, request.InstanceId, out member);
            error = error.IsError ? error : CheckEpoch(member!, request.MemberEpoch, report);
        }

        if (!error.IsError)
        {
            said = MemberMetadata.After((predecessor ?? member)?.Metadata, call);
            if (predecessor is not null)
            {
                // The place is taken by another member id, even if it says the same.
                said ??= predecessor.Metadata;
            }
        }

        return error;
    }

    /// <summary>Logs what a member says of itself; a static one that is back gets the partitions that were kept for it.</summary>
    private bool TryTakeOver(string memberId, ConsumerMember? predecessor, ConsumerGroupMemberMetadataValue said, Turn turn)
    {
        if (predecessor is null)
        {
            return turn.TryAppend(MemberRecord(memberId, said));
        }

        Holding<Uuid> kept = predecessor.Holding;
        PartitionSet<Uuid> target = TargetOf(predecessor.MemberId);
        Delete(predecessor, turn);
        if (!turn.TryAppend(MemberRecord(memberId, said)))
        {
            RaiseEpoch(turn);
            return false;
        }

        TryGet(memberId, out ConsumerMember? successor);
        turn.Append(TargetRecord(memberId, target));
        turn.Append(HoldingRecord(successor!, new Holding<Uuid>(
            Holding<Uuid>.JoinEpoch, Holding<Uuid>.JoinEpoch, MemberState.Waiting, kept.Assigned, PartitionSet<Uuid>.Empty)));
        return true;
    }

    private Subscription SubscriptionOf(string memberId) => TryGet(memberId, out ConsumerMember? member) ? member.Subscription : Subscription.None;

    private ConsumerGroupHeartbeatResponse Answer(ConsumerGroupHeartbeatRequest request, ConsumerMember member, Holding<Uuid> had, Turn turn)
    {
        // A client that joins, or that says everything again because an answer was lost, is told everything again.
        bool wantsAll = request.MemberEpoch == Holding<Uuid>.JoinEpoch || (request.RebalanceTimeoutMs >= 0
            && (request.SubscribedTopicNames is not null || request.SubscribedTopicRegex is not null) && request.TopicPartitions is not null);
        return new ConsumerGroupHeartbeatResponse
        {
            MemberId = member.MemberId,
            MemberEpoch = member.Holding.Epoch,
            HeartbeatIntervalMs = HeartbeatIntervalMs(member, _isSearching ? Math.Min(Config.HeartbeatIntervalMs, BusyHeartbeatIntervalMs) : Config.HeartbeatIntervalMs, turn),
            Assignment = wantsAll || !member.Holding.Assigned.Equals(had.Assigned) ? AssignmentOf(member) : null,
        };
    }

    private static ConsumerGroupHeartbeatResponse.AssignmentData AssignmentOf(ConsumerMember member)
    {
        var assignment = new ConsumerGroupHeartbeatResponse.AssignmentData();
        foreach (PartitionSet<Uuid>.Entry topic in member.Holding.Assigned)
        {
            assignment.TopicPartitions.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Partitions] });
        }

        return assignment;
    }

    private ConsumerGroupHeartbeatResponse Leave(ConsumerGroupHeartbeatRequest request, Turn turn)
    {
        ApiError error = Identify(request.MemberId, request.InstanceId, out ConsumerMember? member);
        if (error.IsError)
        {
            return Refuse(error);
        }

        if (request.MemberEpoch == Holding<Uuid>.AwayEpoch)
        {
            LeaveForNow(member!, turn);
        }
        else
        {
            Remove([member!], turn);
        }

        return new ConsumerGroupHeartbeatResponse { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch };
    }
}
