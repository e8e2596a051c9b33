using Compat.Brokers.Requests;
using Compat.Brokers.Telemetry;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>PushTelemetry: accepts a client's metrics for /metrics (KIP-714).</summary>
internal sealed class PushTelemetryHandler(ClientTelemetry telemetry)
    : ApiHandler<PushTelemetryRequest, PushTelemetryResponse>(PushTelemetryRequest.UpToV0)
{
    internal override (short Min, short Max)? Advertised => telemetry.IsWanted ? base.Advertised : null;

    public override ValueTask<PushTelemetryResponse?> HandleAsync(PushTelemetryRequest request, RequestContext context) =>
        ValueTask.FromResult<PushTelemetryResponse?>(new() { ErrorCode = telemetry.Push(request, context) });
}
