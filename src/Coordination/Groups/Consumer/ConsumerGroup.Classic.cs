using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>
/// Members that speak the classic protocol. The broker is their leader: each JoinGroup is answered alone and at once, with the member's epoch as its
/// generation, and SyncGroup brings what the broker assigned. They learn of changes by REBALANCE_IN_PROGRESS in their heartbeats.
/// </summary>
internal sealed partial class ConsumerGroup
{
    /// <inheritdoc/>
    public void Join(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn)
    {
        JoinGroupRequest request = call.Request;
        ErrorCode error = CheckClassicJoin(request, out ConsumerMember? predecessor);
        if (error != ErrorCode.None)
        {
            turn.Answer(reply, ClassicGroup.JoinError("", error));
            return;
        }

        bool isNew = request.MemberId.Length == 0;
        string memberId = isNew ? $"{request.GroupInstanceId ?? call.Context.ClientId}-{turn.NewId()}" : request.MemberId;
        if (isNew && request.GroupInstanceId is null && call.Context.ApiVersion >= ClassicGroup.MemberIdRequiredVersion)
        {
            Turn.AnswerAtOnce(reply, ClassicGroup.JoinError(memberId, ErrorCode.MemberIdRequired));
            return;
        }

        if (!ConsumerProtocol.TryReadSubscription(request.Protocols[0].Metadata, out ClassicSubscription subscription))
        {
            turn.Answer(reply, ClassicGroup.JoinError("", ErrorCode.InconsistentGroupProtocol));
            return;
        }

        Subscription before = SubscriptionOf(predecessor?.MemberId ?? memberId);
        if (!TryTakeOver(memberId, predecessor, Said(call, subscription), turn))
        {
            turn.Answer(reply, ClassicGroup.JoinError(memberId, ErrorCode.UnknownServerError));
            return;
        }

        TryGet(memberId, out ConsumerMember? member);
        bool hasChanged = !before.IsSameAs(member!.Subscription);
        Advance(member, hasChanged, new OwnedReport<Uuid>(SetOf(subscription.Owned, Image.Topics), IsFinal: true), turn);
        Touch(member, turn);
        turn.Set(member.Rebalance, member.RebalanceTimeoutMs);
        var response = new JoinGroupResponse
        {
            MemberId = memberId,
            GenerationId = member.Holding.Epoch,
            ProtocolType = ConsumerSubscription.ProtocolType,
            ProtocolName = ProtocolOf(member),
            Leader = "",
        };

        // The member may have replaced the last one of the consumer protocol. Unless the assignment is complete, the classic group then rebalances.
        bool keepsAssignment = !hasChanged && Epoch == TargetEpoch
            && Members.All(other => other.IsClassic && other.Holding.IsSettledIn(Epoch) && ProtocolOf(other) == response.ProtocolName);
        bool mustRejoin = TryBecomeClassic([], keepsAssignment, turn) && !keepsAssignment;
        turn.Answer(reply, mustRejoin ? ClassicGroup.JoinError(memberId, ErrorCode.RebalanceInProgress) : response);
    }

