using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <content>Partitions whose logs cannot be opened, because their log directory is offline or was replaced.</content>
public sealed partial class PartitionRegistry
{
    // Logged after the registration. Until then the replicas may be those of another running broker with the same id.
    private readonly Dictionary<TopicPartition, (Uuid TopicId, IOException Failure)> _openFailures = [];

    /// <summary>Whether this broker no longer has a log directory. It cannot tell while one is offline.</summary>
    internal bool IsReplaced(Uuid directoryId) =>
        !DirectoryIds.IsReserved(directoryId) && logs.Directories.All(directory => directory.IsOnline && directory.DirectoryId != directoryId);

    private void LogOpenFailures()
    {
        foreach ((TopicPartition name, (Uuid topicId, IOException failure)) in _openFailures)
        {
            // A reassignment or a deletion may have removed the replica since, and another topic may have the name.
            if (!_latest.Topics.TryGet(topicId, out _) || _latest.Topics.Partition(name)?.Replicas.Contains(options.BrokerId) != true)
            {
                continue;
            }

            if (AwaitsCopy(name))
            {
                LogAwaitsCopy(name);
            }
            else
            {
                LogNotOpened(name, failure);
            }
        }
        _openFailures.Clear();
    }

    /// <summary>Whether a log went with a replaced disk, and another replica may lead. That election changes the partition, which then gets a new log.</summary>
    private bool AwaitsCopy(TopicPartition name)
    {
        if (_latest.Topics.Partition(name) is not { Replicas.Length: > 1 } partition || partition.Leader == options.BrokerId)
        {
            return false;
        }
        return (partition.Isr.IsEmpty || HasOtherCandidate(partition)) && IsReplaced(partition.DirectoryOf(options.BrokerId));
    }

    private bool HasOtherCandidate(PartitionRegistration partition) =>
        partition.Isr.Concat(partition.EligibleLeaderReplicas).Any(replica => replica != options.BrokerId);

    [LoggerMessage(Level = LogLevel.Error, Message = "Opening the log of {Partition} failed")]
    private partial void LogNotOpened(TopicPartition partition, Exception exception);

    [LoggerMessage(Level = LogLevel.Information, Message = "The log of {Partition} was in a log directory that this broker no longer has, and is copied once another broker leads it")]
    private partial void LogAwaitsCopy(TopicPartition partition);
}
