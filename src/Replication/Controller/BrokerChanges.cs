using System.Collections.Immutable;
using Compat.Log.Checkpoints;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// The partition changes that follow a change of a broker's state. The records may be split into batches. When a broker is fenced or removed, the partition records come
/// first, so a controller that takes over midway finds the broker unchanged and repeats the change.
/// </summary>
internal static class BrokerChanges
{
    /// <summary>Fences a broker. It leaves every ISR and loses its leaderships, and other brokers get the replicas that it has not finished copying.</summary>
    public static List<MetadataRecord> Fence(ControllerTurn turn, BrokerRegistration broker) => MissingReplicas.AddAfter(
        turn,
        [
            .. LeaveIsr(turn, broker.Id),
            Change(broker, 0, record => record.Fenced = BrokerRegistration.FenceChange),
        ]);

    /// <summary>Unfences a broker. It may lead leaderless partitions, and take replicas of partitions that have too few.</summary>
    public static List<MetadataRecord> Unfence(ControllerTurn turn, BrokerRegistration broker)
    {
        MetadataRecord unfence = Change(broker, 0, record => record.Fenced = BrokerRegistration.UnfenceChange);
        return MissingReplicas.AddAfter(
            turn,
            [
                unfence,
                .. ElectMissingLeaders(turn.After(unfence)),
            ]);
    }

    /// <summary>Elects a leader for each partition that has none, where a replica may lead now.</summary>
    public static List<MetadataRecord> ElectMissingLeaders(ControllerTurn turn) =>
        Update(turn, partition => partition.Leader == PartitionRegistration.NoLeader, (_, _) => { });

    /// <summary>Begins a controlled shutdown, which moves the broker's leaderships to others.</summary>
    public static List<MetadataRecord> BeginControlledShutdown(ControllerTurn turn, BrokerRegistration broker)
    {
        var records = new List<MetadataRecord>();
        if (!broker.InControlledShutdown)
        {
            records.Add(Change(broker, 1, record => record.InControlledShutdown = 1));
        }
        records.AddRange(LeaveIsr(turn, broker.Id));
        return records;
    }

    /// <summary>Removes a registration.</summary>
    public static List<MetadataRecord> Unregister(ControllerTurn turn, BrokerRegistration broker) =>
    [
        .. LeaveIsr(turn, broker.Id),
        new MetadataRecord(new UnregisterBrokerRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch }, 0),
    ];

    /// <summary>
    /// Ends a broker's previous process. After an unclean shutdown the broker may have lost unflushed records, and is not eligible to lead (KIP-966).
    /// It stays eligible for the topics that it flushed before it acknowledged.
    /// </summary>
    public static List<MetadataRecord> EndIncarnation(ControllerTurn turn, int brokerId, bool isClean, FlushedTopics flushed) =>
        turn.HasEligibleLeaderReplicas && !isClean
            ? Update(
                turn,
                partition => partition.Isr.Contains(brokerId) || partition.EligibleLeaderReplicas.Contains(brokerId),
                (topic, change) =>
                {
                    Leave(turn, change, brokerId);
                    change.UncleanShutdown = flushed.Contains(topic.Name) && change.Replicas.Length > 1 ? null : brokerId;
                })
            : LeaveIsr(turn, brokerId);

    /// <summary>Takes log directories offline. The replicas in them leave the ISR.</summary>
    public static List<MetadataRecord> LoseDirectories(ControllerTurn turn, BrokerRegistration broker, IReadOnlyList<Uuid> offline)
    {
        ImmutableArray<Uuid> lost = [.. broker.Directories.Where(offline.Contains)];
        return lost.IsEmpty
            ? []
            :
            [
                .. LeaveIsr(turn, broker.Id, partition => lost.Contains(partition.DirectoryOf(broker.Id))),
                Change(broker, 2, record => record.LogDirs = [.. broker.Directories.Where(directory => !lost.Contains(directory))]),
            ];
    }

    /// <summary>Updates the log directories that take no new replicas (KIP-1066). The list is null if the broker does not report it.</summary>
    public static List<MetadataRecord> CordonDirectories(BrokerRegistration broker, IReadOnlyList<Uuid>? cordoned)
    {
        bool isChange = cordoned is not null && !cordoned.ToHashSet().SetEquals(broker.CordonedDirectories ?? []);
        return isChange ? [Change(broker, 3, record => record.CordonedLogDirs = [.. cordoned!])] : [];
    }

    private static List<MetadataRecord> LeaveIsr(ControllerTurn turn, int brokerId, Func<PartitionRegistration, bool>? isConcerned = null) => Update(
        turn,
        isConcerned ?? (partition => partition.Isr.Contains(brokerId)),
        (_, change) => Leave(turn, change, brokerId));

    /// <summary>
    /// After an outage, the other members of the ISR may be dead too. If they left one by one, only the last ones would stay eligible, and those may never
    /// return. So they leave together, unless the controller has heard from one.
    /// </summary>
    private static void Leave(ControllerTurn turn, PartitionChange change, int brokerId)
    {
        ImmutableArray<int> others = change.Isr.Remove(brokerId);

        // The restart of the only controller says nothing about the other brokers, whose leaders must stay.
        bool suggestsOutage = turn.Options.HasOtherControllers || brokerId != turn.Options.NodeId;
        bool leaveTogether = suggestsOutage && turn.HasEligibleLeaderReplicas && change.Election != Election.Unclean
            && change.Isr.Contains(brokerId) && others.All(turn.Sessions.SilentSinceOutage.Contains);
        change.Isr = leaveTogether ? [] : others;
        change.Excluded = brokerId;
    }

    private static List<MetadataRecord> Update(ControllerTurn turn, Func<PartitionRegistration, bool> isConcerned, Action<TopicImage, PartitionChange> want)
    {
        var records = new List<MetadataRecord>();
        foreach ((TopicImage topic, int index, PartitionRegistration partition) in turn.Image.Topics.AllPartitions())
        {
            if (isConcerned(partition))
            {
                PartitionChange change = new PartitionChange(turn, topic, index).WithTopicElection();
                want(topic, change);
                change.AddTo(records);
            }
        }
        return records;
    }

    private static MetadataRecord Change(BrokerRegistration broker, short version, Action<BrokerRegistrationChangeRecord> set)
    {
        var record = new BrokerRegistrationChangeRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch };
        set(record);
        return new MetadataRecord(record, version);
    }
}
