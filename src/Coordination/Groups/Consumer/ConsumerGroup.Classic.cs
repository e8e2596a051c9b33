using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>
/// Members that use the classic protocol. The broker acts as their leader. Each JoinGroup gets an immediate response with the member epoch as its generation, and
/// SyncGroup returns the broker's assignment. REBALANCE_IN_PROGRESS in a heartbeat signals a change.
/// </summary>
internal sealed partial class ConsumerGroup
{
    /// <inheritdoc/>
    public void Join(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn)
    {
        JoinGroupRequest request = call.Request;
        ErrorCode error = CheckClassicJoin(request, out ConsumerMember? known);
        if (error != ErrorCode.None)
        {
            turn.Answer(reply, ClassicErrors.Join("", error));
            return;
        }

        bool isNew = request.MemberId.Length == 0;
        string memberId = isNew ? $"{request.GroupInstanceId ?? call.Context.ClientId}-{turn.NewId()}" : request.MemberId;
        if (isNew && request.GroupInstanceId is null && call.Context.ApiVersion >= ClassicGroup.MemberIdRequiredVersion)
        {
            Turn.AnswerAtOnce(reply, ClassicErrors.Join(memberId, ErrorCode.MemberIdRequired));
            return;
        }

        if (ConsumerProtocol.ReadSubscription(request.Protocols[0].Metadata) is not { } subscription)
        {
            turn.Answer(reply, ClassicErrors.Join("", ErrorCode.InconsistentGroupProtocol));
            return;
        }

        Subscription before = known?.Subscription ?? Subscription.None;
        if (TryStore(memberId, known, GroupConversion.MetadataOf(request, call.Context.ClientId, call.Context.ClientHost, subscription), turn) is not { } member)
        {
            turn.Answer(reply, ClassicErrors.Join(memberId, ErrorCode.UnknownServerError));
            return;
        }

        bool hasChanged = before != member.Subscription;
        UpdateTargets(hasChanged, turn);
        Advance(member, hasChanged, new OwnedReport<Uuid>(SetOf(subscription.OwnedPartitions.Select(topic => (topic.Topic, topic.Partitions))), IsFinal: true), turn);
        Touch(member, turn);
        turn.Set(member.Rebalance, member.RebalanceTimeoutMs);
        var response = new JoinGroupResponse
        {
            MemberId = memberId,
            GenerationId = member.Holding.Epoch,
            ProtocolType = ConsumerProtocol.Type,
            ProtocolName = ProtocolOf(member),
            Leader = "",
        };

        // The member may have replaced the last one of the consumer protocol. Unless the assignment is complete, the classic group then rebalances.
        bool keepsAssignment = !hasChanged && Epoch == TargetEpoch
            && Members.All(other => other.IsClassic && other.Holding.IsSettledIn(Epoch) && ProtocolOf(other) == response.ProtocolName);
        bool mustRejoin = TryBecomeClassic([], keepsAssignment, turn) && !keepsAssignment;
        turn.Answer(reply, mustRejoin ? ClassicErrors.Join(memberId, ErrorCode.RebalanceInProgress) : response);
    }

    /// <inheritdoc/>
    public void Sync(SyncGroupRequest request, Reply<SyncGroupResponse> reply, Turn turn)
    {
        ErrorCode error = CheckClassicMember(request.MemberId, request.GroupInstanceId, request.GenerationId, out ConsumerMember? member) switch
        {
            not ErrorCode.None and var invalid => invalid,
            _ when request.ProtocolType is not (null or ConsumerProtocol.Type) => ErrorCode.InconsistentGroupProtocol,
            _ when request.ProtocolName is { } name && name != ProtocolOf(member!) => ErrorCode.InconsistentGroupProtocol,
            _ => member!.Holding.Epoch < TargetEpoch && member.Holding.State != MemberState.Revoking ? ErrorCode.RebalanceInProgress : ErrorCode.None,
        };
        if (error != ErrorCode.None)
        {
            turn.Refuse(reply, error);
            return;
        }

        turn.Cancel(member!.Rebalance);
        Touch(member, turn);
        turn.Answer(reply, new SyncGroupResponse
        {
            ProtocolType = ConsumerProtocol.Type,
            ProtocolName = ProtocolOf(member),
            Assignment = AssignmentOf(member),
        });
    }

    /// <inheritdoc/>
    public ErrorCode Heartbeat(HeartbeatRequest request, Turn turn)
    {
        ErrorCode error = CheckClassicMember(request.MemberId, request.GroupInstanceId, request.GenerationId, out ConsumerMember? member);
        if (error != ErrorCode.None)
        {
            return error;
        }

        Touch(member!, turn);
        UpdateTargets(hasChanged: false, turn);
        if (!HasToRejoin(member!))
        {
            return ErrorCode.None;
        }

        if (!member!.Rebalance.IsSet)
        {
            turn.Set(member.Rebalance, member.RebalanceTimeoutMs);
        }

        return ErrorCode.RebalanceInProgress;
    }

    /// <inheritdoc/>
    public LeaveGroupResponse Leave(LeaveGroupRequest request, Turn turn)
    {
        var leaving = new List<ConsumerMember>();
        LeaveGroupResponse response = ClassicErrors.Leave(request, identity =>
        {
            // An administrator removes a static member by its instance id alone.
            ConsumerMember? member = identity.MemberId.Length == 0 ? FindStatic(identity.GroupInstanceId) : null;
            ErrorCode error = member is not null ? ErrorCode.None : Identify(identity.MemberId, identity.GroupInstanceId, out member).Code;
            if (error == ErrorCode.None && !leaving.Contains(member!))
            {
                NoteDeparture(member!, DepartureCauses.OfLeave(identity.Reason), turn);
                leaving.Add(member!);
            }

            return error;
        });
        if (leaving.Count > 0)
        {
            Remove(leaving, turn);
        }

        return response;
    }

