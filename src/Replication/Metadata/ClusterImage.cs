using System.Diagnostics.CodeAnalysis;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The nodes of the cluster. Immutable.</summary>
/// <param name="Brokers">Registered brokers by id, fenced ones included.</param>
/// <param name="Controllers">Registrations of controllers by id.</param>
public sealed record ClusterImage(
    SortedMap<int, BrokerRegistration> Brokers,
    SortedMap<int, RegisterControllerRecord> Controllers)
{
    /// <summary>No nodes.</summary>
    public static ClusterImage Empty { get; } = new(
        SortedMap<int, BrokerRegistration>.Empty,
        SortedMap<int, RegisterControllerRecord>.Empty);

    /// <summary>Finds a broker.</summary>
    public bool TryGetBroker(int id, [NotNullWhen(true)] out BrokerRegistration? broker) =>
        Brokers.TryGetValue(id, out broker);

    /// <summary>A broker's registration if it has this epoch; null for an earlier process or an unknown broker.</summary>
    public BrokerRegistration? BrokerInEpoch(int id, long epoch) => TryGetBroker(id, out BrokerRegistration? broker) && broker.Epoch == epoch ? broker : null;

    /// <summary>True if the broker may lead partitions.</summary>
    public bool IsActive(int brokerId) => TryGetBroker(brokerId, out BrokerRegistration? broker) && broker.IsActive;

    /// <summary>Whether a replica may join the ISR: its broker is active and is the process that fetched (KIP-841, KIP-903), and its log directory is online.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="brokerId">The replica.</param>
    /// <param name="brokerEpoch">The broker epoch that it fetched with, -1 if it named none.</param>
    public bool MayJoinIsr(PartitionRegistration partition, int brokerId, long brokerEpoch) =>
        TryGetBroker(brokerId, out BrokerRegistration? broker)
        && broker.IsActive
        && (brokerEpoch == -1 || brokerEpoch == broker.Epoch)
        && DirectoryIds.IsOnline(partition.DirectoryOf(brokerId), broker.Directories);

    /// <summary>Whether a replicated partition has no leader, and no replica is known to have all committed records in a working directory.</summary>
    public bool HasNoWholeReplica(PartitionRegistration partition) =>
        partition is { Leader: PartitionRegistration.NoLeader, Replicas.Length: > 1 }
        && !partition.Isr.Concat(partition.EligibleLeaderReplicas)
            .Any(replica => DirectoryIds.IsOnline(partition.DirectoryOf(replica), Brokers.GetValueOrDefault(replica)?.Directories ?? []));

    /// <summary>The eligible leader replicas that could lead a partition without an ISR now.</summary>
    public IEnumerable<int> FindRunningEligible(PartitionRegistration partition) =>
        partition.EligibleLeaderReplicas.Where(replica => partition.Isr.IsEmpty && MayJoinIsr(partition, replica, brokerEpoch: -1));

    /// <summary>The image after a record; the same image if the record is not about nodes.</summary>
    internal ClusterImage Apply(object record) => record switch
    {
        RegisterBrokerRecord register => With(BrokerRegistration.From(register)),
        UnregisterBrokerRecord unregister => this with { Brokers = Brokers.Remove(unregister.BrokerId) },
        FenceBrokerRecord fence => With(ToChange(fence.Id, fence.Epoch) with { Fenced = true }),
        UnfenceBrokerRecord unfence => With(ToChange(unfence.Id, unfence.Epoch) with { Fenced = false }),
        BrokerRegistrationChangeRecord change => With(ToChange(change.BrokerId, change.BrokerEpoch).Apply(change)),
        RegisterControllerRecord controller => this with { Controllers = Controllers.SetItem(controller.ControllerId, controller) },
        UnregisterControllerRecord controller => this with { Controllers = Controllers.Remove(controller.ControllerId) },
        _ => this,
    };

    private ClusterImage With(BrokerRegistration broker) => this with { Brokers = Brokers.SetItem(broker.Id, broker) };

    private BrokerRegistration ToChange(int id, long epoch) => BrokerInEpoch(id, epoch) ?? throw new MetadataException(
        $"A record changes broker {id} in epoch {epoch}, but its registration has epoch {Brokers.GetValueOrDefault(id)?.Epoch ?? -1}.");
}
