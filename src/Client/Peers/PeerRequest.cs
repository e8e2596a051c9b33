using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>A request to another node, with its timeout.</summary>
/// <typeparam name="TResponse">The response type.</typeparam>
/// <param name="Key">The API.</param>
/// <param name="MinVersion">The lowest version that can express the request.</param>
/// <param name="MaxVersion">The highest version that the caller can build.</param>
/// <param name="Build">Builds the request in the negotiated version. Called each time it is sent.</param>
/// <param name="Timeout">
/// The time limit for connecting, sending and receiving together. When it passes, the node counts as down and the connection is closed.
/// </param>
public sealed record PeerRequest<TResponse>(
    ApiKey Key, short MinVersion, short MaxVersion, Func<short, IRequest<TResponse>> Build, TimeSpan Timeout)
    where TResponse : class, IWireMessage<TResponse>
{
    /// <summary>
    /// The longest time without received bytes while the response is awaited. Null if only <see cref="Timeout"/> applies.
    /// </summary>
    public TimeSpan? MaxSilence { get; init; }

    /// <summary>
    /// Whether the caller continues on the thread that has received the response, whose cache still holds it. The connection receives nothing
    /// until the caller awaits again, so it should have no other user.
    /// </summary>
    public bool ContinuesInline { get; init; }
}

/// <summary>Creates requests to other nodes.</summary>
public static class PeerRequest
{
    /// <summary>A request that is the same in every version.</summary>
    public static PeerRequest<TResponse> Of<TResponse>(IRequest<TResponse> request, TimeSpan timeout)
        where TResponse : class, IWireMessage<TResponse>
    {
        ApiInfo api = ApiCatalog.Get(request.RequestKey);
        return new PeerRequest<TResponse>(api.Key, api.FirstCurrentVersion, api.LatestStableVersion, _ => request, timeout);
    }

    /// <summary>A request that is built for the negotiated version, from a minimum version on.</summary>
    public static PeerRequest<TResponse> From<TResponse>(
        ApiKey key, short minVersion, TimeSpan timeout, Func<short, IRequest<TResponse>> build)
        where TResponse : class, IWireMessage<TResponse> =>
        new(key, minVersion, ApiCatalog.Get(key).LatestStableVersion, build, timeout);
}
