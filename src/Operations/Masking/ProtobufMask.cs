using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Values;
using Compat.Wire.Protobuf;

namespace Compat.Operations.Masking;

/// <summary>
/// Masks Protobuf's binary format, so that the result still fits its schema. It drops what the schema does not describe, because no rule
/// can name that.
/// </summary>
internal sealed class ProtobufMask(MaskSet rules, FileSet files, byte[] data)
{
    private readonly ProtoWriter _output = new();

    /// <exception cref="SchemaException">The payload does not fit the schema.</exception>
    public byte[] Apply()
    {
        Message type = ReadIndex(out int start);
        _output.Raw(data.AsSpan(0, start));
        CopyMessage(type, new ProtoCursor(data, start, data.Length), rules.Start(), 0);
        return _output.Written.ToArray();
    }

    /// <summary>The last occurrence of a field, or one with the number 0.</summary>
    private static ProtoCursor Find(ProtoCursor message, int number)
    {
        var found = new ProtoCursor([]);
        while (message.Next())
        {
            if (message.Number == number)
            {
                found = message;
            }
        }

        return found;
    }

    private Message ReadIndex(out int length)
    {
        var reader = new ProtoCursor(data);
        try
        {
            Message type = MessageIndexes.Read(ref reader, files.Effective);
            length = reader.Position;
            return type;
        }
        catch (SchemaException) when (data is [] or [>= 8, ..])
        {
            // The serializer of kafkajs writes no index, so its payload begins with a tag.
            reader = new ProtoCursor([0]);
            length = 0;
            return MessageIndexes.Read(ref reader, files.Effective);
        }
    }

    private void CopyMessage(Message type, ProtoCursor message, ulong selection, int depth)
    {
        if (depth > SchemaLimits.MaxDepth)
        {
            throw new SchemaException($"The payload is nested deeper than the limit of {SchemaLimits.MaxDepth} levels.");
        }

        // As in JSON, the fields of these types are no part of a path.
        bool isWellKnown = WellKnown.Of(type) is not null;
        if (isWellKnown && type.Name == "Any")
        {
            CopyAny(message, selection, depth);
            return;
        }

        if (selection != 0 && isWellKnown && type.Name is "Timestamp" or "Duration")
        {
            // A masked time is zero, which has no fields.
            return;
        }

        while (message.Next())
        {
            if (type.Index.Find(message.Number) is not { } field)
            {
                rules.Tally.UnknownFields++;
                continue;
            }

            ulong ofField = isWellKnown ? selection : rules.Enter(selection, field.Name, field.JsonName);

            // A removed field is read too, because its value may be repeated elsewhere.
            int start = _output.Length;
            CopyField(field, message, ofField, depth);
            if (rules.Removes(ofField) && field.Label != Label.Required)
            {
                _output.Length = start;
            }

            if (!isWellKnown)
            {
                rules.Leave();
            }
        }
    }

    private void CopyField(Field field, ProtoCursor value, ulong selection, int depth)
    {
        if (value.Type is WireType.Delimited or WireType.StartGroup && field.MapEntry is { } entry)
        {
            CopyEntry(entry, value, selection, depth);
        }
        else if (value.Type == WireType.Delimited && field.Type is Message message)
        {
            int start = _output.Open(field.Number);
            CopyMessage(message, value.Content, selection, depth + 1);
            _output.Close(start);
        }
        else if (value.Type == WireType.StartGroup && field.Type is Message group)
        {
            _output.Tag(field.Number, WireType.StartGroup);
            CopyMessage(group, value.Content, selection, depth + 1);
            _output.Tag(field.Number, WireType.EndGroup);
        }
        else if (value.Type == WireType.Delimited && field.Kind is FieldKind.String or FieldKind.Bytes)
        {
            ReadOnlySpan<byte> text = data.AsSpan(value.Start, value.End - value.Start);
            _output.Bytes(field.Number, rules.Apply(selection, text));
        }
        else if (value.Type == WireType.Delimited && field.Kind.IsPackable())
        {
            int start = _output.Open(field.Number);
            for (ProtoCursor packed = value.Content; !packed.IsAtEnd;)
            {
                _output.Number(field.Kind.OnWire(), MaskNumber(field.Kind, packed.ReadNumber(field.Kind.OnWire()), selection));
            }

            _output.Close(start);
        }
        else if (value.Type == field.Kind.OnWire() && field.Kind.IsPackable())
        {
            _output.Tag(field.Number, value.Type);
            _output.Number(value.Type, MaskNumber(field.Kind, value.Bits, selection));
        }
    }

    /// <summary>A text key is the name of its value.</summary>
    private void CopyEntry(Message type, ProtoCursor entry, ulong selection, int depth)
    {
        ProtoCursor key = Find(entry.Content, 1);
        ProtoCursor value = Find(entry.Content, 2);
        selection = rules.Enter(selection, key.Text);
        if (!rules.Removes(selection))
        {
            int start = _output.Open(entry.Number);
            if (key.Type == WireType.Delimited && type.Key.Kind == FieldKind.String)
            {
                _output.Bytes(type.Key.Number, data.AsSpan(key.Start, key.End - key.Start));
            }
            else if (key.Number != 0)
            {
                CopyField(type.Key, key, 0, depth + 1);
            }

            if (value.Number != 0)
            {
                CopyField(type.Value, value, selection, depth + 1);
            }

            _output.Close(start);
        }

        rules.Leave();
    }

    private void CopyAny(ProtoCursor any, ulong selection, int depth)
    {
        string url = Find(any, 1).Text;
        _output.Text(1, url);
        if (WellKnown.Find(files, url) is { } type)
        {
            int start = _output.Open(2);
            CopyMessage(type, Find(any, 2).Content, selection, depth + 1);
            _output.Close(start);
        }
    }

    private ulong MaskNumber(FieldKind kind, ulong bits, ulong selection) => kind switch
    {
        _ when selection == 0 => bits,
        FieldKind.Double or FieldKind.Float or FieldKind.Bool or FieldKind.Enum => 0,
        FieldKind.SInt32 or FieldKind.SInt64 => ProtoWriter.ZigZag(rules.Apply(selection, ProtoCursor.UnZigZag(bits))),
        FieldKind.UInt32 or FieldKind.Fixed32 => (uint)rules.Apply(selection, (int)bits),
        _ => (ulong)rules.Apply(selection, kind.Is64Bit() ? (long)bits : (int)bits),
    };
}
