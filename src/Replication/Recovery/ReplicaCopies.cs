using Compat.Log.Damage;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>Empties damaged logs, and decides how long their old records may take space. Used by one thread at a time.</summary>
/// <param name="partitions">The replicas.</param>
/// <param name="time">For repeated warnings.</param>
/// <param name="logger">Logs each step.</param>
internal sealed partial class ReplicaCopies(PartitionRegistry partitions, TimeProvider time, ILogger logger)
{
    // Other logs keep growing during a copy.
    private const long ReservedBytes = 8 << 20;

    private readonly RepeatedFailure _refusals = new(time);

    private readonly Dictionary<Partition, Copy> _copies = [];

    /// <summary>Empties a damaged log; false if that is not possible now.</summary>
    /// <param name="partition">The replica.</param>
    /// <param name="leaderEpoch">The epoch of the leader that was asked.</param>
    /// <param name="isLeaderVerified">Whether that leader is known to have all of the replica's records.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public bool TryStart(Partition partition, int leaderEpoch, bool isLeaderVerified)
    {
        long size = partition.Log.Size;
        if (TryKeep(partition, leaderEpoch, size, isLeaderVerified) is { } isStarted)
        {
            return isStarted;
        }

        if (!isLeaderVerified)
        {
            if (_refusals.ShouldLog($"{partition.TopicPartition}"))
            {
                LogNoRoom(partition.TopicPartition, partition.LeaderId, size + ReservedBytes, partition.Log.DirectoryPath);
            }

            return false;
        }

        if (!partitions.TryEmpty(partition, leaderEpoch))
        {
            return false;
        }

        LogCopyingWithoutRoom(partition.TopicPartition, partition.LeaderId);
        _copies[partition] = new Copy(size, MayDelete: false);
        return true;
    }

    /// <summary>Whether a copy cannot finish beside old records that a verified leader would make needless.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public bool LacksRoom(Partition partition)
    {
        if (!_copies.TryGetValue(partition, out Copy? copy))
        {
            // An earlier process has started the copy.
            long replaced = partition.Log.Keeper.MeasureReplaced();
            copy = _copies[partition] = new Copy(replaced, MayDelete: replaced > 0);
        }

        return copy.MayDelete && !HasRoom(partition, bytes: 0);
    }

    /// <summary>Deletes the old records of a running copy.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void MakeRoom(Partition partition)
    {
        partition.Log.Keeper.DeleteReplaced();
        _copies[partition] = _copies[partition] with { MayDelete = false };
        LogCopyingWithoutRoom(partition.TopicPartition, partition.LeaderId);
    }

    /// <summary>Cleans up after a copy, if there was one. Unless it is in sync, the old files may have records that no log has.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void End(Partition partition, bool isInSync)
    {
        _copies.Remove(partition);
        if (isInSync)
        {
            partition.Log.Keeper.DeleteReplaced();
            LogHealed(partition.TopicPartition);
        }

        if (partition.Log.Keeper.EndCopy())
        {
            LogOldRecordsStay(partition.TopicPartition, partition.Log.DirectoryPath);
        }
    }

    /// <summary>Forgets the replicas that this broker no longer has.</summary>
    public void DropDeleted()
    {
        foreach (Partition partition in _copies.Keys.Where(each => each.IsDeleted).ToArray())
        {
            _copies.Remove(partition);
        }
    }

    // Null without room for the old records.
    private bool? TryKeep(Partition partition, int leaderEpoch, long size, bool isLeaderVerified)
    {
        // Records that the leader has too are not worth more than half of the free space.
        if (!HasRoom(partition, isLeaderVerified ? 2 * size : size))
        {
            return null;
        }

        try
        {
            if (!partitions.TryEmpty(partition, leaderEpoch, isLeaderVerified ? OldRecords.KeptUntilInSync : OldRecords.Kept))
            {
                return false;
            }
        }
        catch (StorageFullException)
        {
            // A quota or a lack of inodes does not show in the usable bytes.
            return null;
        }

        LogCopying(partition.TopicPartition, partition.LeaderId, partition.Log.DirectoryPath, isLeaderVerified ? "it is in sync" : "you delete them");
        _copies[partition] = new Copy(size, isLeaderVerified);
        return true;
    }

    // The running copies have yet to take their space. Two log directories can share a volume, so all copies count.
    private bool HasRoom(Partition partition, long bytes)
    {
        long usable = partition.Log.Keeper.UsableBytes;
        long promised = _copies.Sum(each => Math.Max(0, each.Value.FormerSize - each.Key.Log.Size));
        return usable < 0 || bytes + promised + ReservedBytes <= usable;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Copying the damaged log of {Partition} again from broker {LeaderId}. "
        + "Its old records are kept in .damaged files in {Directory} until {Condition}")]
    private partial void LogCopying(TopicPartition partition, int leaderId, string directory, string condition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Copying the damaged log of {Partition} again from broker {LeaderId}. "
        + "Its old records were deleted, because that broker has verified its log and this disk has no room for both")]
    private partial void LogCopyingWithoutRoom(TopicPartition partition, int leaderId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The damaged log of {Partition} cannot be copied again yet. Its old records must be kept, because broker {LeaderId} "
        + "cannot prove that it has them. Make {Bytes} bytes free on that disk. Or give those records up: stop this broker and delete {Directory}")]
    private partial void LogNoRoom(TopicPartition partition, int leaderId, long bytes, string directory);

    [LoggerMessage(Level = LogLevel.Information, Message = "The log of {Partition} is whole again")]
    private partial void LogHealed(TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The copy of {Partition} has ended before it was in sync, so its old records stay in .damaged files in {Directory}. "
        + "Recover those that the log lacks, then delete the files")]
    private partial void LogOldRecordsStay(TopicPartition partition, string directory);

    private sealed record Copy(long FormerSize, bool MayDelete);
}
