using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Tools.Tests;

/// <summary>Limits the admin APIs as Kafka 2.2 does: no IncrementalAlterConfigs, and CreateTopics up to version 3.</summary>
internal sealed class OldPeers(IPeers peers) : IPeers
{
    public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null) =>
        new OldConnection(peers.Open(endpoint, observer));

    private sealed class OldConnection(IPeerConnection inner) : IPeerConnection
    {
        public BrokerEndpoint Endpoint => inner.Endpoint;

        public bool IsConnected => inner.IsConnected;

        public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
            where TResponse : class, IWireMessage<TResponse>
        {
            PeerRequest<TResponse> limited = request.Key switch
            {
                ApiKey.IncrementalAlterConfigs => request with { MaxVersion = -1 },
                ApiKey.CreateTopics => request with { MaxVersion = 3 },
                _ => request,
            };
            return inner.SendAsync(limited, cancellation);
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
