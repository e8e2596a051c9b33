using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Model;
using Compat.Wire.Protobuf;

namespace Compat.Schemas.Protobuf.Values;

/// <summary>One appearance of a field in a payload: a number, or a range of bytes.</summary>
internal sealed class Occurrence
{
    public ulong Bits { get; init; }

    public int Start { get; init; }

    public int End { get; init; }

    /// <summary>Whether the bytes are a packed list of numbers.</summary>
    public bool IsPacked { get; init; }
}

/// <summary>The known fields of one message in a payload. Nested messages stay unread.</summary>
internal sealed class FieldValues
{
    private readonly Dictionary<Element, List<Occurrence>> _values = [];
    private readonly FieldIndex _index;

    /// <summary>Reads a message. A message that appears in several parts is merged, as the format demands.</summary>
    public FieldValues(byte[] data, Message type, IReadOnlyList<Occurrence> parts, FieldIndex? index = null)
    {
        _index = index ?? type.Index;
        var chosen = type.Oneofs.Count > 0 ? new Dictionary<Element, Element>() : null;
        foreach (var part in parts)
        {
            var reader = new ProtoCursor(data, part.Start, part.End);
            for (int start = part.Start; reader.Next(); start = reader.Position)
            {
                if (_index.Find(reader.Number) is not { } field || !Fits(field, reader.Type))
                {
                    Unknown ??= new ProtoWriter();
                    Unknown.Raw(data.AsSpan(start, reader.Position - start));
                    continue;
                }

                if (field.Oneof != null)
                {
                    if (chosen!.TryGetValue(field.Oneof, out var previous) && previous != field)
                    {
                        _values.Remove(previous);
                    }

                    chosen[field.Oneof] = field;
                }

                if (!_values.TryGetValue(field, out var values))
                {
                    _values[field] = values = [];
                }

                values.Add(new Occurrence { Bits = reader.Bits, Start = reader.Start, End = reader.End, IsPacked = field.Kind.IsPackable() && reader.Type == WireType.Delimited });
            }
        }

        foreach (var field in _index.Required)
        {
            if (!_values.ContainsKey(field))
            {
                throw new SchemaException($"The payload lacks the required field {field.FullName}.");
            }
        }
    }

    /// <summary>The fields that the schema does not declare, with their tags; null if there are none.</summary>
    public ProtoWriter? Unknown { get; }

    public IReadOnlyList<Occurrence> this[Field field] => _values.TryGetValue(field, out var values) ? values : Array.Empty<Occurrence>();

    public IReadOnlyList<Occurrence> this[int number] => this[_index.Find(number)!];

    /// <summary>The number in a field, or 0.</summary>
    public long Integer(int number) => this[number] is [.., var last] ? (long)last.Bits : 0;

    /// <summary>The fields that are present or that JSON always shows, ordered by number.</summary>
    public IEnumerable<Element> Printed()
    {
        List<Element>? fields = null;
        foreach (Field field in _values.Keys)
        {
            if (!FieldIndex.IsAlwaysPrinted(field))
            {
                (fields ??= [.. _index.AlwaysPrinted]).Add(field);
            }
        }

        return fields == null ? _index.AlwaysPrinted : Element.Sorted(fields);
    }

    // A field with another wire type counts as unknown. A group may be declared as a message, because the text of a descriptor does that.
    private static bool Fits(Field field, WireType type) => type == field.Kind.OnWire()
        || (field.IsMessage ? type is WireType.StartGroup or WireType.Delimited : type == WireType.Delimited && field.IsRepeated);
}
