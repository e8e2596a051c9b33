using Compat.Operations.States;
using Compat.Platform.Files;

namespace Compat.Seeding.Saving;

/// <summary>
/// Refuses a restore that cannot fit, before it changes anything. One that passes may still fill a disk, and is then rolled back.
/// </summary>
internal static class RestoreSpace
{
    private const long Megabyte = 1_000_000;

    // For the metadata log and the checkpoints of a start.
    private const long ReserveBytes = Megabyte;

    // A replica has several small files, and each takes a block.
    private const long BytesPerReplica = 16 << 10;

    /// <summary>The bytes of all replicas of the topics that a restore loads, less those that it removes first.</summary>
    public static long GrowthOf(SavedState next, RestoreMode mode, FrozenCluster present, int brokers)
    {
        long bytes = 0;
        foreach (SavedTopic topic in next.Topics.Where(topic => mode != RestoreMode.Add || !present.HasTopic(topic.Name)))
        {
            int replicas = Math.Clamp(topic.ReplicationFactor, 1, Math.Max(brokers, present.Nodes));
            bytes += replicas * topic.Partitions.Sum(partition => BytesPerReplica + partition.Segments.Sum(segment => segment.Length));
        }

        return mode == RestoreMode.Add ? bytes : bytes - present.TopicLogs.Sum(log => BytesPerReplica + log.Bytes);
    }

    /// <exception cref="StorageFullException">The volumes of the directories have too little space together.</exception>
    public static void Demand(IStorage storage, IReadOnlyList<string> directories, long growth)
    {
        // Directories on one volume report the same figures. Some network file systems report none.
        List<StorageVolume> volumes = [.. directories.Select(storage.Volume).Distinct()];
        if (volumes.Exists(volume => volume.TotalBytes <= 0 || volume.UsableBytes < 0))
        {
            return;
        }

        double lacking = Math.Max(growth, 0) + ReserveBytes - volumes.Sum(volume => (double)volume.UsableBytes);
        if (lacking > 0)
        {
            throw new StorageFullException(
                $"The restore needs at least {Math.Ceiling(lacking / Megabyte)} MB more disk space in {directories[0]}. "
                + $"Delete the files {UndoHistory.Names} there that you do not need.");
        }
    }
}
