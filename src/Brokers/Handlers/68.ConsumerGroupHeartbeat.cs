using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ConsumerGroupHeartbeat: makes the client a member of a group whose partitions the broker assigns, and keeps it there (KIP-848). v1 has
/// patterns and makes the client choose its member id. Advertised even when the cluster has the protocol off: then the answer is UNSUPPORTED_VERSION, with
/// which the Java client and librdkafka end at once, and franz-go goes on with the classic protocol. Without the API, librdkafka looks for another
/// coordinator without end.
/// </summary>
internal sealed class ConsumerGroupHeartbeatHandler(GroupCoordinator groups, GroupProtocolSwitch protocol, UnsupportedFeatures unsupported)
    : ApiHandler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(ConsumerGroupHeartbeatRequest.UpToV1)
{
    public override ValueTask<ConsumerGroupHeartbeatResponse?> HandleAsync(ConsumerGroupHeartbeatRequest request, RequestContext context)
    {
        if (protocol.Obstacle is not { } obstacle)
        {
            return groups.ConsumerHeartbeatAsync(request, context.ForGroups())!;
        }

        unsupported.Report(UnsupportedFeatures.ConsumerGroups, context);
        return new(request.ErrorResponse(
            context.ApiVersion, ErrorCode.UnsupportedVersion, $"This broker supports only the classic group protocol (group.protocol=classic): {obstacle}."));
    }
}
