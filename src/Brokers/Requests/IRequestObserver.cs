namespace Compat.Brokers.Requests;

/// <summary>Observes every completed request.</summary>
internal interface IRequestObserver
{
    /// <summary>Whether it reads the request's bytes, which the broker must then keep until the response.</summary>
    bool ReadsFrame => false;

    /// <summary>Called after a response is encoded, or for a request that needs none. It runs on the response path, so it must be fast.</summary>
    void OnAnswered(RequestContext request);
}
