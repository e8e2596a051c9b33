using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AlterReplicaLogDirs, v1-2: moves replicas of this broker to other log directories (KIP-113). Answered once the move has begun; naming the
/// directory that a replica is in ends its move. DescribeLogDirs shows how far it is.
/// </summary>
public sealed class AlterReplicaLogDirsHandler : ApiHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>
{
    private readonly LogManager _logs;
    private readonly Func<MetadataImage> _image;
    private readonly int _nodeId;

    internal AlterReplicaLogDirsHandler(LogManager logs, Func<MetadataImage> image, int nodeId)
    {
        _logs = logs;
        _image = image;
        _nodeId = nodeId;
    }

    /// <inheritdoc/>
    public override ValueTask<AlterReplicaLogDirsResponse?> HandleAsync(AlterReplicaLogDirsRequest request, RequestContext context)
    {
        // Of several directories for one replica the last counts.
        Dictionary<TopicPartition, string> directories = [];
        foreach (AlterReplicaLogDirsRequest.AlterReplicaLogDir directory in request.Dirs)
        {
            foreach (AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic topic in directory.Topics)
            {
                topic.Partitions.ForEach(partition => directories[new TopicPartition(topic.Name, partition)] = directory.Path);
            }
        }

        return new ValueTask<AlterReplicaLogDirsResponse?>(new AlterReplicaLogDirsResponse
        {
            Results =
            [
                .. directories
                    .GroupBy(entry => entry.Key.Topic, entry => Move(entry.Key, entry.Value))
                    .Select(topic => new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult { TopicName = topic.Key, Partitions = [.. topic] }),
            ],
        });
    }

    private AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult Move(TopicPartition partition, string directory)
    {
        ErrorCode error = _logs.Mover.Move(partition, directory);
        return new()
        {
            PartitionIndex = partition.Partition,
            ErrorCode = error != ErrorCode.ReplicaNotAvailable ? error
                : _image().Topics.Partition(partition) is null ? ErrorCode.UnknownTopicOrPartition
                : IsOffline(partition) ? ErrorCode.KafkaStorageError
                : error,
        };
    }

    private bool IsOffline(TopicPartition partition) =>
        _image().Topics.Partition(partition)?.DirectoryOf(_nodeId) is { } directory
        && _logs.Directories.Any(each => !each.IsOnline && each.DirectoryId == directory);
}
