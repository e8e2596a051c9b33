using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides AssignReplicasToDirs (KIP-858), with which a broker reports the log directories of its replicas. A replica in an offline directory leaves the ISR. A replica
/// whose previous directory is lost has a new log, so it is no longer eligible to lead. Neither is one that its broker reports as lost.
/// </summary>
internal sealed class AssignReplicasToDirs(ControllerTurn turn, BrokerRegistration broker)
{
    private readonly List<MetadataRecord> _records = [];

    public static Decision<AssignReplicasToDirsResponse> Decide(ControllerTurn turn, AssignReplicasToDirsRequest request)
    {
        if (!turn.MetadataVersion.HasDirectories)
        {
            return Refuse(ErrorCode.UnsupportedVersion);
        }
        return turn.Image.Cluster.BrokerInEpoch(request.BrokerId, request.BrokerEpoch) is { } broker
            ? new AssignReplicasToDirs(turn, broker).Decide(request)
            : Refuse(ErrorCode.StaleBrokerEpoch);
    }

    private static Decision<AssignReplicasToDirsResponse> Refuse(ErrorCode error) =>
        Decision<AssignReplicasToDirsResponse>.Unchanged(new AssignReplicasToDirsResponse { ErrorCode = error });

    private Decision<AssignReplicasToDirsResponse> Decide(AssignReplicasToDirsRequest request)
    {
        var response = new AssignReplicasToDirsResponse
        {
            Directories = [.. request.Directories.Select(directory => new AssignReplicasToDirsResponse.DirectoryData
            {
                Id = directory.Id,
                Topics = [.. directory.Topics.Select(topic => Assign(directory.Id, topic))],
            })],
        };
        return new Decision<AssignReplicasToDirsResponse>(MissingReplicas.AddAfterElections(turn, _records), response) { MayBeSplit = true };
    }

    private AssignReplicasToDirsResponse.TopicData Assign(Uuid directory, AssignReplicasToDirsRequest.TopicData request)
    {
        turn.Image.Topics.TryGet(request.TopicId, out TopicImage? topic);
        return new AssignReplicasToDirsResponse.TopicData
        {
            TopicId = request.TopicId,
            Partitions = [.. request.Partitions.Select(partition => new AssignReplicasToDirsResponse.PartitionData
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = topic is null ? ErrorCode.UnknownTopicId : Assign(directory, topic, partition.PartitionIndex),
            })],
        };
    }

    private ErrorCode Assign(Uuid directory, TopicImage topic, int index)
    {
        if (topic.Partition(index) is not { } partition)
        {
            return ErrorCode.UnknownTopicOrPartition;
        }
        if (!partition.Replicas.Contains(broker.Id))
        {
            return ErrorCode.NotLeaderOrFollower;
        }
        PartitionChange change = new PartitionChange(turn, topic, index).WithTopicElection();
        change.SetDirectory(broker.Id, directory);
        if (!DirectoryIds.IsOnline(partition.DirectoryOf(broker.Id), broker.Directories) || directory == DirectoryIds.Lost)
        {
            change.NewLogOn = broker.Id;
        }
        if (!DirectoryIds.IsOnline(directory, broker.Directories))
        {
            change.Isr = change.Isr.Remove(broker.Id);
        }
        change.AddTo(_records);
        return ErrorCode.None;
    }
}