    /// <inheritdoc/>
    public void Sync(SyncGroupRequest request, Reply<SyncGroupResponse> reply, Turn turn)
    {
        ErrorCode error = CheckClassicMember(request.MemberId, request.GroupInstanceId, request.GenerationId, out ConsumerMember? member);
        if (error == ErrorCode.None && ((request.ProtocolType ?? ConsumerSubscription.ProtocolType) != ConsumerSubscription.ProtocolType
            || (request.ProtocolName ?? ProtocolOf(member!)) != ProtocolOf(member!)))
        {
            error = ErrorCode.InconsistentGroupProtocol;
        }

        if (error == ErrorCode.None && member!.Holding.Epoch < TargetEpoch && member.Holding.State != MemberState.Revoking)
        {
            error = ErrorCode.RebalanceInProgress;
        }

        if (error != ErrorCode.None)
        {
            turn.Answer(reply, ClassicGroup.SyncError(error));
            return;
        }

        turn.Cancel(member!.Rebalance);
        Touch(member, turn);
        turn.Answer(reply, new SyncGroupResponse
        {
            ProtocolType = ConsumerSubscription.ProtocolType,
            ProtocolName = ProtocolOf(member),
            Assignment = ConsumerProtocol.WriteAssignment(VersionOf(member), Named(member.Holding.Assigned)),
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
        Follow(hasChanged: false, turn);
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
        var response = new LeaveGroupResponse();
        var leaving = new List<ConsumerMember>();
        foreach (LeaveGroupRequest.MemberIdentity identity in request.Members)
        {
            // An administrator removes a static member by its instance id alone.
            ConsumerMember? member = null;
            bool isByInstance = identity.MemberId.Length == 0 && identity.GroupInstanceId is { } instance && TryGetStatic(instance, out member);
            ErrorCode error = isByInstance ? ErrorCode.None : Identify(identity.MemberId, identity.GroupInstanceId, out member).Code;
            if (error == ErrorCode.None && !leaving.Contains(member!))
            {
                leaving.Add(member!);
            }

            response.Members.Add(new LeaveGroupResponse.MemberResponse
            {
                MemberId = identity.MemberId,
                GroupInstanceId = identity.GroupInstanceId,
                ErrorCode = error,
            });
        }

        if (leaving.Count > 0)
        {
            Remove(leaving, turn);
        }

        return response;
    }

    /// <inheritdoc/>
    protected override bool MayBeReplaced(ConsumerMember member) => member.IsClassic || base.MayBeReplaced(member);

    private static string ProtocolOf(ConsumerMember member) => member.Metadata.ClassicMemberMetadata!.SupportedProtocols[0].Name;

    private static short VersionOf(ConsumerMember member) =>
        ConsumerProtocol.TryReadSubscription(member.Metadata.ClassicMemberMetadata!.SupportedProtocols[0].Metadata, out ClassicSubscription subscription)
            ? subscription.Version
            : (short)0;

    private static ConsumerGroupMemberMetadataValue Said(in GroupCall<JoinGroupRequest> call, in ClassicSubscription subscription) => new()
    {
        InstanceId = call.Request.GroupInstanceId,
        RackId = subscription.RackId,
        ClientId = call.Context.ClientId,
        ClientHost = call.Context.ClientHost,
        SubscribedTopicNames = subscription.Topics,
        SubscribedTopicRegex = "",
        RebalanceTimeoutMs = call.Request.RebalanceTimeoutMs,
        ServerAssignor = null,
        ClassicMemberMetadata = new()
        {
            SessionTimeoutMs = call.Request.SessionTimeoutMs,

            // Copied: the request's memory is not kept.
            SupportedProtocols = call.Request.Protocols.ConvertAll(protocol =>
                new ConsumerGroupMemberMetadataValue.ClassicProtocol { Name = protocol.Name, Metadata = protocol.Metadata.ToArray() }),
        },
    };

    private static PartitionSet<Uuid> SetOf(List<(string Topic, List<int> Partitions)> named, TopicsImage topics) => PartitionSet<Uuid>.From(
        named.Where(entry => topics.TryGet(entry.Topic, out _)).Select(entry => (topics.ByName.GetValueOrDefault(entry.Topic)!.Id, (IEnumerable<int>)entry.Partitions)));

    private List<(string Topic, System.Collections.Immutable.ImmutableArray<int> Partitions)> Named(PartitionSet<Uuid> partitions)
    {
        var named = new List<(string, System.Collections.Immutable.ImmutableArray<int>)>(partitions.Count);
        foreach (PartitionSet<Uuid>.Entry entry in partitions)
        {
            if (Image.Topics.TryGet(entry.Key, out TopicImage? topic))
            {
                named.Add((topic.Name, entry.Partitions));
            }
        }

        return named;
    }

    private ErrorCode CheckClassicJoin(JoinGroupRequest request, out ConsumerMember? predecessor)
    {
        predecessor = null;
        if (Config.MigrationPolicy == GroupMigrationPolicy.Disabled || !SupportsProtocols(request))
        {
            return ErrorCode.InconsistentGroupProtocol;
        }

        if (request.GroupInstanceId is { } instance && request.MemberId.Length > 0)
        {
            return Identify(request.MemberId, instance, out _).Code;
        }

        return CheckJoin(request.MemberId, request.GroupInstanceId, Config.MaxSize, out predecessor).Code switch
        {
            // A classic client that comes with an instance id takes its place, whoever has it.
            ErrorCode.UnreleasedInstanceId => ErrorCode.None,
            var error => error,
        };
    }

    private bool SupportsProtocols(JoinGroupRequest request)
    {
        ConsumerMember[] classic = [.. Members.Where(member => member.IsClassic && member.MemberId != request.MemberId)];
        return request.ProtocolType == ConsumerSubscription.ProtocolType && request.Protocols.Count > 0 && (classic.Length == 0
            || request.Protocols.Exists(offered => Array.TrueForAll(classic, member =>
                member.Metadata.ClassicMemberMetadata!.SupportedProtocols.Exists(known => known.Name == offered.Name))));
    }

    private ErrorCode CheckClassicMember(string memberId, string? instanceId, int generation, out ConsumerMember? member)
    {
        ApiError error = Identify(memberId, instanceId, out member);
        return error.IsError ? error.Code
            : !member!.IsClassic ? ErrorCode.UnknownMemberId
            : member.Holding.Epoch != generation ? ErrorCode.IllegalGeneration
            : ErrorCode.None;
    }

    /// <summary>Whether joining again brings the member on: it has to catch up, to give something up, or can get all that it waits for.</summary>
    private bool HasToRejoin(ConsumerMember member) => member.Holding.Epoch < TargetEpoch || member.Holding.State switch
    {
        MemberState.Revoking => true,
        MemberState.Waiting => TargetOf(member.MemberId).Except(member.Holding.Assigned) is var missing
            && missing.Where((topicId, partition) => IsFree(member, topicId, partition)).PartitionCount == missing.PartitionCount,
        _ => false,
    };
}
