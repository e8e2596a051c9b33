using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>
/// The channel to the active controller: a direct call if it is local, otherwise a request to the leader of the metadata quorum. A channel has one connection, so
/// requests that must not queue behind others need their own channel.
/// </summary>
/// <param name="local">This node's controller, which may never be the active one.</param>
/// <param name="leader">The leader of the quorum as this node knows it.</param>
/// <param name="endpointOf">Where a controller listens for brokers, or null if that is not known.</param>
/// <param name="peers">The other nodes.</param>
public sealed class ControllerChannel(
    QuorumController local, Func<LeaderAndEpoch> leader, Func<int, BrokerEndpoint?> endpointOf, IPeers peers) : IControllerChannel, IAsyncDisposable
{
    private readonly PeerChannel _remote = new(
        peers,
        () => leader() is { HasLeader: true } other && !other.IsLeader(local.NodeId) ? endpointOf(other.LeaderId) : null,
        "no active controller is known");

    /// <inheritdoc/>
    public async ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(
        PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>
    {
        // An envelope needs the handlers of a controller's listener. Its sender calls the local handler itself when it retries.
        if (local.IsActive && request.Key != ApiKey.Envelope)
        {
            TResponse answer = await local.HandleAsync(request.Build(request.MaxVersion), request.MaxVersion, null, cancellation).ConfigureAwait(false);
            return PeerResult<TResponse>.Of(answer, request.MaxVersion);
        }
        return await _remote.SendAsync(request, cancellation).ConfigureAwait(false);
    }

    /// <summary>The part of a range of versions that the active controller serves; null if none of it, and all of it while that is not known.</summary>
    public (short Min, short Max)? Served(ApiKey key, short min, short max) =>
        local.IsActive || _remote.Connection is not { } connection ? (min, max) : connection.Served(key, min, max);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _remote.DisposeAsync();
}
