using System.Formats.Tar;
using System.IO.Compression;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Wire.Records;

namespace Compat.Operations.States;

/// <summary>Writes a state file: a tar archive of state.json and then the segments. Its memory does not depend on the segments.</summary>
public static class StateWriter
{
    /// <summary>The endings that <see cref="CompressionOf"/> knows, for messages.</summary>
    public const string Endings = ".tar.zst, .tar.gz or .tar";

    /// <summary>The name of the first entry.</summary>
    internal const string JsonName = "state.json";

    private const int MaxUstarName = 100;

    // Above this, speed matters more than the last few percent of size.
    private const long LargeBytes = 16 << 20;

    /// <summary>The compression that a file name's extension selects; null if it is not the extension of a state file.</summary>
    public static CompressionType? CompressionOf(string path)
    {
        if (Has(".tar.zst") || Has(".tzst"))
        {
            return CompressionType.Zstd;
        }

        if (Has(".tar.gz") || Has(".tgz"))
        {
            return CompressionType.Gzip;
        }

        return Has(".tar") ? CompressionType.None : null;

        bool Has(string ending) => path.EndsWith(ending, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Writes a file that only its owner may read. It gets its name when it is complete, and a failure leaves nothing.</summary>
    /// <returns>The file's length.</returns>
    /// <exception cref="IOException">The ending is unknown, or the file cannot be written.</exception>
    public static long WriteFile(SavedState state, string path, long nowMs, CancellationToken cancellation = default)
    {
        using var file = new PendingFile(path);
        CompressionType compression = CompressionOf(path) ?? throw new IOException($"The name of a state must end with {Endings}.");
        Write(state, file.Stream, compression, nowMs, cancellation);
        return file.Complete();
    }

    /// <summary>Writes to a stream, which stays open.</summary>
    /// <param name="state">The state. Each segment needs its content.</param>
    /// <param name="output">The stream.</param>
    /// <param name="compression">Zstd, gzip or none.</param>
    /// <param name="nowMs">The time of the archive's entries.</param>
    /// <param name="cancellation">Stops the writing.</param>
    /// <exception cref="StateFileException">No reader would accept the state's description. Nothing is written then.</exception>
    public static void Write(
        SavedState state, Stream output, CompressionType compression, long nowMs, CancellationToken cancellation = default)
    {
        using var json = new NativeBuffer();
        StateJson.Write(state, json);
        StateReader.CheckJsonLength(json.Count);
        StateValidation.Check(state);

        using (Stream? packer = OpenPacker(output, compression, isLarge: state.SegmentBytes > LargeBytes))
        {
            var tar = new TarWriter(packer ?? output, leaveOpen: true);
            WriteEntry(tar, JsonName, json.Count, ReadJson, nowMs, cancellation);
            foreach ((string name, SavedSegment segment) in EntriesOf(state))
            {
                WriteEntry(tar, name, segment.Length, segment.Content!, nowMs, cancellation);
            }

            // This writes the end marker, which an archive must not get after a failure.
            tar.Dispose();
            (packer as ZstdOutput)?.Finish();
        }

        output.Flush();

        int ReadJson(Span<byte> destination, long position)
        {
            json.Written.Span.Slice((int)position, destination.Length).CopyTo(destination);
            return destination.Length;
        }
    }

    /// <summary>A segment's name in the archive, which is its path in a data directory.</summary>
    internal static string NameOf(SavedTopic topic, int partition, SavedSegment segment) =>
        $"{topic.Name}-{partition}/{segment.BaseOffset:D20}.log";

    /// <summary>All segments in the order of the archive.</summary>
    internal static IEnumerable<(string Name, SavedSegment Segment)> EntriesOf(SavedState state)
    {
        foreach (SavedTopic topic in state.Topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                foreach (SavedSegment segment in topic.Partitions[index].Segments)
                {
                    yield return (NameOf(topic, index, segment), segment);
                }
            }
        }
    }

    private static Stream? OpenPacker(Stream output, CompressionType compression, bool isLarge) => compression switch
    {
        CompressionType.Zstd => new ZstdOutput(output, isLarge ? 1 : 3),
        CompressionType.Gzip => new GZipStream(output, isLarge ? CompressionLevel.Fastest : CompressionLevel.Optimal, leaveOpen: true),
        _ => null,
    };

    private static void WriteEntry(
        TarWriter tar, string name, long length, SegmentContent content, long nowMs, CancellationToken cancellation)
    {
        // A pax header takes another kilobyte.
        TarEntry entry = name.Length > MaxUstarName
            ? new PaxTarEntry(TarEntryType.RegularFile, name)
            : new UstarTarEntry(TarEntryType.RegularFile, name);
        using var data = new EntryContent(name, length, content, cancellation);
        entry.Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        entry.ModificationTime = DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(nowMs / 1000, 0, uint.MaxValue));
        entry.DataStream = data;
        tar.WriteEntry(entry);
    }
}
