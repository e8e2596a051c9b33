using Compat.Wire.Records;

namespace Compat.Tools.Dumping;

/// <summary>Reads the batches of a segment or metadata snapshot by position. It tolerates damage and owns the stream.</summary>
internal sealed class SegmentFile(Stream stream) : IDisposable
{
    private const int SmallestOldMessage = 26;

    private byte[] _buffer = new byte[RecordBatch.HeaderSize];

    /// <summary>The length when the file was opened. A running broker may append to it meanwhile.</summary>
    public long Length { get; } = stream.Length;

    /// <summary>Reads a header; false if no whole batch lies between <paramref name="position"/> and <paramref name="end"/>.</summary>
    /// <exception cref="FormatException">The position holds a message of an old format.</exception>
    public bool TryReadHeader(long position, long end, out RecordBatchHeader header)
    {
        header = default;
        long left = Math.Min(end, Length) - position;
        if (position < 0 || left < SmallestOldMessage)
        {
            return false;
        }

        stream.Position = position;
        stream.ReadExactly(_buffer, 0, (int)Math.Min(left, RecordBatch.HeaderSize));
        header = RecordBatchHeader.Read(_buffer);
        if (header.Magic is 0 or 1 && header.SizeInBytes >= SmallestOldMessage && header.SizeInBytes <= left)
        {
            throw new FormatException($"Position {position} has magic {header.Magic}. This tool does not read the message formats from before Kafka 0.11.");
        }

        return header.Magic == RecordBatch.CurrentMagic && header.SizeInBytes >= RecordBatch.HeaderSize && header.SizeInBytes <= Math.Min(left, Array.MaxLength);
    }

    /// <summary>Whether only zeros follow a position, as in the active segment of a running or killed broker.</summary>
    public bool EndsWithZeros(long position)
    {
        byte[] chunk = new byte[64 << 10];
        stream.Position = position;
        while (stream.Read(chunk) is > 0 and int read)
        {
            if (chunk.AsSpan(0, read).ContainsAnyExcept((byte)0))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Reads the batch whose header was read last. It is valid until the next read.</summary>
    public RecordBatch ReadBatch(in RecordBatchHeader header)
    {
        int size = (int)header.SizeInBytes;
        if (size > _buffer.Length)
        {
            Array.Resize(ref _buffer, size);
        }

        stream.ReadExactly(_buffer, RecordBatch.HeaderSize, size - RecordBatch.HeaderSize);
        return new RecordBatch(_buffer.AsMemory(0, size));
    }

    public void Dispose() => stream.Dispose();
}
