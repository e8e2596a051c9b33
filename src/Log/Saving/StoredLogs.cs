using Compat.Log.Checkpoints;
using Compat.Log.Files;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Saving;

/// <summary>Reads the logs of a stopped broker without opening them, because recovery and retention depend on settings that only the broker knows.</summary>
public static class StoredLogs
{
    /// <summary>Takes the lock of a log directory; null if a broker has it.</summary>
    public static IDisposable? TryLock(IStorage storage, string directory) => storage.TryLock(Path.Combine(directory, LogDirectory.LockName));

    /// <summary>The logs of a log directory, including the metadata log. The caller holds the directory's lock.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static List<FrozenLog> Read(IStorage storage, string directory, int nodeId, Uuid directoryId = default)
    {
        var checkpoint = OffsetFile.ReadStartOffsets(storage, Path.Combine(directory, LogDirectory.StartOffsetsName), WasCleanlyShutDown(storage, directory));
        Dictionary<TopicPartition, long> starts = OffsetsAboveZero(checkpoint);
        Dictionary<TopicPartition, long> ends = ReadEndOffsets(storage, directory);
        List<FrozenLog> logs = [];
        bool hasStartCopies = false;
        foreach (StorageEntry entry in storage.List(directory))
        {
            if (!entry.IsDirectory || !LogDirectoryName.TryParse(entry.Name, out TopicPartition partition, out LogDirectoryKind kind) || kind != LogDirectoryKind.Current)
            {
                continue;
            }

            LogFolder folder = new(Path.Combine(directory, entry.Name));
            if (DirectoryRemoval.WasInterrupted(storage, folder.Path))
            {
                continue;
            }

            // This completes a segment swap that a crash interrupted, as the next startup would.
            var content = LogDirectoryContent.Read(storage, folder);
            List<long> offsets = content.OffsetsOf(LogFileNames.LogSuffix);
            List<FrozenSegment> segments = [];
            foreach (long offset in offsets)
            {
                string name = LogFileNames.Name(offset, LogFileNames.LogSuffix);
                segments.Add(new FrozenSegment(storage, folder.File(name), offset, (int)Math.Min(content.LengthOf(name), int.MaxValue)));
            }

            long copiedStart = content.Has(LogFiles.StartOffset.Name) ? new StartOffsetCopy(storage, folder).Load() : 0;
            long start = Math.Max(Math.Max(starts.GetValueOrDefault(partition), copiedStart), offsets.Count > 0 ? offsets[0] : 0);
            hasStartCopies |= copiedStart > 0;
            Uuid topicId = PartitionMetadataFile.Read(storage, folder.File(LogFiles.TopicId.Name));

            // Compaction may have removed the last batches before an empty segment.
            long end = ends.GetValueOrDefault(partition);
            bool endsWithEmptySegment = offsets.Count > 0 && offsets[^1] >= end;
            logs.Add(new FrozenLog(nodeId, partition, topicId, start, segments)
            {
                DirectoryId = directoryId,
                KnownEndOffset = endsWithEmptySegment ? 0 : end,
                MayBeTorn = !ends.ContainsKey(partition),
            });
        }

        // Apache Kafka and earlier releases leave no copies.
        logs.ForEach(log => log.IsStartUnknown = checkpoint.State == CheckpointState.Damaged && !hasStartCopies);
        return logs;
    }

    /// <summary>
    /// The end offsets above 0 at a clean shutdown. After a kill there are none, because the checkpoint may be outdated.
    /// </summary>
    public static Dictionary<TopicPartition, long> ReadEndOffsets(IStorage storage, string directory) =>
        WasCleanlyShutDown(storage, directory)
            ? OffsetsAboveZero(OffsetFile.Read(storage, Path.Combine(directory, LogDirectory.RecoveryPointsName)))
            : RestartMarker.Read(storage, directory)?.EndOffsets ?? [];

    /// <summary>Removes the files of deleted logs. The caller holds the directory's lock.</summary>
    public static void PurgeDeleted(IStorage storage, string directory)
    {
        foreach (StorageEntry entry in storage.List(directory))
        {
            if (entry.IsDirectory && LogDirectoryName.TryParse(entry.Name, out _, out LogDirectoryKind kind)
                && kind == LogDirectoryKind.Deleted)
            {
                storage.DeleteDirectory(Path.Combine(directory, entry.Name));
            }
        }
    }

    private static bool WasCleanlyShutDown(IStorage storage, string directory) => storage.FileExists(Path.Combine(directory, CleanShutdownFile.FileName));

    private static Dictionary<TopicPartition, long> OffsetsAboveZero(OffsetFile checkpoint)
    {
        Dictionary<TopicPartition, long> offsets = [];
        foreach ((TopicPartition partition, long offset) in checkpoint.Offsets)
        {
            if (offset > 0)
            {
                offsets[partition] = offset;
            }
        }

        return offsets;
    }
}
