using System.IO.Compression;
using Compat.Log.Segments;
using Compat.Platform.Network;
using Compat.Wire.Records;

namespace Compat.Log.States;

/// <summary>Writes a state file: a tar archive of state.json and then the segments. Its memory does not depend on the segments.</summary>
public static class StateWriter
{
    /// <summary>The endings that <see cref="CompressionOf"/> knows, for messages.</summary>
    public const string Endings = ".tar.zst, .tar.gz or .tar";

    /// <summary>The name of the first entry.</summary>
    internal const string JsonName = "state.json";

    // Above this, speed matters more than the last few percent of size.
    private const long LargeBytes = 16 << 20;

    /// <summary>The compression that a file name's extension selects; null if it is not the extension of a state file.</summary>
    public static CompressionType? CompressionOf(string path)
    {
        return Has(".tar.zst") || Has(".tzst") ? CompressionType.Zstd : Has(".tar.gz") || Has(".tgz") ? CompressionType.Gzip : Has(".tar") ? CompressionType.None : null;

        bool Has(string ending) => path.EndsWith(ending, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Writes a file that only its owner may read. It gets its name when it is complete, and a failure leaves nothing.</summary>
    /// <returns>The file's length.</returns>
    /// <exception cref="IOException">The ending is unknown, or the file cannot be written.</exception>
    public static long WriteFile(SavedState state, string path, long nowMs, CancellationToken cancellation = default)
    {
        using var file = new PendingFile(path);
        Write(state, file.Stream, CompressionOf(path) ?? throw new IOException($"The name of a state must end with {Endings}."), nowMs, cancellation);
        return file.Complete();
    }

    /// <summary>Writes to a stream, which stays open.</summary>
    /// <param name="state">The state. Each segment needs its content.</param>
    /// <param name="output">The stream.</param>
    /// <param name="compression">Zstd, gzip or none.</param>
    /// <param name="nowMs">The time of the archive's entries.</param>
    /// <param name="cancellation">Stops the writing.</param>
    /// <exception cref="StateFileException">No reader would accept the state's description. Nothing is written then.</exception>
    public static void Write(SavedState state, Stream output, CompressionType compression, long nowMs, CancellationToken cancellation = default)
    {
        using var json = new NativeBuffer();
        StateJsonWriter.Write(state, json);
        StateReader.CheckJsonLength(json.Count);
        StateJsonReader.Read(json.Written);

        bool isLarge = state.SegmentBytes > LargeBytes;
        using (Stream? packer = compression switch
        {
            CompressionType.Zstd => new ZstdOutput(output, isLarge ? 1 : 3),
            CompressionType.Gzip => new GZipStream(output, isLarge ? CompressionLevel.Fastest : CompressionLevel.Optimal, leaveOpen: true),
            _ => null,
        })
        {
            Stream tar = packer ?? output;
            Tar.WriteHeader(tar, JsonName, json.Count, nowMs / 1000);
            tar.Write(json.Written.Span);
            Tar.WritePadding(tar, json.Count);
            WriteSegments(state, tar, nowMs / 1000, cancellation);
            Tar.WriteEnd(tar);
            (packer as ZstdOutput)?.Finish();
        }

        output.Flush();
    }

    /// <summary>A segment's name in the archive, which is its path in a data directory.</summary>
    internal static string NameOf(SavedTopic topic, int partition, SavedSegment segment) => $"{topic.Name}-{partition}/{LogFileNames.Name(segment.BaseOffset, LogFileNames.LogSuffix)}";

    private static void WriteSegments(SavedState state, Stream tar, long nowSeconds, CancellationToken cancellation)
    {
        byte[] buffer = new byte[256 << 10];
        foreach (SavedTopic topic in state.Topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                foreach (SavedSegment segment in topic.Partitions[index].Segments)
                {
                    string name = NameOf(topic, index, segment);
                    Tar.WriteHeader(tar, name, segment.Length, nowSeconds);
                    for (long position = 0; position < segment.Length;)
                    {
                        cancellation.ThrowIfCancellationRequested();
                        int count = segment.Content!(buffer.AsSpan(0, (int)Math.Min(buffer.Length, segment.Length - position)), position);
                        tar.Write(count > 0 ? buffer.AsSpan(0, count) : throw new IOException($"The segment {name} became shorter while it was copied. Try again."));
                        position += count;
                    }

                    Tar.WritePadding(tar, segment.Length);
                }
            }
        }
    }
}
