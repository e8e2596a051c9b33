using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Compat.Wire.Protobuf;

namespace Compat.Schemas.Protobuf.Binary;

/// <summary>Writes Protobuf's binary format.</summary>
internal sealed class ProtoWriter
{
    private byte[] _buffer = new byte[256];

    /// <summary>The number of bytes written. A smaller value discards the last ones.</summary>
    public int Length { get; set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    public static ulong ZigZag(long value) => (ulong)((value << 1) ^ (value >> 63));

    public void Tag(int number, WireType type) => Number(WireType.Varint, ((ulong)(uint)number << 3) | (byte)type);

    /// <summary>Writes a number without a tag.</summary>
    public void Number(WireType type, ulong bits)
    {
        if (type == WireType.Fixed32)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(Append(4), (uint)bits);
        }
        else if (type == WireType.Fixed64)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(Append(8), bits);
        }
        else
        {
            Varint(Append(VarintSize(bits)), bits);
        }
    }

    public void Integer(int number, long value)
    {
        Tag(number, WireType.Varint);
        Number(WireType.Varint, (ulong)value);
    }

    /// <summary>Writes a string field, unless the text is null.</summary>
    public void Text(int number, string? text)
    {
        if (text != null)
        {
            Bytes(number, Encoding.UTF8.GetBytes(text));
        }
    }

    public void Bytes(int number, ReadOnlySpan<byte> bytes)
    {
        Tag(number, WireType.Delimited);
        Number(WireType.Varint, (ulong)bytes.Length);
        Raw(bytes);
    }

    public void Raw(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Append(bytes.Length));

    /// <summary>Starts a delimited field. The result is the argument for <see cref="Close"/>.</summary>
    public int Open(int number)
    {
        Tag(number, WireType.Delimited);
        Append(1);
        return Length;
    }

    public void Close(int start)
    {
        int length = Length - start, size = VarintSize((ulong)length);
        if (size > 1)
        {
            Append(size - 1);
            Buffer.BlockCopy(_buffer, start, _buffer, start + size - 1, length);
        }

        Varint(_buffer.AsSpan(start - 1, size), (ulong)length);
    }

    private static int VarintSize(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    private static void Varint(Span<byte> target, ulong value)
    {
        for (int i = 0; i < target.Length; i++, value >>= 7)
        {
            target[i] = (byte)(i < target.Length - 1 ? value | 0x80 : value);
        }
    }

    private Span<byte> Append(int count)
    {
        if (count > _buffer.Length - Length)
        {
            Array.Resize(ref _buffer, (int)Math.Min(Array.MaxLength, Math.Max(2L * _buffer.Length, (long)Length + count)));
        }

        Length += count;
        return _buffer.AsSpan(Length - count, count);
    }
}
