using Compat.Coordination.Groups.Classic;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>A member of a classic group, converted for a consumer group.</summary>
/// <param name="MemberId">Its id.</param>
/// <param name="Metadata">Its metadata.</param>
/// <param name="Assignment">The assignment from its leader.</param>
internal sealed record AdoptedMember(string MemberId, ConsumerGroupMemberMetadataValue Metadata, ConsumerProtocolAssignment Assignment);

/// <summary>Translates members between the classic protocol and the consumer protocol. Pure.</summary>
internal static class GroupConversion
{
    /// <summary>Translates the members of a classic group, or returns the reason why the group cannot be upgraded.</summary>
    public static ApiError TryUpgrade(ClassicGroup group, ConsumerGroupConfig config, List<AdoptedMember> members)
    {
        string? obstacle = !config.MigrationPolicy.HasFlag(GroupMigrationPolicy.Upgrade) ? "online upgrade is disabled"
            : group.ProtocolTypeName != ConsumerProtocol.Type ? "the group does not use the consumer embedded protocol"
            : group.MemberCount >= config.MaxSize ? "the group size exceeds the consumer group maximum size"
            : null;
        foreach (ClassicMember member in group.Members.All)
        {
            obstacle ??= TryUpgrade(member, members);
        }

        return obstacle is null
            ? ApiError.None
            : new ApiError(ErrorCode.GroupIdNotFound, $"Cannot upgrade classic group {group.GroupId} to consumer group because {obstacle}.");
    }

    /// <summary>The metadata of a member that joins by the classic protocol.</summary>
    public static ConsumerGroupMemberMetadataValue MetadataOf(JoinGroupRequest request, string clientId, string clientHost, ConsumerProtocolSubscription subscription) => new()
    {
        InstanceId = request.GroupInstanceId,
        RackId = subscription.RackId is "" ? null : subscription.RackId,
        ClientId = clientId,
        ClientHost = clientHost,
        SubscribedTopicNames = subscription.Topics,
        SubscribedTopicRegex = "",
        RebalanceTimeoutMs = request.RebalanceTimeoutMs,
        ServerAssignor = null,
        ClassicMemberMetadata = new()
        {
            SessionTimeoutMs = request.SessionTimeoutMs,

            // Copied, because the request's memory is reused.
            SupportedProtocols = request.Protocols.ConvertAll(protocol =>
                new ConsumerGroupMemberMetadataValue.ClassicProtocol { Name = protocol.Name, Metadata = protocol.Metadata.ToArray() }),
        },
    };

    /// <summary>The generation of the classic group that replaces a consumer group.</summary>
    public static GroupMetadataValue Downgrade(ConsumerMember[] members, int epoch, bool keepsAssignment, Func<ConsumerMember, byte[]> assignmentOf, long nowMs)
    {
        string protocol = members[0].Protocols.First(offered => Array.TrueForAll(members, member => member.Supports(offered.Name))).Name;
        return new GroupMetadataValue
        {
            ProtocolType = ConsumerProtocol.Type,
            Generation = epoch,
            Protocol = protocol,

            // A generation without a leader starts a rebalance, also when another coordinator loads the group.
            Leader = keepsAssignment ? members[0].MemberId : null,
            CurrentStateTimestamp = nowMs,
            Members = [.. members.Select(member => new GroupMetadataValue.MemberMetadata
            {
                MemberId = member.MemberId,
                GroupInstanceId = member.InstanceId,
                ClientId = member.Metadata.ClientId,
                ClientHost = member.Metadata.ClientHost,
                RebalanceTimeout = member.RebalanceTimeoutMs,
                SessionTimeout = member.Metadata.ClassicMemberMetadata!.SessionTimeoutMs,
                Subscription = member.Protocols.Find(known => known.Name == protocol)!.Metadata,
                Assignment = assignmentOf(member),
            })],
        };
    }

    private static string? TryUpgrade(ClassicMember member, List<AdoptedMember> members)
    {
        if (ConsumerProtocol.ReadSubscription(member.Protocols.All[0].Metadata) is not { } subscription)
        {
            return "the embedded consumer protocol is malformed";
        }

        if (ConsumerProtocol.ReadAssignment(member.Assignment) is not { } assignment)
        {
            return "an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before re-attempting the upgrade";
        }

        var join = new JoinGroupRequest
        {
            GroupInstanceId = member.GroupInstanceId,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            SessionTimeoutMs = member.SessionTimeoutMs,
            Protocols = member.Protocols.All,
        };
        members.Add(new AdoptedMember(member.MemberId, MetadataOf(join, member.ClientId, member.ClientHost, subscription), assignment));
        return null;
    }
}
