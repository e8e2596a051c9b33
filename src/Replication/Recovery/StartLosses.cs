using Compat.Log;
using Compat.Log.Damage;
using Compat.Log.Loading;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>Finds the replicas that may have lost records before this process started, by comparing the opened logs with the metadata.</summary>
/// <param name="brokerId">node.id.</param>
/// <param name="logs">The logs.</param>
/// <param name="metadataEndOffset">The end of this node's metadata log at the start, if that log is flushed; otherwise 0.</param>
/// <param name="logger">Logs the losses that only this comparison shows.</param>
internal sealed partial class StartLosses(int brokerId, LogManager logs, long metadataEndOffset, ILogger logger)
{
    private long _servedEpoch = long.MaxValue;

    /// <summary>Call it with every change of the metadata, before <see cref="Find"/>.</summary>
    public void Observe(MetadataDelta delta) => _servedEpoch = delta.ServedEpochOf(brokerId) ?? _servedEpoch;

    /// <summary>The replicas with a loss.</summary>
    /// <param name="image">The first image that has this process's registration.</param>
    /// <param name="previousEpoch">The broker epoch of the previous process, if it is known.</param>
    public List<(ReplicaId Id, ReplicaState State)> Find(MetadataImage image, long? previousEpoch)
    {
        List<(ReplicaId, ReplicaState)> losses = [];
        HashSet<LogDirectory> olderCopies = [];
        foreach ((TopicImage topic, int index, PartitionRegistration state) in image.Topics.AllPartitions())
        {
            if (!state.Replicas.Contains(brokerId))
            {
                continue;
            }

            var name = new TopicPartition(topic.Name, index);
            ReplicaState found = logs.TryGet(name, out PartitionLog? log) ? Inspect(log, state) : InspectUnopened(state);
            if (found != ReplicaState.Damaged && state.Replicas.Length > 1 && logs.DirectoryOf(name) is { } directory && IsOlderCopy(directory, previousEpoch))
            {
                olderCopies.Add(directory);

                // An old compacted log can have keys whose tombstones the other replicas have removed since.
                found = log is { Config.CleanupCompact: true, Size: > 0 } ? ReplicaState.Damaged : Shorten(found);
            }

            if (found != ReplicaState.Whole)
            {
                losses.Add((new ReplicaId(topic.Id, index), found));
            }
        }

        foreach (LogDirectory directory in logs.Directories.Where(olderCopies.Contains))
        {
            LogOlderCopy(directory.Path);
        }

        return losses;
    }

    private static ReplicaState Shorten(ReplicaState state) => state == ReplicaState.Whole ? ReplicaState.Short : state;

    private ReplicaState Inspect(PartitionLog log, PartitionRegistration state)
    {
        LoadReport report = log.LoadReport;
        if (report.FormerEndOffset > 0)
        {
            LogDirectoryMissing(log.TopicPartition, report.FormerEndOffset);
        }
        else if (report is { HasLostFiles: true, Loss: LogLoss.None } && state.Replicas.Length == 1)
        {
            LogOnlyLogMissing(log.TopicPartition);
        }

        if (report is { Loss: not LogLoss.Middle, IsNew: false } && log.Keeper.IsBeingCopied)
        {
            return ReplicaState.Copying;
        }

        // The previous process has withdrawn the replica, and its reason is not stored.
        if (state.DirectoryOf(brokerId) == DirectoryIds.Lost)
        {
            // An empty log may be a copy whose start was interrupted.
            return log.Size == 0 ? ReplicaState.Copying : ReplicaState.Damaged;
        }

        return report switch
        {
            { Loss: LogLoss.Middle } => ReplicaState.Damaged,
            { Loss: LogLoss.End } or { IsNew: true } => ReplicaState.Short,
            _ => ReplicaState.Whole,
        };
    }

    // A log that waits for disk space is new or needs a repair. One in an offline or replaced directory cannot be elected anyway.
    private ReplicaState InspectUnopened(PartitionRegistration state)
    {
        Uuid assigned = state.DirectoryOf(brokerId);
        bool isUsable = logs.Directories.Any(directory => directory.IsOnline && directory.DirectoryId == assigned);
        return isUsable || assigned == DirectoryIds.Lost ? ReplicaState.Short : ReplicaState.Whole;
    }

    // A broker epoch is the offset of the registration, which a process has in its metadata log before it serves. One that crashes
    // during its start may lack it.
    private bool IsOlderCopy(LogDirectory directory, long? previousEpoch) =>
        (directory.CleanShutdownEpoch is >= 0 and var stopped && stopped < previousEpoch)
        || (metadataEndOffset > 0 && metadataEndOffset <= previousEpoch && metadataEndOffset <= _servedEpoch);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log of {Partition} is missing, so this broker has lost its offsets below {EndOffset} and any later ones")]
    private partial void LogDirectoryMissing(TopicPartition partition, long endOffset);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log of {Partition} is missing and has no other replica. It starts empty, and any records that it had are lost")]
    private partial void LogOnlyLogMissing(TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Log directory {Directory} is older than this broker's last run, as after a restore from a backup. "
        + "Its replicas lead only if no other replica has more")]
    private partial void LogOlderCopy(string directory);
}
