using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>A handler that wraps another.</summary>
internal interface IFrontHandler
{
    /// <summary>The wrapped handler, which determines whether other requests may run concurrently.</summary>
    ApiHandler Inner { get; }
}

/// <summary>Wraps a handler and has its properties. It must pass a request on within the same call, to preserve the order of requests.</summary>
internal abstract class FrontHandler<TRequest, TResponse>(ApiHandler<TRequest, TResponse> inner)
    : ApiHandler<TRequest, TResponse>(inner.MinVersion, inner.MaxVersion), IFrontHandler
    where TRequest : class, IWireMessage<TRequest>, IRequest
    where TResponse : class, IWireMessage<TResponse>, IResponse
{
    ApiHandler IFrontHandler.Inner => inner;

    internal override (short Min, short Max)? Advertised => inner.Advertised;

    internal override bool WaitsForOthers => inner.WaitsForOthers;

    protected ApiHandler<TRequest, TResponse> Inner => inner;

    internal override object? AnswerUnknownVersion() => inner.AnswerUnknownVersion();

    internal override void OnRefused(object request, ErrorCode error) => inner.OnRefused(request, error);

    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => inner.MayRunConcurrentlyWith((earlier as IFrontHandler)?.Inner ?? earlier);
}
