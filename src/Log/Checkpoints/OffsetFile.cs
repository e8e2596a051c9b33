using System.Globalization;
using System.Text;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;
using Entry = System.Collections.Generic.KeyValuePair<Compat.Wire.TopicPartition, long>;

namespace Compat.Log.Checkpoints;

/// <summary>The content of a checkpoint with one offset per partition, in Kafka's format: lines of <c>topic partition offset</c>.</summary>
/// <remarks>
/// A checksum is a last entry with a name that no topic can have. Apache Kafka and earlier releases never look it up, and drop it when they
/// replace the file. So it cannot outlive the offsets that it covers.
/// </remarks>
/// <param name="State">The file's condition.</param>
/// <param name="Offsets">The entries without the checksum; none if the file is damaged.</param>
internal sealed record OffsetFile(CheckpointState State, List<Entry> Offsets)
{
    private const string ChecksumName = "(crc32c)";

    /// <exception cref="IOException">The device fails.</exception>
    public static OffsetFile Read(IStorage storage, string path)
    {
        if (!storage.FileExists(path) || storage.ReadAllText(path) is not { } text)
        {
            return new(CheckpointState.Missing, []);
        }

        if (CheckpointFile.Parse(text, ParseLine) is not { } entries)
        {
            return new(CheckpointState.Damaged, []);
        }

        // Either parenthesis identifies the checksum, so that a changed name does not hide it.
        if (!entries.Exists(entry => entry.Key.Topic.AsSpan().ContainsAny('(', ')')))
        {
            return new(text.AsSpan().Trim().Contains('\n') ? CheckpointState.Unverified : CheckpointState.Empty, entries);
        }

        List<Entry> offsets = entries[..^1];
        return ChecksumOf(offsets).Equals(entries[^1]) ? new(CheckpointState.Verified, offsets) : new(CheckpointState.Damaged, []);
    }

    /// <summary>Reads the checkpoint of log start offsets. Every clean shutdown leaves a whole one, also that of Apache Kafka.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static OffsetFile ReadStartOffsets(IStorage storage, string path, bool wasCleanlyShutDown)
    {
        OffsetFile file = Read(storage, path);
        return wasCleanlyShutDown && file.State is CheckpointState.Missing or CheckpointState.Empty ? file with { State = CheckpointState.Damaged } : file;
    }

    public static string Text(List<Entry> offsets) => CheckpointFile.Text([.. offsets, ChecksumOf(offsets)], FormatLine);

    public static Entry? ParseLine(string[] fields) =>
        fields.Length == 3
        && int.TryParse(fields[1], CultureInfo.InvariantCulture, out int partition)
        && long.TryParse(fields[2], CultureInfo.InvariantCulture, out long offset)
            ? new Entry(new TopicPartition(fields[0], partition), offset)
            : null;

    private static Entry ChecksumOf(List<Entry> offsets) =>
        new(new TopicPartition(ChecksumName, 0), Crc32C.Compute(Encoding.UTF8.GetBytes(CheckpointFile.Text(offsets, FormatLine))));

    private static string FormatLine(Entry entry) =>
        string.Create(CultureInfo.InvariantCulture, $"{entry.Key.Topic} {entry.Key.Partition} {entry.Value}");
}
