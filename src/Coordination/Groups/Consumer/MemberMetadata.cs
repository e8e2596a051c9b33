using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>The metadata of members. A heartbeat contains only the fields that have changed.</summary>
internal static class MemberMetadata
{
    /// <summary>A member's metadata after a heartbeat; null if it is unchanged.</summary>
    /// <param name="known">Its metadata before; null for a new member.</param>
    /// <param name="call">The heartbeat.</param>
    public static ConsumerGroupMemberMetadataValue? After(ConsumerGroupMemberMetadataValue? known, in GroupCall<ConsumerGroupHeartbeatRequest> call)
    {
        ConsumerGroupHeartbeatRequest request = call.Request;
        if (known is not null && HasNoMetadata(request))
        {
            return null;
        }

        // A join states everything, so a restarted static member inherits no pattern, rack or assignor from its predecessor.
        ConsumerGroupMemberMetadataValue? kept = request.MemberEpoch == 0 ? null : known;
        return MessageBytes.IfChanged(known, new()
        {
            InstanceId = request.InstanceId ?? known?.InstanceId,
            RackId = request.RackId ?? kept?.RackId,
            ClientId = call.Context.ClientId,
            ClientHost = call.Context.ClientHost,
            SubscribedTopicNames = request.SubscribedTopicNames ?? kept?.SubscribedTopicNames ?? [],
            SubscribedTopicRegex = request.SubscribedTopicRegex ?? kept?.SubscribedTopicRegex ?? "",
            RebalanceTimeoutMs = request.RebalanceTimeoutMs < 0 ? known?.RebalanceTimeoutMs ?? -1 : request.RebalanceTimeoutMs,
            ServerAssignor = request.ServerAssignor ?? kept?.ServerAssignor,
            ClassicMemberMetadata = null,
        });
    }

    private static bool HasNoMetadata(ConsumerGroupHeartbeatRequest request) =>
        request is { SubscribedTopicNames: null, SubscribedTopicRegex: null, ServerAssignor: null, RackId: null, RebalanceTimeoutMs: < 0 };
}
