using System.Text;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Checkpoints;

/// <summary>An <see cref="OffsetFile"/> of a log directory.</summary>
/// <param name="context">Storage and logger.</param>
/// <param name="path">The file.</param>
/// <param name="offsetOf">The offset of a log; null if the log needs no entry.</param>
internal sealed class OffsetCheckpoint(LogContext context, string path, Func<PartitionLog, long?> offsetOf)
{
    private int? _writtenHash;

    /// <summary>The offsets in the file at startup, except those of logs that were deleted or moved since.</summary>
    public Dictionary<TopicPartition, long> Loaded { get; } = [];

    /// <summary>Whether these are the log start offsets, which the records cannot restore.</summary>
    public bool HasStartOffsets { get; init; }

    /// <summary>The file's condition at startup.</summary>
    public CheckpointState State { get; private set; } = CheckpointState.Missing;

    /// <summary>Whether the file existed and was whole at startup.</summary>
    public bool WasLoaded => State is not (CheckpointState.Missing or CheckpointState.Damaged);

    /// <summary>Whether this process has written the file.</summary>
    public bool WasWritten
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Reads the file. Damage loses no records, because none of the file's offsets is used then.</summary>
    public void Load(bool wasCleanlyShutDown)
    {
        OffsetFile file = HasStartOffsets ? OffsetFile.ReadStartOffsets(context.Storage, path, wasCleanlyShutDown) : OffsetFile.Read(context.Storage, path);
        State = file.State;
        file.Offsets.ForEach(entry => Loaded[entry.Key] = entry.Value);
        if (State == CheckpointState.Damaged && !HasStartOffsets)
        {
            LogMessages.CheckpointDamaged(context.Logger, path);
        }
    }

    /// <summary>Replaces the files of one directory whose content differs from the last write. Their flushes run together.</summary>
    /// <param name="context">Storage and flush threads.</param>
    /// <param name="directory">The log directory.</param>
    /// <param name="checkpoints">Its checkpoints.</param>
    /// <param name="unopened">Partitions whose logs are still closed; they keep their offsets.</param>
    /// <param name="logs">The open logs, in the same order each time.</param>
    /// <param name="flush">Whether to return only when the files are durable.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public static void Write(
        LogContext context, string directory, OffsetCheckpoint[] checkpoints, IEnumerable<TopicPartition> unopened, IEnumerable<PartitionLog> logs, bool flush)
    {
        List<Replacement> changed = [.. checkpoints.Select(checkpoint => checkpoint.FindReplacement(unopened, logs)).OfType<Replacement>()];
        List<Action> writes = changed.ConvertAll<Action>(each => () => context.Storage.WriteReplacement(each.Path, each.Content, flush));
        if (flush)
        {
            context.Flushes.RunTogether(directory, writes);
        }
        else
        {
            writes.ForEach(write => write());
        }

        changed.ForEach(each => context.Storage.PutReplacementInPlace(each.Path));
        if (flush && changed.Count > 0)
        {
            context.Storage.FlushDirectory(directory);
        }

        foreach (Replacement each in changed)
        {
            each.Checkpoint._writtenHash = each.Hash;
            each.Checkpoint.WasWritten = true;
        }
    }

    private Replacement? FindReplacement(IEnumerable<TopicPartition> unopened, IEnumerable<PartitionLog> logs)
    {
        List<KeyValuePair<TopicPartition, long>> offsets = [];
        HashCode hash = default;
        foreach (TopicPartition partition in unopened)
        {
            Add(partition, Loaded.TryGetValue(partition, out long offset) ? offset : null);
        }

        foreach (PartitionLog log in logs)
        {
            long? current = offsetOf(log);
            if (current > 0)
            {
                log.WasCheckpointed = true;
            }

            Add(log.TopicPartition, current);
        }

        int content = hash.ToHashCode();
        if (content == _writtenHash)
        {
            return null;
        }

        // After a failed write the file may have either content.
        _writtenHash = null;
        return new Replacement(this, path, Encoding.UTF8.GetBytes(OffsetFile.Text(offsets)), content);

        void Add(TopicPartition partition, long? offset)
        {
            if (offset is { } value)
            {
                offsets.Add(new(partition, value));
                hash.Add(partition);
                hash.Add(value);
            }
        }
    }

    private sealed record Replacement(OffsetCheckpoint Checkpoint, string Path, byte[] Content, int Hash);
}
