using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>What members say of themselves. A heartbeat names only what has changed.</summary>
internal static class MemberMetadata
{
    /// <summary>What a member says after a heartbeat; null when that is nothing new.</summary>
    /// <param name="known">What it said before; null when it is new.</param>
    /// <param name="call">The heartbeat.</param>
    public static ConsumerGroupMemberMetadataValue? After(ConsumerGroupMemberMetadataValue? known, in GroupCall<ConsumerGroupHeartbeatRequest> call)
    {
        ConsumerGroupHeartbeatRequest request = call.Request;
        if (known is not null && SaysNothing(request))
        {
            return null;
        }

        // A join states everything, so a restarted static member inherits no pattern, rack or assignor from its predecessor.
        ConsumerGroupMemberMetadataValue? kept = request.MemberEpoch == 0 ? null : known;
        var said = new ConsumerGroupMemberMetadataValue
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
        };
        return known is null || !IsSame(known, said) ? said : null;
    }

    private static bool SaysNothing(ConsumerGroupHeartbeatRequest request) =>
        request is { SubscribedTopicNames: null, SubscribedTopicRegex: null, ServerAssignor: null, RackId: null, RebalanceTimeoutMs: < 0 };

    private static bool IsSame(ConsumerGroupMemberMetadataValue one, ConsumerGroupMemberMetadataValue other) =>
        one.ClassicMemberMetadata is null
        && one.InstanceId == other.InstanceId
        && one.RackId == other.RackId
        && one.ClientId == other.ClientId
        && one.ClientHost == other.ClientHost
        && one.SubscribedTopicRegex == other.SubscribedTopicRegex
        && one.RebalanceTimeoutMs == other.RebalanceTimeoutMs
        && one.ServerAssignor == other.ServerAssignor
        && one.SubscribedTopicNames.SequenceEqual(other.SubscribedTopicNames);
}
