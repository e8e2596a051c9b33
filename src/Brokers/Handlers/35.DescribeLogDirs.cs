using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Log.Moving;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeLogDirs: lists the log directories with the sizes of the requested logs, or of all logs for null. A moving replica
/// appears in both directories. A failed directory has KAFKA_STORAGE_ERROR. v4 adds the volume's total and free space, and v5
/// whether the directory is cordoned (KIP-1066).
/// </summary>
internal sealed class DescribeLogDirsHandler(LogManager logs)
    : ApiHandler<DescribeLogDirsRequest, DescribeLogDirsResponse>(DescribeLogDirsRequest.UpToV5)
{
    public override ValueTask<DescribeLogDirsResponse?> HandleAsync(DescribeLogDirsRequest request, RequestContext context)
    {
        ILookup<LogDirectory?, PartitionLog> byDirectory = Wanted(request).ToLookup(log => logs.DirectoryOf(log.TopicPartition));
        var response = new DescribeLogDirsResponse
        {
            Results = [.. logs.Directories.Select(directory => Describe(directory, byDirectory[directory]))],
        };
        AddMoves(response, request);
        return new(response);
    }

    private IEnumerable<PartitionLog> Wanted(DescribeLogDirsRequest request)
    {
        if (request.Topics is null)
        {
            return logs.Logs;
        }

        return request.Topics
            .SelectMany(topic => topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition)))
            .Distinct()
            .Select(partition => logs.TryGet(partition, out PartitionLog? log) ? log : null)
            .OfType<PartitionLog>();
    }

    // A moving replica is also listed in its target directory.
    private void AddMoves(DescribeLogDirsResponse response, DescribeLogDirsRequest request)
    {
        foreach (LogMove move in logs.Mover.Moves)
        {
            TopicPartition partition = move.TopicPartition;
            DescribeLogDirsResponse.DescribeLogDirsResult target = response.Results[logs.Directories.ToList().IndexOf(move.Target)];
            if (target.ErrorCode != ErrorCode.None
                || request.Topics?.Exists(topic => topic.Topic == partition.Topic && topic.Partitions.Contains(partition.Partition)) == false)
            {
                continue;
            }

            DescribeLogDirsResponse.DescribeLogDirsTopic? topic = target.Topics.Find(each => each.Name == partition.Topic);
            if (topic is null)
            {
                target.Topics.Add(topic = new() { Name = partition.Topic });
            }

            topic.Partitions.Add(new() { PartitionIndex = partition.Partition, PartitionSize = move.Size, OffsetLag = move.OffsetLag, IsFutureKey = true });
        }
    }

    private static DescribeLogDirsResponse.DescribeLogDirsResult Describe(LogDirectory directory, IEnumerable<PartitionLog> logs)
    {
        string path = directory.FullPath;
        if (!directory.IsOnline)
        {
            return new() { ErrorCode = ErrorCode.KafkaStorageError, LogDir = path };
        }

        StorageVolume volume = directory.Volume();
        return new()
        {
            LogDir = path,
            IsCordoned = directory.IsCordoned,
            TotalBytes = volume.TotalBytes,
            UsableBytes = volume.UsableBytes,
            Topics = [.. logs.GroupBy(log => log.TopicPartition.Topic).Select(Describe)],
        };
    }

    private static DescribeLogDirsResponse.DescribeLogDirsTopic Describe(IGrouping<string, PartitionLog> topic) => new()
    {
        Name = topic.Key,
        Partitions =
        [
            .. topic.Select(log => new DescribeLogDirsResponse.DescribeLogDirsPartition
            {
                PartitionIndex = log.TopicPartition.Partition,
                PartitionSize = log.Size,

                // The distance to the high watermark, which is never negative.
                OffsetLag = Math.Max(0, log.HighWatermark - log.LogEndOffset),
            }),
        ],
    };
}
