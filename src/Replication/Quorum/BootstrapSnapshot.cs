using Compat.Platform.Files;
using Compat.Replication.Metadata;

namespace Compat.Replication.Quorum;

/// <summary>Writes the snapshot that a controller reads at its first start, for a directory that no broker has opened.</summary>
public static class BootstrapSnapshot
{
    /// <summary>Writes the snapshot and makes it durable.</summary>
    /// <param name="storage">The file system.</param>
    /// <param name="logDirectory">The directory of the metadata log.</param>
    /// <param name="voters">The initial voters; empty if the settings name them or the node joins later.</param>
    /// <param name="records">The first records of the cluster.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public static void Write(IStorage storage, string logDirectory, VoterSet voters, IEnumerable<MetadataRecord> records, TimeProvider time)
    {
        string directory = Path.Combine(logDirectory, MetadataLog.TopicPartition.ToString());
        storage.CreateDirectory(directory);
        using var writer = new SnapshotFileWriter(storage, directory, OffsetAndEpoch.Bootstrap, time.GetUtcNow().ToUnixTimeMilliseconds(), voters, time, (_, _) => { });
        writer.Append(records);
        writer.Freeze();
        storage.FlushDirectory(directory);
    }
}
