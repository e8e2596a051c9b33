using System.IO.Hashing;
using Compat.Wire.Records.Codecs;
using static Compat.Wire.Records.LegacyMessages;

namespace Compat.Wire.Records;

/// <summary>The fields of a message before its key. A null key has the length -1, and a null value has 0 bytes.</summary>
internal readonly record struct LegacyHeader(long Offset, uint Crc, byte Magic, byte Attributes, long Timestamp, int KeyLength, int ValueBytes)
{
    public CompressionType Codec => (CompressionType)(Attributes & CodecBits);

    public int KeyBytes => Math.Max(KeyLength, 0);
}

/// <summary>Parses messages of magic 0 and 1 in pieces, so that no message has to fit into memory.</summary>
/// <param name="start">The first bytes.</param>
/// <param name="more">The following bytes; null if there are none.</param>
/// <param name="crc">Accumulates the checksum of the current message.</param>
internal ref struct LegacyMessageReader(ReadOnlySpan<byte> start, CodecReader? more, Crc32 crc)
{
    private ReadOnlySpan<byte> _chunk = start;

    public int BytesRead { get; private set; }

    public bool HasMore()
    {
        if (_chunk.IsEmpty && more is not null)
        {
            _chunk = more.ReadChunk();
        }

        return !_chunk.IsEmpty;
    }

    public LegacyHeader ReadHeader()
    {
        long offset = ReadNumber(sizeof(long));
        int length = (int)ReadNumber(sizeof(int));
        uint checksum = (uint)ReadNumber(sizeof(uint));
        crc.Reset();
        byte magic = (byte)ReadNumber(1);
        Require(magic < RecordBatch.CurrentMagic, "holds another format");
        byte attributes = (byte)ReadNumber(1);
        long timestamp = magic == 0 ? RecordBatch.NoTimestamp : ReadNumber(sizeof(long));
        int keyLength = ReadLength();
        long valueBytes = (long)length + RecordBatch.LogOverhead - KeyPosition(magic) - Math.Max(keyLength, 0) - sizeof(int);
        Require(valueBytes >= 0, "is incomplete");
        return new LegacyHeader(offset, checksum, magic, attributes, timestamp, keyLength, (int)valueBytes);
    }

    /// <summary>The length that follows the key; -1 for a null value.</summary>
    public int ReadValueLength(LegacyHeader header)
    {
        int length = ReadLength();
        Require(Math.Max(length, 0) == header.ValueBytes, "has lengths that do not add up");
        return length;
    }

    /// <summary>Call it after the value.</summary>
    public readonly void VerifyChecksum(LegacyHeader header) => Require(crc.GetCurrentHashAsUInt32() == header.Crc, "has a wrong checksum");

    /// <summary>At least one byte. The piece is valid until the next read.</summary>
    public ReadOnlySpan<byte> ReadPiece(int maxBytes)
    {
        Require(HasMore(), "is incomplete");
        ReadOnlySpan<byte> piece = _chunk[..Math.Min(maxBytes, _chunk.Length)];
        _chunk = _chunk[piece.Length..];
        BytesRead += piece.Length;
        crc.Append(piece);
        return piece;
    }

    public void Skip(int count)
    {
        while (count > 0)
        {
            count -= ReadPiece(count).Length;
        }
    }

    private int ReadLength() => Math.Max((int)ReadNumber(sizeof(int)), -1);

    // A number can span two chunks.
    private long ReadNumber(int size)
    {
        long number = 0;
        while (size > 0)
        {
            ReadOnlySpan<byte> piece = ReadPiece(size);
            size -= piece.Length;
            foreach (byte each in piece)
            {
                number = (number << 8) | each;
            }
        }

        return number;
    }
}
