using System.Text;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Wire.Protobuf;

namespace Compat.Operations.Masking;

/// <summary>
/// Masks Avro's binary encoding, so that the result still fits its schema. A removed field is null if its type allows that, and otherwise
/// empty.
/// </summary>
internal sealed class AvroMask(MaskSet rules, byte[] data)
{
    private readonly ProtoWriter _output = new();
    private int _position;

    // A few bytes can describe billions of empty items.
    private long _stepsLeft = 100_000 + (16L * data.Length);

    /// <exception cref="SchemaException">The payload does not fit the schema.</exception>
    public byte[] Apply(AvroType root, bool isKey)
    {
        ulong selection = rules.Start();
        if (root.Kind == AvroKind.Bytes)
        {
            // Such a payload has no length and no fields.
            return rules.Apply(rules.Whole(), data).ToArray();
        }

        // A single value has no field that a rule could name. Kafka Connect writes an optional one as a union.
        AvroType value = root.Kind == AvroKind.Union ? ReadBranch(root) : root;
        if (isKey && selection == 0 && HasNoHash(value))
        {
            // All keys would become equal, and compaction would keep one record. The caller hashes their bytes instead.
            throw Mismatch();
        }

        _position = 0;
        Copy(root, value.Kind is AvroKind.Record or AvroKind.Array or AvroKind.Map ? selection : rules.Whole(), 0);
        if (_position != data.Length)
        {
            throw Mismatch();
        }

        return _output.Written.ToArray();
    }

    private static bool HasNoHash(AvroType type) =>
        type.Kind is AvroKind.Fixed or AvroKind.Enum or AvroKind.Float or AvroKind.Double or AvroKind.Boolean
        || LogicalTypes.NameOf(type) is not (null or "uuid");

    private static SchemaException Mismatch() => new("The data does not fit its Avro schema.");

    private void Copy(AvroType type, ulong selection, int depth)
    {
        _stepsLeft--;
        if (depth > SchemaLimits.MaxDepth || _stepsLeft < 0)
        {
            throw Mismatch();
        }

        switch (type.Kind)
        {
            case AvroKind.Int or AvroKind.Long or AvroKind.Enum:
                long number = ReadLong();
                bool becomesZero = selection != 0 && (type.Kind == AvroKind.Enum || LogicalTypes.NameOf(type) is not null);
                WriteLong(becomesZero ? 0 : rules.Apply(selection, number));
                break;
            case AvroKind.Boolean or AvroKind.Float or AvroKind.Double or AvroKind.Fixed:
                int size = type.Kind switch { AvroKind.Boolean => 1, AvroKind.Float => 4, AvroKind.Double => 8, _ => type.Size };
                ReadOnlySpan<byte> bytes = Take(size);
                _output.Raw(selection == 0 ? bytes : new byte[bytes.Length]);
                break;
            case AvroKind.String or AvroKind.Bytes:
                WriteSized(MaskText(type, selection, Take(ReadLong())));
                break;
            case AvroKind.Union:
                CopyUnion(type, selection, depth);
                break;
            case AvroKind.Array or AvroKind.Map:
                CopyBlocks(type, selection, depth);
                break;
            case AvroKind.Record:
                foreach (AvroField field in type.Fields)
                {
                    Copy(field.Type, rules.Enter(selection, field.Name), depth + 1);
                    rules.Leave();
                }

                break;
        }
    }

    private ReadOnlySpan<byte> MaskText(AvroType type, ulong selection, ReadOnlySpan<byte> text) => selection == 0
        ? rules.Apply(selection, text)
        : LogicalTypes.NameOf(type) switch
        {
            "decimal" => "\0"u8,
            "uuid" when !rules.OnlyHashes(selection) => "00000000-0000-0000-0000-000000000000"u8,
            _ => rules.Apply(selection, text),
        };

    private void CopyUnion(AvroType union, ulong selection, int depth)
    {
        int start = _output.Length;
        AvroType branch = ReadBranch(union);
        WriteLong(union.PositionOf(branch.FullName));
        Copy(branch, selection, depth + 1);
        if (rules.Removes(selection) && union.PositionOf("null") is >= 0 and var none)
        {
            _output.Length = start;
            WriteLong(none);
        }
    }

    /// <summary>Writes each item as a block, because the number of items that remain is not known beforehand.</summary>
    private void CopyBlocks(AvroType type, ulong selection, int depth)
    {
        for (long left = ReadCount(); left > 0; left = left > 1 ? left - 1 : ReadCount())
        {
            int start = _output.Length;
            ulong ofItem = selection;
            WriteLong(1);
            if (type.Kind == AvroKind.Map)
            {
                ReadOnlySpan<byte> key = Take(ReadLong());
                WriteSized(key);
                ofItem = rules.Enter(selection, Encoding.UTF8.GetString(key));
            }

            Copy(type.Element, ofItem, depth + 1);
            if (rules.Removes(ofItem))
            {
                _output.Length = start;
            }

            if (type.Kind == AvroKind.Map)
            {
                rules.Leave();
            }
        }

        WriteLong(0);
    }

    private AvroType ReadBranch(AvroType union)
    {
        long position = ReadLong();
        if (position < 0 || position >= union.Branches.Length)
        {
            throw Mismatch();
        }

        return union.Branches[position];
    }

    // A negative count is followed by the block's size in bytes.
    private long ReadCount()
    {
        long count = ReadLong();
        if (count >= 0)
        {
            return count;
        }

        long blockBytes = ReadLong();
        if (blockBytes < 0 || count == long.MinValue)
        {
            throw Mismatch();
        }

        return -count;
    }

    // Both formats have the same variable-length numbers.
    private long ReadLong()
    {
        var reader = new ProtoCursor(data, _position, data.Length);
        long number = ProtoCursor.UnZigZag(reader.ReadNumber(WireType.Varint));
        _position = reader.Position;
        return number;
    }

    private ReadOnlySpan<byte> Take(long length)
    {
        if (length < 0 || length > data.Length - _position)
        {
            throw Mismatch();
        }

        _position += (int)length;
        return data.AsSpan(_position - (int)length, (int)length);
    }

    private void WriteLong(long number) => _output.Number(WireType.Varint, ProtoWriter.ZigZag(number));

    private void WriteSized(ReadOnlySpan<byte> bytes)
    {
        WriteLong(bytes.Length);
        _output.Raw(bytes);
    }
}
