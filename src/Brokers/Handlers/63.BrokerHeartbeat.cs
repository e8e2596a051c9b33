using System.Collections.Concurrent;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Background;
using Compat.Replication.Controller;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// BrokerHeartbeat: renews a broker's session, and returns whether it is fenced and may shut down (KIP-631). v1 adds failed log
/// directories (KIP-858), and v2 cordoned ones (KIP-1066). If the connection breaks, the controller assumes that the broker's
/// process has ended.
/// </summary>
internal sealed class BrokerHeartbeatHandler(QuorumController controller, TimeProvider time)
    : ApiHandler<BrokerHeartbeatRequest, BrokerHeartbeatResponse>(BrokerHeartbeatRequest.UpToV2)
{
    private readonly ConcurrentDictionary<long, LastHeartbeat> _brokers = new();

    public override async ValueTask<BrokerHeartbeatResponse?> HandleAsync(BrokerHeartbeatRequest request, RequestContext context)
    {
        Watch(context, request.BrokerId, request.BrokerEpoch);
        BrokerHeartbeatResponse response = await controller.HandleAsync(request, context.ApiVersion, new(ConnectionId: context.Connection.Id), context.ConnectionClosed);
        _brokers.TryUpdate(context.Connection.Id, new(request.BrokerId, request.BrokerEpoch, true), new(request.BrokerId, request.BrokerEpoch, false));
        return response;
    }

    private void Watch(RequestContext context, int brokerId, long brokerEpoch)
    {
        ConnectionInfo connection = context.Connection;
        bool isNew = _brokers.TryAdd(connection.Id, new(brokerId, brokerEpoch, false));
        _brokers[connection.Id] = new(brokerId, brokerEpoch, false);
        if (isNew)
        {
            context.ConnectionClosed.UnsafeRegister(_ => Lose(connection), null);
        }
    }

    private void Lose(ConnectionInfo connection)
    {
        // A broker reconnects after a long wait for a response. Then this controller is the slow one, so the session timeout
        // decides. A stopping node closes its connections while its controller is still active, although the brokers are healthy.
        if (_brokers.TryRemove(connection.Id, out LastHeartbeat? broker) && broker.IsAnswered && !connection.IsStopped)
        {
            time.StartWork("early fencing", OnFailure.Continue, () => controller.ConnectionLostAsync(broker.BrokerId, broker.BrokerEpoch, connection.Id).AsTask());
        }
    }

    private sealed record LastHeartbeat(int BrokerId, long BrokerEpoch, bool IsAnswered);
}
