using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>Gives a hook every client request except ApiVersions. The hook must not block.</summary>
internal sealed class HookInterceptor(Action<HookedRequest> hook, int broker) : IRequestInterceptor
{
    /// <inheritdoc/>
    public InterceptedRequest? Intercept(ArrivingRequest arrival) =>
        arrival.Header.Key != ApiKey.ApiVersions && arrival.IsFromClient ? new Hooked(hook, broker, arrival, arrival.Copy()) : null;

    private sealed class Hooked(Action<HookedRequest> hook, int broker, ArrivingRequest arrival, IRequest body) : InterceptedRequest
    {
        public override ApiHandler Handler => arrival.Handler;

        internal override bool WaitsForOthers => true;

        public override void Start(RequestContext context, Action carryOut) => hook(new HookedRequest(arrival, body, context, broker));

        internal override void Encode(PendingRequest request, ResponseWriter output) => Handler.Encode(request, output);
    }
}
