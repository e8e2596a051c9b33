using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace Compat.Wire.Records.Codecs;

/// <summary>
/// Finds the ends of a gzip stream's members (RFC 1952). The library does not report them, so this decompresses the stream again, byte by
/// byte. Only truncated streams and those with several members need it.
/// </summary>
internal static class GzipMembers
{
    private const int HeaderSize = 10;
    private const int TrailerSize = 8;
    private const byte Deflate = 8;
    private const byte HeaderChecksum = 2;
    private const byte ExtraField = 4;
    private const byte Name = 8;
    private const byte Comment = 16;

    /// <summary>Whether every member is whole. Bytes after the last member are ignored, as in Java.</summary>
    internal static bool AreComplete(ReadOnlyMemory<byte> source)
    {
        for (int member = 0; !source.IsEmpty; member++)
        {
            if (!TrySkipHeader(source.Span, out int size))
            {
                return member > 0;
            }

            size += DeflatedSize(source[size..]) + TrailerSize;
            if (size > source.Length)
            {
                return false;
            }

            source = source[size..];
        }

        return true;
    }

    private static bool TrySkipHeader(ReadOnlySpan<byte> source, out int size)
    {
        size = HeaderSize;
        if (source.Length < HeaderSize || source[0] != 0x1F || source[1] != 0x8B || source[2] != Deflate)
        {
            return false;
        }

        int flags = source[3];
        if ((flags & ExtraField) != 0)
        {
            size += source.Length < size + sizeof(ushort) ? sizeof(ushort) : sizeof(ushort) + BinaryPrimitives.ReadUInt16LittleEndian(source[size..]);
        }

        size += (flags & Name) != 0 ? TextSize(source, size) : 0;
        size += (flags & Comment) != 0 ? TextSize(source, size) : 0;
        size += (flags & HeaderChecksum) != 0 ? sizeof(ushort) : 0;
        return size <= source.Length;
    }

    private static int TextSize(ReadOnlySpan<byte> source, int at) =>
        at < source.Length && source[at..].IndexOf((byte)0) is var length and >= 0 ? length + 1 : source.Length;

    // The library reads a byte only when it needs one. For truncated input, the result is one more than the source's length.
    private static int DeflatedSize(ReadOnlyMemory<byte> source)
    {
        byte[] discarded = ArrayPool<byte>.Shared.Rent(32 * 1024);
        try
        {
            var bytes = new SingleByteStream(source);
            using var stream = new DeflateStream(bytes, CompressionMode.Decompress);
            while (stream.Read(discarded) > 0)
            {
            }

            return bytes.Taken;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(discarded);
        }
    }

    private sealed class SingleByteStream(ReadOnlyMemory<byte> source) : MemoryReadStream(source)
    {
        /// <summary>The number of bytes requested.</summary>
        public int Taken { get; private set; }

        public override int Read(Span<byte> buffer)
        {
            Taken++;
            return base.Read(buffer[..Math.Min(buffer.Length, 1)]);
        }
    }
}
