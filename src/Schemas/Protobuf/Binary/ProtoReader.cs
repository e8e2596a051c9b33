using System.Buffers.Binary;
using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Binary;

internal enum WireType : byte
{
    Varint,
    Fixed64,
    Delimited,
    StartGroup,
    EndGroup,
    Fixed32,
}

internal static class WireTypes
{
    public static WireType OnWire(this FieldKind kind) => kind switch
    {
        FieldKind.Double or FieldKind.Fixed64 or FieldKind.SFixed64 => WireType.Fixed64,
        FieldKind.Float or FieldKind.Fixed32 or FieldKind.SFixed32 => WireType.Fixed32,
        FieldKind.String or FieldKind.Bytes or FieldKind.Message or FieldKind.Unknown => WireType.Delimited,
        FieldKind.Group => WireType.StartGroup,
        _ => WireType.Varint,
    };

    public static bool IsPackable(this FieldKind kind) => kind.OnWire() is not (WireType.Delimited or WireType.StartGroup);
}

/// <summary>Steps through the fields of a message in Protobuf's binary format.</summary>
internal struct ProtoReader(byte[] data, int position, int end)
{
    private int _position = position;

    public ProtoReader(byte[] data)
        : this(data, 0, data.Length)
    {
    }

    public int Number { get; private set; }

    public WireType Type { get; private set; }

    /// <summary>The value of a field that is a number.</summary>
    public ulong Bits { get; private set; }

    /// <summary>Where the content of a delimited field or a group starts.</summary>
    public int Start { get; private set; }

    public int End { get; private set; }

    public readonly int Position => _position;

    public readonly bool IsAtEnd => _position == end;

    public readonly int Int32 => (int)Bits;

    public readonly string Text => Encoding.UTF8.GetString(data, Start, End - Start);

    public readonly ProtoReader Content => new(data, Start, End);

    public static long UnZigZag(ulong bits) => (long)(bits >> 1) ^ -(long)(bits & 1);

    /// <summary>Moves to the next field, or returns false at the end.</summary>
    public bool Next()
    {
        if (IsAtEnd)
        {
            return false;
        }

        ReadField(depth: 0);
        return Type != WireType.EndGroup ? true : throw Malformed("a group ends that never started");
    }

    /// <summary>Reads a number without a tag.</summary>
    public ulong ReadNumber(WireType type)
    {
        if (type != WireType.Varint)
        {
            var bytes = data.AsSpan(Advance(type == WireType.Fixed32 ? 4u : 8u));
            return type == WireType.Fixed32 ? BinaryPrimitives.ReadUInt32LittleEndian(bytes) : BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        }

        ulong value = 0;
        for (int shift = 0; shift < 70; shift += 7)
        {
            byte next = data[Advance(1)];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw Malformed("a number is longer than 10 bytes");
    }

    private void ReadField(int depth)
    {
        ulong tag = ReadNumber(WireType.Varint);
        int number = (int)(tag >> 3);
        var type = (WireType)(tag & 7);
        if (tag > uint.MaxValue || number == 0 || type > WireType.Fixed32)
        {
            throw Malformed("a field has an invalid tag");
        }

        int start = _position, contentEnd = _position;
        ulong bits = 0;
        if (type == WireType.Delimited)
        {
            start = Advance(ReadNumber(WireType.Varint));
            contentEnd = _position;
        }
        else if (type == WireType.StartGroup)
        {
            contentEnd = SkipGroup(number, depth + 1);
        }
        else if (type != WireType.EndGroup)
        {
            bits = ReadNumber(type);
        }

        Number = number;
        Type = type;
        Bits = bits;
        Start = start;
        End = contentEnd;
    }

    private int SkipGroup(int number, int depth)
    {
        while (depth <= SchemaLimits.MaxDepth)
        {
            int contentEnd = _position;
            ReadField(depth);
            if (Type == WireType.EndGroup)
            {
                return Number == number ? contentEnd : throw Malformed("a group ends with another field's number");
            }
        }

        throw Malformed($"groups are nested deeper than the limit of {SchemaLimits.MaxDepth} levels");
    }

    private int Advance(ulong count)
    {
        int start = _position;
        _position += count <= (ulong)(end - start) ? (int)count : throw Malformed("it ends within a value");
        return start;
    }

    private readonly SchemaException Malformed(string problem) => new($"The Protobuf data is malformed at byte {_position}: {problem}.");
}
