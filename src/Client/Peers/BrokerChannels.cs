using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>One connection to each broker, opened on demand. Requests that must not queue behind others use a separate instance.</summary>
/// <param name="peers">The other nodes.</param>
/// <param name="endpointOf">Returns a broker's endpoint, or null if it is unknown.</param>
public sealed class BrokerChannels(IPeers peers, Func<int, BrokerEndpoint?> endpointOf) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, PeerChannel> _channels = [];

    internal bool IsDisposed { get; private set; }

    /// <summary>Sends a request to a broker and waits for its response.</summary>
    public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(int brokerId, PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse> =>
        ChannelTo(brokerId)?.SendAsync(request, cancellation)
            ?? new(PeerResult<TResponse>.Failed(PeerFailure.Closed, "this broker stops"));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            IsDisposed = true;
        }
        foreach (PeerChannel channel in _channels.Values)
        {
            await channel.DisposeAsync().ConfigureAwait(false);
        }
    }

    private PeerChannel? ChannelTo(int brokerId)
    {
        lock (_gate)
        {
            if (!_channels.TryGetValue(brokerId, out PeerChannel? channel) && !IsDisposed)
            {
                channel = _channels[brokerId] = new PeerChannel(peers, () => endpointOf(brokerId), $"broker {brokerId} is not known");
            }
            return channel;
        }
    }
}
