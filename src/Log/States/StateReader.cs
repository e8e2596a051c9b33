using System.Buffers.Binary;
using Compat.Platform.Network;
using Compat.Wire.Records;
using static Compat.Log.States.StateFileException;

namespace Compat.Log.States;

/// <summary>Receives complete batches of one partition in offset order. It may modify them, but must not keep the memory.</summary>
public delegate void BatchSink(SavedTopic topic, int partition, Memory<byte> batches);

/// <summary>A state file that has been checked completely. Its memory depends on state.json and the largest batch, not on the segments.</summary>
public sealed class StateReader
{
    /// <summary>The limit of state.json.</summary>
    public const int MaxJsonBytes = 128 << 20;

    /// <summary>The limit of one batch.</summary>
    public const int MaxBatchBytes = 256 << 20;

    // Small enough to stay in the processor's cache from decompression to the write.
    private const int ChunkBytes = 256 << 10;

    // tar fills its last record with zeros, and macOS adds small files with attributes.
    private const int MaxIgnoredBytes = 1 << 20;

    private readonly Func<Stream> _open;

    private StateReader(Func<Stream> open, SavedState state) => (_open, State) = (open, state);

    /// <summary>The content of state.json.</summary>
    public SavedState State { get; }

    /// <summary>Reads a whole file and checks its names, lengths, offsets and checksums.</summary>
    /// <param name="open">Opens the file at its start. It is called for each pass, and the reader closes the stream.</param>
    /// <param name="cancellation">Stops the check.</param>
    /// <exception cref="StateFileException">The file is damaged, or has a newer format.</exception>
    public static StateReader Check(Func<Stream> open, CancellationToken cancellation = default)
    {
        var reader = new StateReader(open, ReadState(open));
        reader.ReadSegments(sink: null, cancellation);
        return reader;
    }

    /// <summary>Reads only state.json.</summary>
    /// <exception cref="StateFileException">The file is damaged, or has a newer format.</exception>
    public static SavedState ReadState(Func<Stream> open)
    {
        using Stream tar = Unpacked.Open(open());
        while (Tar.ReadHeader(tar, out long length) is { } name)
        {
            if (name == StateWriter.JsonName)
            {
                CheckJsonLength(length);
                using var json = new NativeBuffer();
                Tar.Read(tar, json.Append((int)length));
                return StateJsonReader.Read(json.Written);
            }

            // A user has packed the files again, in another order.
            Skip(tar, length);
        }

        throw new StateFileException("The archive has no state.json. A state is a file that compat save or compat pull wrote.");
    }

    /// <summary>
    /// Reads the file again and passes on the batches as a new log needs them (<see cref="LoadedPartition"/>). The sink sets the leader epoch and the partition's
    /// start. A partition whose start is its end may get no batch.
    /// </summary>
    /// <param name="sink">Receives the batches.</param>
    /// <param name="nowMs">The time of the markers that end open transactions.</param>
    /// <param name="cancellation">Stops the reading.</param>
    /// <exception cref="StateFileException">The file has changed since the check.</exception>
    public void Load(BatchSink sink, long nowMs, CancellationToken cancellation = default)
    {
        foreach (LoadedPartition partition in ReadSegments(sink, cancellation))
        {
            partition.Finish(sink, State.CommittedProducers, nowMs);
        }
    }

    internal static void CheckJsonLength(long length)
    {
        if (length > MaxJsonBytes)
        {
            throw new StateFileException($"state.json has {length} bytes, and the limit is {MaxJsonBytes}.");
        }
    }

    private List<LoadedPartition> ReadSegments(BatchSink? sink, CancellationToken cancellation)
    {
        List<LoadedPartition> partitions = [];
        Dictionary<string, LoadedPartition> missing = [];
        foreach (SavedTopic topic in State.Topics)
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                partitions.Add(new LoadedPartition(topic, index));
                foreach (SavedSegment segment in topic.Partitions[index].Segments)
                {
                    missing.Add(StateWriter.NameOf(topic, index, segment), partitions[^1]);
                }
            }
        }

        using Stream tar = Unpacked.Open(_open());
        using var buffer = new NativeBuffer();
        bool hasJson = false;
        while (Tar.ReadHeader(tar, out long length) is { } name)
        {
            if (missing.Remove(name, out LoadedPartition? partition))
            {
                partition.BeginSegment(name, length);
                ReadSegment(tar, name, length, partition, buffer, sink, cancellation);
            }
            else if ((name == StateWriter.JsonName && !hasJson) || (name.AsSpan(name.LastIndexOf('/') + 1).StartsWith("._") && length <= MaxIgnoredBytes))
            {
                hasJson |= name == StateWriter.JsonName;
                Skip(tar, length);
            }
            else
            {
                throw new StateFileException($"The entry {Quote(name)} appears twice, or state.json does not list it.");
            }
        }

        foreach (string name in missing.Keys)
        {
            throw new StateFileException($"The segment {name} is missing, although state.json lists it.");
        }

        // The checksum of the compression follows the archive's end.
        buffer.Count = 0;
        return tar.ReadAtLeast(buffer.Append(MaxIgnoredBytes), MaxIgnoredBytes, throwOnEndOfStream: false) < MaxIgnoredBytes
            ? partitions
            : throw new StateFileException("The file has more data after the end of its archive.");
    }

    private static void ReadSegment(Stream tar, string name, long length, LoadedPartition partition, NativeBuffer buffer, BatchSink? sink, CancellationToken cancellation)
    {
        buffer.Count = 0;
        long needed = 0;
        for (long unread = length; unread > 0;)
        {
            cancellation.ThrowIfCancellationRequested();
            int count = (int)Math.Min(unread, Math.Max(ChunkBytes, needed - buffer.Count));
            Tar.Read(tar, buffer.Append(count));
            unread -= count;

            Memory<byte> rest = buffer.Written;
            int whole = 0;
            for (needed = 0; rest.Length - whole >= RecordBatch.LogOverhead; whole += (int)needed, needed = 0)
            {
                needed = RecordBatch.LogOverhead + (long)BinaryPrimitives.ReadInt32BigEndian(rest.Span[(whole + sizeof(long))..]);
                if (needed is < RecordBatch.HeaderSize or > MaxBatchBytes)
                {
                    throw new StateFileException($"The segment {name} is damaged: a batch claims {needed} bytes.");
                }

                if (needed > rest.Length - whole)
                {
                    break;
                }

                partition.Check(name, rest.Span.Slice(whole, (int)needed));
            }

            if (sink is not null)
            {
                partition.Pass(rest[..whole], sink);
            }

            rest[whole..].CopyTo(rest);
            buffer.Count -= whole;
        }

        if (buffer.Count > 0)
        {
            throw new StateFileException($"The segment {name} is damaged: its last batch is incomplete.");
        }

        Tar.ReadPadding(tar, length);
    }

    internal static void Skip(Stream tar, long length)
    {
        Span<byte> ignored = stackalloc byte[16 << 10];
        for (long unread = length; unread > 0; unread -= ignored.Length)
        {
            Tar.Read(tar, ignored[..(int)Math.Min(unread, ignored.Length)]);
        }

        Tar.ReadPadding(tar, length);
    }
}
