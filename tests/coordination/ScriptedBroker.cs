using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Coordination.Tests;

/// <summary>Another broker, whose responses the test supplies.</summary>
internal sealed class ScriptedBroker : IPeers, IPeerConnection
{
    public BrokerEndpoint Endpoint { get; } = new("PLAINTEXT", "other", 9092, 0);

    public bool IsConnected => true;

    /// <summary>The response to every request; null if the broker is unreachable.</summary>
    public IResponse? Response { get; set; }

    /// <summary>Runs before each response.</summary>
    public Func<Task> OnRequest { get; set; } = () => Task.CompletedTask;

    public BrokerChannels OpenChannels() => new(this, _ => Endpoint);

    public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null) => this;

    public async ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>
    {
        await OnRequest();
        return Response is TResponse response
            ? PeerResult<TResponse>.Of(response, request.MaxVersion)
            : PeerResult<TResponse>.Failed(PeerFailure.Unreachable, "the test has set no response");
    }

    public ValueTask DisposeAsync() => default;
}
