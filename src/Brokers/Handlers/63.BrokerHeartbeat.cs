using System.Collections.Concurrent;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Replication.Controller;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// BrokerHeartbeat: hears that a broker lives and what it wants, and says whether it is fenced and may stop (KIP-631). From
/// v1 on it names the log directories that failed (KIP-858), from v2 on those that take no replicas (KIP-1066). When the
/// connection breaks the broker's process is taken to be gone.
/// </summary>
internal sealed class BrokerHeartbeatHandler(QuorumController controller)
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
        // A broker reconnects after a long wait for a response. Then this controller is the slow one, so the session timeout decides.
        // A stopping node closes its connections while its controller is still active, which says nothing about the brokers.
        if (_brokers.TryRemove(connection.Id, out LastHeartbeat? broker) && broker.IsAnswered && !connection.IsStopped)
        {
            _ = controller.ConnectionLostAsync(broker.BrokerId, broker.BrokerEpoch, connection.Id).AsTask();
        }
    }

    private sealed record LastHeartbeat(int BrokerId, long BrokerEpoch, bool IsAnswered);
}
