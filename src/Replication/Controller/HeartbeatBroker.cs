using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides BrokerHeartbeat (KIP-631). A broker is unfenced once it has replayed its own registration. It may stop once it leads nothing and all other brokers know that.
/// </summary>
internal sealed class HeartbeatBroker(ControllerTurn turn, BrokerHeartbeatRequest request, BrokerRegistration broker)
{
    private readonly BrokerSession? _session = turn.Sessions.Of(broker.Id, broker.Epoch);

    private enum State
    {
        Fenced,
        Unfenced,
        ControlledShutdown,
        ShutdownNow,
    }

    /// <param name="turn">The turn.</param>
    /// <param name="request">The request.</param>
    /// <param name="connectionId">The request's connection; null if it came from this process.</param>
    public static Decision<BrokerHeartbeatResponse> Decide(ControllerTurn turn, BrokerHeartbeatRequest request, long? connectionId) =>
        turn.Image.Cluster.BrokerInEpoch(request.BrokerId, request.BrokerEpoch) is { } broker
            ? new HeartbeatBroker(turn with { Sessions = turn.Sessions.EndSilenceOf(broker.Id) }, request, broker)
                .Decide(connectionId, wasSilent: turn.Sessions.SilentSinceOutage.Contains(broker.Id))
            : Decision<BrokerHeartbeatResponse>.Unchanged(new BrokerHeartbeatResponse { ErrorCode = ErrorCode.StaleBrokerEpoch });

    private bool IsCaughtUp => request.CurrentMetadataOffset >= broker.Epoch;

    private Decision<BrokerHeartbeatResponse> Decide(long? connectionId, bool wasSilent)
    {
        State current = broker.Fenced ? State.Fenced : broker.InControlledShutdown ? State.ControlledShutdown : State.Unfenced;
        State next = Next(current);
        List<MetadataRecord> records = current == next ? [] : RecordsOf(next);
        AddDirectoryChanges(records);
        if (wasSilent && next == State.Unfenced)
        {
            records.AddRange(BrokerChanges.ElectMissingLeaders(turn.After(records)));
        }
        var response = new BrokerHeartbeatResponse
        {
            IsCaughtUp = IsCaughtUp,
            IsFenced = next is State.Fenced or State.ShutdownNow,
            ShouldShutDown = next == State.ShutdownNow,
        };
        return new Decision<BrokerHeartbeatResponse>(records, response)
        {
            MayBeSplit = true,
            Sessions = endOffset => SessionsAfter(next, connectionId, endOffset),
        };
    }

    private State Next(State current) => current switch
    {
        State.Fenced when request.WantShutDown => State.ShutdownNow,
        State.Fenced => !request.WantFence && IsCaughtUp ? State.Unfenced : State.Fenced,
        State.Unfenced when request.WantFence => request.WantShutDown ? State.ShutdownNow : State.Fenced,
        State.Unfenced when request.WantShutDown => Leads() && HasSuccessors() ? State.ControlledShutdown : State.ShutdownNow,
        State.ControlledShutdown => !Leads() && HaveOthersCaughtUp() ? State.ShutdownNow : State.ControlledShutdown,
        _ => current,
    };

    private bool Leads() => turn.Image.Topics.ById.Values.Any(topic => topic.Partitions.Any(partition => partition.Leader == broker.Id));

    // Without one, there is nothing to hand over, and a second step would only cost the stop another flush.
    private bool HasSuccessors() => turn.Image.Cluster.Brokers.Values.Any(other => other.IsActive && other.Id != broker.Id);

    /// <summary>True if all active brokers have replayed the log up to where this one lost its last leadership.</summary>
    private bool HaveOthersCaughtUp() =>
        _session?.ControlledShutdownOffset is { } offset
        && turn.Image.Cluster.Brokers.Values.All(other => !other.IsActive
            || (turn.Sessions.Of(other.Id, other.Epoch)?.MetadataOffset ?? -1) >= offset);

    private List<MetadataRecord> RecordsOf(State next) => next switch
    {
        State.Unfenced => BrokerChanges.Unfence(turn, broker),
        State.ControlledShutdown => BrokerChanges.BeginControlledShutdown(turn, broker),
        _ when broker.Fenced => [],
        _ => BrokerChanges.Fence(turn, broker),
    };

    private void AddDirectoryChanges(List<MetadataRecord> records)
    {
        if (turn.MetadataVersion.HasDirectories && request.OfflineLogDirs.Any(directory => broker.Directories.Contains(directory)))
        {
            records.AddRange(BrokerChanges.LoseDirectories(turn.After(records), broker, request.OfflineLogDirs));
        }
        if (turn.MetadataVersion.HasCordonedDirectories)
        {
            records.AddRange(BrokerChanges.CordonDirectories(broker, request.CordonedLogDirs));
        }
    }

    private BrokerSessions SessionsAfter(State next, long? connectionId, long endOffset) =>
        next == State.ShutdownNow
            ? turn.Sessions.Without(broker.Id)
            : turn.Sessions.With(broker.Id, new BrokerSession
            {
                BrokerEpoch = broker.Epoch,
                LastContact = turn.Now,
                MetadataOffset = request.CurrentMetadataOffset,
                ControlledShutdownOffset = next == State.ControlledShutdown ? _session?.ControlledShutdownOffset ?? endOffset : null,
                ConnectionId = connectionId,
                CordonedDirectories = request.CordonedLogDirs is { } cordoned ? [.. cordoned] : null,
            });
}
