using Compat.Brokers.Hosting;
using Compat.Replication.Metadata;
using Compat.Simulation.Nodes;
using Compat.Simulation.Unclean;

namespace Compat.Simulation.Faults;

/// <summary>
/// Where records are not flushed before they are acknowledged, a machine that loses its power loses some, and others have to have them. Kafka promises
/// that one of them leads as long as fewer than min.insync.replicas end without order before the controller knows of it (KIP-966), so no fault may go
/// further. The topic with unclean elections may lose records.
/// </summary>
internal sealed class Survivors(IReadOnlyList<SimulatedBroker> brokers, int minInSync)
{
    // Whose process has ended without order, and which one that was.
    private readonly Dictionary<int, int> _ended = [];
    private readonly HashSet<int> _emptied = [];

    /// <summary>Whether a process may end without order, and with its power if so; if it may, it is taken to do so.</summary>
    public bool MayEnd(SimulatedBroker broker, bool losesPower)
    {
        PartitionRegistration[]? partitions = Partitions();
        ForgetWhatIsKnown(partitions);
        int[] ended = [.. _ended.Keys.Append(broker.Id).Distinct()];
        int[] emptied = losesPower ? [.. _emptied, broker.Id] : [.. _emptied];
        if (emptied.Length > 0 && (partitions is null || !Array.TrueForAll(partitions, partition => Survives(partition, ended, emptied))))
        {
            return false;
        }

        _ended[broker.Id] = broker.Starts;
        _emptied.UnionWith(emptied);
        return true;
    }

    private bool Survives(PartitionRegistration partition, int[] ended, int[] emptied)
    {
        int[] complete = [.. partition.Isr, .. partition.EligibleLeaderReplicas];
        int lost = complete.Intersect(ended).Count();
        return !complete.Concat(partition.LastKnownElr).Intersect(emptied).Any() || (lost < minInSync && lost < complete.Length);
    }

    /// <summary>Once the next process is ready, its registration has taken the replicas out of those that may lead, until they have everything again.</summary>
    private void ForgetWhatIsKnown(PartitionRegistration[]? partitions)
    {
        foreach (SimulatedBroker broker in brokers.Where(broker => broker.Ready is not null && _ended.TryGetValue(broker.Id, out int process) && broker.Starts > process))
        {
            _ended.Remove(broker.Id);
        }

        _emptied.RemoveWhere(id => !_ended.ContainsKey(id) && partitions?.Any(partition => partition.LastKnownElr.Contains(id)) == false);
    }

    /// <summary>
    /// What the active controller knows; null if there is none, or if it has appended changes that are not committed yet. The next controller may commit
    /// them, and then other replicas have to have everything.
    /// </summary>
    private PartitionRegistration[]? Partitions()
    {
        BrokerParts? controller = brokers
            .Where(broker => broker is { IsPaused: false, Ready.Parts.Controller.IsActive: true })
            .Select(broker => broker.Ready!.Parts)
            .MaxBy(parts => parts.Image.Provenance.LastContainedOffset);
        return controller is null || LogEndOf(controller) > controller.Image.Provenance.LastContainedOffset + 1
            ? null
            : [.. controller.Image.Topics.ById.Values.Where(topic => topic.Name != UncleanTopic.Name).SelectMany(topic => topic.Partitions)];
    }

    /// <summary>A leader that removes itself is no voter any more.</summary>
    private static long LogEndOf(BrokerParts controller) =>
        controller.Quorum.Describe().Voters.FirstOrDefault(voter => voter.NodeId == controller.NodeId)?.LogEndOffset ?? controller.Quorum.Standing.LogEndOffset;
}
