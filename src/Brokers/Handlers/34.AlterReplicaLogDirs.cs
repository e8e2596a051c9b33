using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AlterReplicaLogDirs: moves local replicas to other log directories (KIP-113), and responds once the move has started. Naming a
/// replica's current directory cancels its move. DescribeLogDirs shows the progress.
/// </summary>
internal sealed class AlterReplicaLogDirsHandler(LogManager logs, Func<MetadataImage> image, int nodeId)
    : ApiHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(AlterReplicaLogDirsRequest.UpToV2)
{
    public override ValueTask<AlterReplicaLogDirsResponse?> HandleAsync(AlterReplicaLogDirsRequest request, RequestContext context)
    {
        // If a request names several directories for one replica, the last one applies.
        Dictionary<TopicPartition, string> directories = [];
        foreach (AlterReplicaLogDirsRequest.AlterReplicaLogDir directory in request.Dirs)
        {
            foreach (AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic topic in directory.Topics)
            {
                topic.Partitions.ForEach(partition => directories[new TopicPartition(topic.Name, partition)] = directory.Path);
            }
        }

        return new(new AlterReplicaLogDirsResponse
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
        ErrorCode error = logs.Mover.Move(partition, directory);
        return new()
        {
            PartitionIndex = partition.Partition,
            ErrorCode = error != ErrorCode.ReplicaNotAvailable ? error
                : image().Topics.Partition(partition) is null ? ErrorCode.UnknownTopicOrPartition
                : IsOffline(partition) ? ErrorCode.KafkaStorageError
                : error,
        };
    }

    private bool IsOffline(TopicPartition partition) =>
        image().Topics.Partition(partition)?.DirectoryOf(nodeId) is { } directory
        && logs.Directories.Any(each => !each.IsOnline && each.DirectoryId == directory);
}
