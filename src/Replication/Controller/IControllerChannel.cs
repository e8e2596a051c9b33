using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>The channel to the active controller, in this process or another.</summary>
public interface IControllerChannel
{
    /// <summary>
    /// Sends a request to the active controller, without retries. The response may be NOT_CONTROLLER. Without a known controller, the failure is
    /// <see cref="PeerFailure.Unreachable"/>.
    /// </summary>
    ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>;
}
