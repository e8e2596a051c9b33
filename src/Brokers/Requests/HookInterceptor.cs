using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>
/// Gives a hook every client request that the next interceptor leaves alone, except ApiVersions. The hook must not block.
/// </summary>
internal sealed class HookInterceptor(Action<HookedRequest> hook, int broker, IRequestInterceptor next) : IRequestInterceptor
{
    /// <inheritdoc/>
    public InterceptedRequest? Intercept(ConnectionInfo connection, in RequestHeader header, ApiHandler handler, ReadOnlyMemory<byte> body)
    {
        if (next.Intercept(connection, header, handler, body) is { } taken)
        {
            return taken;
        }

        // Before ApiVersions, another broker looks like a client.
        if (header.Key == ApiKey.ApiVersions || connection.SoftwareName == PeerOptions.SoftwareName || connection.IsFromConsole)
        {
            return null;
        }

        return new Hooked(hook, broker, handler, (IRequest)handler.Decode(body, header.Version));
    }

    private sealed class Hooked(Action<HookedRequest> hook, int broker, ApiHandler handler, IRequest body) : InterceptedRequest
    {
        public override ApiHandler Handler => handler;

        internal override bool WaitsForOthers => true;

        public override void Start(RequestContext context, Action carryOut) => hook(new HookedRequest(handler, body, context, broker));

        internal override void Encode(PendingRequest request, ResponseWriter output) => handler.Encode(request, output);
    }
}
