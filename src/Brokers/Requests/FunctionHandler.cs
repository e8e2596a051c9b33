using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>A handler that is a single function.</summary>
/// <param name="versions">The versions that the function implements.</param>
/// <param name="handle">The function.</param>
/// <param name="waitsForOthers">Whether the response may wait for other clients, as in a rebalance.</param>
internal sealed class FunctionHandler<TRequest, TResponse>(
    ServedVersions<TRequest, TResponse> versions, Func<TRequest, RequestContext, ValueTask<TResponse>> handle, bool waitsForOthers)
    : ApiHandler<TRequest, TResponse>(versions)
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse
{
    /// <summary>Whether a connection's requests of this API may overlap, because they are for different clients.</summary>
    public bool IsUnordered { get; init; }

    internal override bool WaitsForOthers => waitsForOthers;

    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => IsUnordered && earlier == this;

    public override ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) => handle(request, context)!;
}

/// <summary>Registers an API in one expression.</summary>
internal static class FunctionHandler
{
    /// <summary>The handler that serves the versions by calling a function.</summary>
    public static ApiHandler<TRequest, TResponse> Serve<TRequest, TResponse>(
        this ServedVersions<TRequest, TResponse> versions,
        Func<TRequest, RequestContext, ValueTask<TResponse>> handle,
        bool waitsForOthers = false,
        bool isUnordered = false)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse =>
        new FunctionHandler<TRequest, TResponse>(versions, handle, waitsForOthers) { IsUnordered = isUnordered };
}
