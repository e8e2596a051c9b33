using System.Buffers.Binary;
using System.Text;
using Compat.Wire;

namespace Compat.Brokers.Telemetry;

/// <summary>A minimal Protocol Buffers reader. A field with an unexpected wire type makes the message invalid.</summary>
internal ref struct ProtobufReader(ReadOnlySpan<byte> message)
{
    private const int Absent = -1;
    private const int VarintType = 0;
    private const int Fixed64Type = 1;
    private const int BytesType = 2;
    private const int Fixed32Type = 5;

    private ReadOnlySpan<byte> _rest = message;
    private ReadOnlySpan<byte> _bytes;
    private ulong _varint;
    private int _type;

    /// <summary>Reads the next field; false at the end. The caller takes its value by the method for the expected type, or ignores it.</summary>
    public bool Next(out int field)
    {
        field = 0;
        if (_rest.IsEmpty)
        {
            return false;
        }

        ulong tag = ReadVarint();
        _type = (int)(tag & 7);
        field = tag >> 3 is > 0 and <= int.MaxValue ? (int)(tag >> 3) : throw Wrong();
        _varint = _type is VarintType or BytesType ? ReadVarint() : 0;
        _bytes = _type switch
        {
            VarintType => default,
            Fixed64Type => Take(sizeof(ulong)),
            BytesType => Take(_varint),
            Fixed32Type => Take(sizeof(uint)),
            _ => throw Wrong(),
        };
        return true;
    }

    /// <summary>Advances to the next field with the given number, whose value is a message; false if there is none.</summary>
    public bool Next(int wanted, out ReadOnlySpan<byte> message)
    {
        while (Next(out int field))
        {
            if (field == wanted)
            {
                message = Bytes();
                return true;
            }
        }

        message = default;
        return false;
    }

    public readonly ulong Varint() => _type is VarintType or Absent ? _varint : throw Wrong();

    public readonly ulong Fixed64() => _type == Fixed64Type ? BinaryPrimitives.ReadUInt64LittleEndian(_bytes) : throw Wrong();

    public readonly double Double() => BitConverter.UInt64BitsToDouble(Fixed64());

    public readonly ReadOnlySpan<byte> Bytes() => _type is BytesType or Absent ? _bytes : throw Wrong();

    /// <summary>A string, truncated to the length limit.</summary>
    public readonly string Text() => Encoding.UTF8.GetString(Bytes()[..Math.Min(_bytes.Length, OtlpPoint.MaxTextBytes)]);

    /// <summary>A reader at the last occurrence of a field, which is the one that counts. An absent varint is 0, and absent bytes are empty.</summary>
    public static ProtobufReader Last(ReadOnlySpan<byte> message, int wanted)
    {
        var last = new ProtobufReader([]) { _type = Absent };
        for (var reader = new ProtobufReader(message); reader.Next(out int field);)
        {
            last = field == wanted ? reader : last;
        }

        return last;
    }

    private ulong ReadVarint()
    {
        ulong value = 0;
        for (int i = 0; i < _rest.Length && i < 10; i++)
        {
            value |= (ulong)(_rest[i] & 0x7f) << (7 * i);
            if (_rest[i] < 0x80)
            {
                _rest = _rest[(i + 1)..];
                return value;
            }
        }

        throw Wrong();
    }

    private ReadOnlySpan<byte> Take(ulong count)
    {
        if (count > (ulong)_rest.Length)
        {
            throw Wrong();
        }

        ReadOnlySpan<byte> taken = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return taken;
    }

    private static WireFormatException Wrong() => new("The telemetry is not a valid OpenTelemetry message.");
}
