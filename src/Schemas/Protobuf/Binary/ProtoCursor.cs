using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Model;
using Compat.Wire.Protobuf;

namespace Compat.Schemas.Protobuf.Binary;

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

/// <summary>A position among the fields of a message. Unlike the <see cref="ProtobufReader"/> that moves it, it can be stored.</summary>
internal struct ProtoCursor(byte[] data, int position, int end)
{
    private int _position = position;
    private ProtobufField _field;

    public ProtoCursor(byte[] data)
        : this(data, 0, data.Length)
    {
    }

    public readonly int Number => _field.Number;

    public readonly WireType Type => _field.Type;

    public readonly ulong Bits => _field.Bits;

    public readonly int Start => _field.Start;

    public readonly int End => _field.End;

    public readonly int Position => _position;

    public readonly bool IsAtEnd => _position == end;

    public readonly int Int32 => (int)Bits;

    public readonly string Text => Encoding.UTF8.GetString(data, Start, End - Start);

    public readonly ProtoCursor Content => new(data, Start, End);

    public static long UnZigZag(ulong bits) => (long)(bits >> 1) ^ -(long)(bits & 1);

    /// <summary>Moves to the next field, or returns false at the end.</summary>
    public bool Next()
    {
        if (IsAtEnd)
        {
            return false;
        }

        ProtobufReader reader = OpenReader();
        _field = reader.ReadField();
        _position = reader.Position;
        return true;
    }

    /// <summary>Reads a number without a tag.</summary>
    public ulong ReadNumber(WireType type)
    {
        ProtobufReader reader = OpenReader();
        ulong number = reader.ReadNumber(type);
        _position = reader.Position;
        return number;
    }

    private readonly ProtobufReader OpenReader() => new(data.AsSpan(0, end), _position, static message => new SchemaException(message));
}