    /// <summary>Takes over the members of a classic group, whose records are deleted. They keep their partitions until they rejoin.</summary>
    public void Adopt(IReadOnlyList<AdoptedMember> members, Turn turn)
    {
        var taken = new HashSet<(Uuid, int)>();
        foreach ((string memberId, ConsumerGroupMemberMetadataValue metadata, ConsumerProtocolAssignment assignment) in members)
        {
            // A client's assignor may have given a partition to two members. The broker does not.
            PartitionSet<Uuid> owned = SetOf(assignment.AssignedPartitions.Select(topic => (topic.Topic, topic.Partitions)))
                .Where((topicId, partition) => taken.Add((topicId, partition)));
            turn.Append(MemberRecord(memberId, metadata));
            turn.Append(TargetRecord(memberId, owned));
            turn.Append(HoldingRecord(memberId, new Holding<Uuid>(Epoch, Epoch, MemberState.Stable, owned, PartitionSet<Uuid>.Empty)));
            Touch(Find(memberId)!, turn);
        }

        turn.Append(TargetEpochRecord(timestampMs: 0));
        ConsumerGroupLog.BecameConsumerGroup(Environment.Logger, GroupId, members.Count);
    }

    private static string ProtocolOf(ConsumerMember member) => member.Protocols[0].Name;

    /// <summary>Turns the group into a classic one if only classic members will remain. That group rebalances unless it keeps the assignment.</summary>
    private bool TryBecomeClassic(IReadOnlyCollection<ConsumerMember> leaving, bool keepsAssignment, Turn turn)
    {
        ConsumerMember[] staying = [.. Members.Except(leaving)];
        if (staying.Length == 0 || !Array.TrueForAll(staying, member => member.IsClassic)
            || !Config.MigrationPolicy.HasFlag(GroupMigrationPolicy.Downgrade) || staying.Length > classicLimits.MaxSize)
        {
            return false;
        }

        var record = new GroupMetadataRecord(new() { Group = GroupId }, GroupConversion.Downgrade(staying, Epoch, keepsAssignment, AssignmentOf, turn.NowMs));
        Delete(turn);

        // If the record is too large, the members are unknown and join again.
        if (turn.TryAppend(record))
        {
            ConsumerGroupLog.BecameClassicGroup(Environment.Logger, GroupId, staying.Length);
            resumeAsClassic(GroupId, turn);
        }

        return true;
    }

    private byte[] AssignmentOf(ConsumerMember member) => ConsumerProtocol.WriteAssignment(
        ConsumerProtocol.VersionOf(member.Protocols[0].Metadata),
        Named(member.Holding.Assigned, Image.Topics, (topic, partitions) => new ConsumerProtocolAssignment.TopicPartition { Topic = topic.Name, Partitions = partitions }));

    private PartitionSet<Uuid> SetOf(IEnumerable<(string Topic, List<int> Partitions)> named) =>
        PartitionSet<Uuid>.From(named, entry => Image.Topics.TryGet(entry.Topic, out TopicImage? topic) ? (topic.Id, entry.Partitions) : (Uuid.Zero, []));

    private ErrorCode CheckClassicJoin(JoinGroupRequest request, out ConsumerMember? known)
    {
        known = null;
        ConsumerMember[] others = [.. Members.Where(member => member.IsClassic && member.MemberId != request.MemberId)];
        if (Config.MigrationPolicy == GroupMigrationPolicy.Disabled || request.ProtocolType != ConsumerProtocol.Type
            || !request.Protocols.Exists(offered => Array.TrueForAll(others, member => member.Supports(offered.Name))))
        {
            return ErrorCode.InconsistentGroupProtocol;
        }

        ApiError error = request is { GroupInstanceId: not null, MemberId.Length: > 0 }
            ? Identify(request.MemberId, request.GroupInstanceId, out known)
            : CheckJoin(request.MemberId, request.GroupInstanceId, Config.MaxSize, out known);

        // A classic client with an instance id always replaces its current owner.
        return error.Code == ErrorCode.UnreleasedInstanceId ? ErrorCode.None : error.Code;
    }

    private ErrorCode CheckClassicMember(string memberId, string? instanceId, int generation, out ConsumerMember? member)
    {
        ApiError error = Identify(memberId, instanceId, out member);
        return error.IsError ? error.Code
            : !member!.IsClassic ? ErrorCode.UnknownMemberId
            : member.Holding.Epoch != generation ? ErrorCode.IllegalGeneration
            : ErrorCode.None;
    }

    /// <summary>Whether the member must rejoin: its epoch is old, it has partitions to revoke, or all its missing partitions are free.</summary>
    private bool HasToRejoin(ConsumerMember member) => member.Holding.Epoch < TargetEpoch || member.Holding.State switch
    {
        MemberState.Revoking => true,
        MemberState.Waiting => TargetOf(member.MemberId).Except(member.Holding.Assigned) is var missing
            && missing.Where((topicId, partition) => IsFree(member, topicId, partition)).PartitionCount == missing.PartitionCount,
        _ => false,
    };
}
