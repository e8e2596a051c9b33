using Compat.Brokers.Requests;
using Compat.Wire;

namespace Compat.Brokers.Access;

/// <summary>Passes the allowed part of a request to its handler, and adds errors for the rest.</summary>
internal delegate ValueTask<TResponse?> AccessCheck<TRequest, TResponse>(TRequest request, Rights rights, ApiHandler<TRequest, TResponse> handler)
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse;

/// <summary>Authorizes each request before its handler sees it.</summary>
internal sealed class GuardedHandler<TRequest, TResponse>(ApiHandler<TRequest, TResponse> inner, AccessControl control, AccessCheck<TRequest, TResponse> check)
    : FrontHandler<TRequest, TResponse>(inner)
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse
{
    public override ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) => check(request, new Rights(control, context), Inner);
}
