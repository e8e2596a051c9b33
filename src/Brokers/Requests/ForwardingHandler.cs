using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>
/// Serves a controller API on any broker. It calls the local handler if this node is the active controller, and forwards the
/// request otherwise. Without an active controller the response is NOT_CONTROLLER, and the client retries.
/// </summary>
internal sealed class ForwardingHandler<TRequest, TResponse>(ApiHandler<TRequest, TResponse> local, Forwarder forwarder)
    : ApiHandler<TRequest, TResponse>(local.MinVersion, local.MaxVersion)
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse
{
    /// <summary>Advertises only the versions that the active controller serves, and the removed ones that are forwarded as one of those.</summary>
    internal override (short Min, short Max)? Advertised => forwarder.ServedByController(Key, FirstCurrentVersion, MaxVersion) switch
    {
        (short min, short max) when min == FirstCurrentVersion => (MinVersion, max),
        var served => served,
    };

    /// <inheritdoc/>
    public override ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) => forwarder.CarryOutAsync(request, context, local);
}
