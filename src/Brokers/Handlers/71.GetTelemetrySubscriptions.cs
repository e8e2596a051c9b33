using Compat.Brokers.Requests;
using Compat.Brokers.Telemetry;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// GetTelemetrySubscriptions: tells a client which metrics to push, and how often (KIP-714). The API is advertised while there is
/// a subscription and an endpoint that exports the metrics.
/// </summary>
internal sealed class GetTelemetrySubscriptionsHandler(ClientTelemetry telemetry)
    : ApiHandler<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>(GetTelemetrySubscriptionsRequest.UpToV0)
{
    internal override (short Min, short Max)? Advertised => telemetry.IsWanted ? base.Advertised : null;

    public override ValueTask<GetTelemetrySubscriptionsResponse?> HandleAsync(GetTelemetrySubscriptionsRequest request, RequestContext context) =>
        new(telemetry.Subscribe(request, context));
}
