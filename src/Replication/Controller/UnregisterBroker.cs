using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>Decides UnregisterBroker (KIP-631). The registration is removed, but partitions keep the broker as a replica.</summary>
internal static class UnregisterBroker
{
    public static Decision<UnregisterBrokerResponse> Decide(ControllerTurn turn, UnregisterBrokerRequest request) =>
        turn.Image.Cluster.TryGetBroker(request.BrokerId, out BrokerRegistration? broker)
            ? new Decision<UnregisterBrokerResponse>(BrokerChanges.Unregister(turn, broker), new UnregisterBrokerResponse { ErrorMessage = null })
            {
                MayBeSplit = true,
                Sessions = _ => turn.Sessions.Without(broker.Id),
            }
            : Decision<UnregisterBrokerResponse>.Unchanged(
                new() { ErrorCode = ErrorCode.BrokerIdNotRegistered, ErrorMessage = $"Broker ID {request.BrokerId} is not currently registered" });
}
