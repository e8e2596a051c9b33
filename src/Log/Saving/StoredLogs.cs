using Compat.Log.Checkpoints;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Log.Storage;
using Compat.Wire;

namespace Compat.Log.Saving;

/// <summary>Reads the logs of a stopped broker without opening them, because recovery and retention depend on settings that only the broker knows.</summary>
public static class StoredLogs
{
    /// <summary>Takes the lock of a log directory; null if a broker has it.</summary>
    public static IDisposable? TryLock(IStorage storage, string directory) => storage.TryLock(Path.Combine(directory, LogDirectory.LockName));

    /// <summary>The logs of a log directory, including the metadata log. The caller holds the directory's lock.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static List<FrozenLog> Read(IStorage storage, string directory, int nodeId)
    {
        Dictionary<TopicPartition, long> starts = [];
        string checkpoint = Path.Combine(directory, LogDirectory.StartOffsetsName);
        if (storage.FileExists(checkpoint))
        {
            CheckpointFile.Read(storage, checkpoint, OffsetCheckpoint.ParseLine)?.ForEach(entry => starts[entry.Key] = entry.Value);
        }

        List<FrozenLog> logs = [];
        foreach (StorageEntry entry in storage.List(directory))
        {
            if (!entry.IsDirectory || !LogDirectoryName.TryParse(entry.Name, out TopicPartition partition, out LogDirectoryKind kind) || kind != LogDirectoryKind.Current)
            {
                continue;
            }

            // This completes a segment swap that a crash interrupted, as the next startup would.
            LogFolder folder = new(Path.Combine(directory, entry.Name));
            var content = LogDirectoryContent.Read(storage, folder);
            List<long> offsets = content.OffsetsOf(LogFileNames.LogSuffix);
            List<FrozenSegment> segments = [];
            foreach (long offset in offsets)
            {
                string name = LogFileNames.Name(offset, LogFileNames.LogSuffix);
                segments.Add(new FrozenSegment(storage, folder.File(name), (int)Math.Min(content.LengthOf(name), int.MaxValue)));
            }

            long start = Math.Max(starts.GetValueOrDefault(partition), offsets.Count > 0 ? offsets[0] : 0);
            logs.Add(new FrozenLog(nodeId, partition, PartitionMetadataFile.Read(storage, folder.File(PartitionMetadataFile.FileName)), start, segments));
        }

        return logs;
    }
}
