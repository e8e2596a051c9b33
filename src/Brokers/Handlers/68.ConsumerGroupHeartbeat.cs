using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ConsumerGroupHeartbeat: joins a group with broker-side assignment and renews the membership (KIP-848). v1 adds regular
/// expressions and client-generated member ids. The API is advertised even if the protocol is disabled, and then returns
/// UNSUPPORTED_VERSION. The Java client and librdkafka stop at that error, and franz-go falls back to the classic protocol.
/// Without the API, librdkafka would look for another coordinator forever.
/// </summary>
internal sealed class ConsumerGroupHeartbeatHandler(GroupCoordinator groups, GroupProtocolSwitch protocol, UnsupportedFeatures unsupported)
    : ApiHandler<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(ConsumerGroupHeartbeatRequest.UpToV1)
{
    internal override bool WaitsForOthers => true;

    public override ValueTask<ConsumerGroupHeartbeatResponse?> HandleAsync(ConsumerGroupHeartbeatRequest request, RequestContext context)
    {
        if (protocol.DisabledReason is not { } obstacle)
        {
            return groups.ConsumerHeartbeatAsync(request, context.ForGroups())!;
        }

        unsupported.Report(UnsupportedFeatures.ConsumerGroups, context);
        return new(request.ErrorResponse(
            context.ApiVersion, ErrorCode.UnsupportedVersion, $"This broker supports only the classic group protocol (group.protocol=classic): {obstacle}."));
    }
}
