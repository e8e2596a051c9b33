using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Brokers;

/// <summary>
/// Probes the brokers that a new controller only assumes to be alive. Live ones send a heartbeat at once. If nothing listens, the process has ended, perhaps with the
/// previous controller, and its leaderships can move before its session expires.
/// </summary>
/// <param name="controller">This node's controller, which is told which brokers were not found.</param>
/// <param name="peers">The other nodes.</param>
/// <param name="listenerName">inter.broker.listener.name.</param>
public sealed class BrokerProbe(QuorumController controller, IPeers peers, string listenerName)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Probes all unfenced brokers except this node's own. It completes when each probe has a response or has failed.</summary>
    public Task RunAsync(MetadataImage image) => Task.WhenAll(image.Cluster.Brokers.Values
        .Where(broker => !broker.Fenced && broker.Id != controller.NodeId)
        .Select(ProbeAsync));

    private async Task ProbeAsync(BrokerRegistration broker)
    {
        if (broker.Endpoint(listenerName) is not { } endpoint)
        {
            return;
        }
        await using IPeerConnection connection = peers.Open(endpoint);
        using PeerResult<ApiVersionsResponse> answer = await connection.SendAsync(
            PeerRequest.Of(new ApiVersionsRequest { ClientSoftwareName = "compat", ClientSoftwareVersion = "1" }, Timeout)).ConfigureAwait(false);
        if (answer.Failure == PeerFailure.Unreachable)
        {
            await controller.BrokerNotFoundAsync(broker.Id, broker.Epoch).ConfigureAwait(false);
        }
    }
}
