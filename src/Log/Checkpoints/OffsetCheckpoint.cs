using System.Globalization;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Checkpoints;

/// <summary>A file with one offset per partition of a log directory, in Kafka's format: lines of <c>topic partition offset</c>.</summary>
/// <param name="context">Storage and logger.</param>
/// <param name="path">The file.</param>
/// <param name="offsetOf">The offset of a log; null if the log needs no entry.</param>
internal sealed class OffsetCheckpoint(LogContext context, string path, Func<PartitionLog, long?> offsetOf)
{
    private int? _writtenHash;

    /// <summary>The offsets in the file at startup, except those of logs that were deleted or moved since.</summary>
    public Dictionary<TopicPartition, long> Loaded { get; } = [];

    /// <summary>Whether the file existed and was whole at startup.</summary>
    public bool WasLoaded { get; private set; }

    /// <summary>Reads the file. A damaged file costs time but loses no records: recovery then reads the whole logs.</summary>
    public void Load()
    {
        if (!context.Storage.FileExists(path))
        {
            return;
        }

        List<KeyValuePair<TopicPartition, long>>? entries = CheckpointFile.Read(context.Storage, path, ParseLine);
        WasLoaded = entries is not null;
        if (entries is null)
        {
            LogMessages.CheckpointDamaged(context.Logger, path);
        }

        entries?.ForEach(entry => Loaded[entry.Key] = entry.Value);
    }

    /// <summary>Replaces the file, unless its content is the same as at the last write.</summary>
    /// <param name="unopened">Partitions whose logs are still closed; they keep their offsets.</param>
    /// <param name="logs">The open logs, in the same order each time.</param>
    /// <param name="flush">Whether to return only when the file is durable.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public void Write(IEnumerable<TopicPartition> unopened, IEnumerable<PartitionLog> logs, bool flush)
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
        if (content != _writtenHash)
        {
            // After a failed write the file may have either content.
            _writtenHash = null;
            context.Storage.ReplaceAllText(path, CheckpointFile.Text(offsets, FormatLine), flush);
            _writtenHash = content;
        }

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

    private static string FormatLine(KeyValuePair<TopicPartition, long> entry) =>
        string.Create(CultureInfo.InvariantCulture, $"{entry.Key.Topic} {entry.Key.Partition} {entry.Value}");

    public static KeyValuePair<TopicPartition, long>? ParseLine(string[] fields) =>
        fields.Length == 3
        && int.TryParse(fields[1], CultureInfo.InvariantCulture, out int partition)
        && long.TryParse(fields[2], CultureInfo.InvariantCulture, out long offset)
            ? new KeyValuePair<TopicPartition, long>(new TopicPartition(fields[0], partition), offset)
            : null;
}
