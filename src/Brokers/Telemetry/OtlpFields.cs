using System.Text;
using Compat.Wire;
using Compat.Wire.Protobuf;

namespace Compat.Brokers.Telemetry;

/// <summary>The fields of an OpenTelemetry message. A field with an unexpected wire type makes the message invalid.</summary>
internal ref struct OtlpFields(ReadOnlySpan<byte> message)
{
    private readonly ReadOnlySpan<byte> _message = message;
    private ProtobufReader _reader = new(message, 0, static _ => Wrong());
    private ProtobufField _field;

    /// <summary>
    /// Reads the next field; false at the end. The caller takes its value by the method for the expected type, or ignores it.
    /// </summary>
    public bool Next(out int field)
    {
        field = 0;
        if (_reader.Position == _message.Length)
        {
            return false;
        }

        _field = _reader.ReadField();
        if (_field.Type == WireType.StartGroup)
        {
            throw Wrong();
        }

        field = _field.Number;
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

    public readonly ulong Varint() => Demand(WireType.Varint).Bits;

    public readonly ulong Fixed64() => Demand(WireType.Fixed64).Bits;

    public readonly double Double() => BitConverter.UInt64BitsToDouble(Fixed64());

    public readonly ReadOnlySpan<byte> Bytes()
    {
        ProtobufField field = Demand(WireType.Delimited);
        return _message[field.Start..field.End];
    }

    /// <summary>A string, truncated to the length limit.</summary>
    public readonly string Text()
    {
        ReadOnlySpan<byte> bytes = Bytes();
        return Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, OtlpPoint.MaxTextBytes)]);
    }

    /// <summary>
    /// A reader at the last occurrence of a field, which is the one that counts. An absent varint is 0, and absent bytes are empty.
    /// </summary>
    public static OtlpFields Last(ReadOnlySpan<byte> message, int wanted)
    {
        var last = new OtlpFields([]);
        for (var reader = new OtlpFields(message); reader.Next(out int field);)
        {
            if (field == wanted)
            {
                last = reader;
            }
        }

        return last;
    }

    private readonly ProtobufField Demand(WireType type)
    {
        bool isAbsent = _field.Number == 0;
        if (!isAbsent && _field.Type != type)
        {
            throw Wrong();
        }

        return _field;
    }

    private static WireFormatException Wrong() => new("The telemetry is not a valid OpenTelemetry message.");
}
