using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>The group goes over to the protocol in which the broker assigns, because a member of that protocol joins it.</summary>
internal sealed partial class ClassicGroup
{
    /// <summary>The members as a consumer group takes them over, or why it cannot be.</summary>
    public ApiError TryLeaveTo(ConsumerGroupConfig config, out IReadOnlyList<AdoptedMember> members)
    {
        members = [];
        string? obstacle = !config.MigrationPolicy.HasFlag(GroupMigrationPolicy.Upgrade) ? "online upgrade is disabled"
            : _protocolType != ConsumerSubscription.ProtocolType ? "the group does not use the consumer embedded protocol"
            : _members.Count >= config.MaxSize ? "the group size exceeds the consumer group maximum size"
            : null;
        var adopted = new List<AdoptedMember>(_members.Count);
        foreach (ClassicMember member in _members.Values)
        {
            obstacle ??= Adopt(member, adopted);
        }

        members = adopted;
        return obstacle is null
            ? ApiError.None
            : new ApiError(ErrorCode.GroupIdNotFound, $"Cannot upgrade classic group {GroupId} to consumer group because {obstacle}.");
    }

    /// <summary>Answers everybody who waits for a rebalance that will not end: they join again.</summary>
    public void AbandonWaiting(Turn turn)
    {
        foreach (ClassicMember member in _members.Values)
        {
            AnswerJoin(member, JoinError(member.MemberId, ErrorCode.RebalanceInProgress), turn);
            AnswerSync(member, SyncError(ErrorCode.RebalanceInProgress), turn);
            turn.Cancel(member.Session);
        }

        foreach (SessionTimer pending in _pendingMembers.Values)
        {
            turn.Cancel(pending);
        }

        turn.Cancel(_joinTimer);
        turn.Cancel(_syncTimer);
    }

    private static string? Adopt(ClassicMember member, List<AdoptedMember> adopted)
    {
        var protocols = new List<ConsumerGroupMemberMetadataValue.ClassicProtocol>();
        foreach (string name in member.Protocols.Names)
        {
            protocols.Add(new() { Name = name, Metadata = member.Protocols.Metadata(name) });
        }

        if (!ConsumerProtocol.TryReadSubscription(protocols[0].Metadata, out ClassicSubscription subscription))
        {
            return "the embedded consumer protocol is malformed";
        }

        if (!ConsumerProtocol.TryReadAssignment(member.Assignment, out List<(string Topic, List<int> Partitions)> assigned))
        {
            return "an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before re-attempting the upgrade";
        }

        adopted.Add(new AdoptedMember(
            member.MemberId,
            new ConsumerGroupMemberMetadataValue
            {
                InstanceId = member.GroupInstanceId,
                RackId = subscription.RackId,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                SubscribedTopicNames = subscription.Topics,
                SubscribedTopicRegex = "",
                RebalanceTimeoutMs = member.RebalanceTimeoutMs,
                ServerAssignor = null,
                ClassicMemberMetadata = new() { SessionTimeoutMs = member.SessionTimeoutMs, SupportedProtocols = protocols },
            },
            assigned));
        return null;
    }
}
