using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>
/// Carries out an API of the active controller on every broker: by the controller's own handler if that is this node's, else
/// by the active controller. If there is none the handler answers NOT_CONTROLLER, and the client tries again.
/// </summary>
internal sealed class ForwardingHandler<TRequest, TResponse>(ApiHandler<TRequest, TResponse> local, Forwarder forwarder)
    : ApiHandler<TRequest, TResponse>(local.MinVersion, local.MaxVersion)
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse
{
    /// <summary>What the active controller does not know is not for clients either: nobody could answer them.</summary>
    internal override (short Min, short Max)? Advertised => forwarder.ServedByController(Key, AdvertisedMinVersion, MaxVersion);

    /// <inheritdoc/>
    public override ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) => forwarder.CarryOutAsync(request, context, local);
}
