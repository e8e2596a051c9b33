using Compat.Brokers.Transport;

namespace Compat.Brokers.Requests;

/// <summary>Can take over requests before their handlers. Only a broker with fault injection has one.</summary>
internal interface IRequestInterceptor
{
    /// <summary>The replacement for the handler; null to handle the request normally.</summary>
    InterceptedRequest? Intercept(ArrivingRequest arrival);

    /// <summary>The observer of an ApiVersions request that is too new, and that no interceptor may take over; null for none.</summary>
    IRequestObserver? ObserveUnknownVersion(ArrivingRequest arrival) => null;
}

/// <summary>Stands between a request and its connection, so that it can act on the request after its handler has started.</summary>
internal interface IRequestWatch : IRequestOwner
{
    /// <summary>Notes that a read has begun to wait for records, and how to end that wait.</summary>
    void OnWaiting(RequestContext context, Action endWait);
}

/// <summary>A request that an interceptor has taken over.</summary>
internal abstract class InterceptedRequest : RequestKind
{
    /// <summary>Takes the request over, and completes it now or later.</summary>
    /// <param name="context">The request.</param>
    /// <param name="carryOut">Runs the normal handler.</param>
    public abstract void Start(RequestContext context, Action carryOut);

    /// <summary>The request's normal handler.</summary>
    public abstract ApiHandler Handler { get; }

    /// <summary>The response's version, if it differs from the request's.</summary>
    public virtual short? Version => null;
}
