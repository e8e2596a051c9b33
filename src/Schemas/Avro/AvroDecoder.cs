using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Turns Avro's binary encoding into JSON.</summary>
internal ref struct AvroDecoder
{
    private readonly Utf8JsonWriter _json;
    private readonly ValuePath _path = new();
    private readonly long _maxWritten;
    private readonly int _maxDepth;
    private readonly ValueForm _form;
    private ReadOnlySpan<byte> _rest;
    private bool _dependsOnForm;
    private bool _namesOptionalBranch;

    private AvroDecoder(ReadOnlySpan<byte> payload, Utf8JsonWriter json, ValueForm form)
    {
        _form = form;
        _rest = payload;
        _json = json;
        _maxWritten = Written + SchemaLimits.MaxDecodedBytes;
        _maxDepth = json.CurrentDepth + SchemaLimits.MaxDepth;
    }

    private readonly long Written => _json.BytesCommitted + _json.BytesPending;

    /// <summary>As in Confluent's deserializers, bytes after the value are no error. The result counts them.</summary>
    public static DecodeResult Decode(
        AvroType root, ReadOnlySpan<byte> payload, Utf8JsonWriter json, ValueForm form = ValueForm.Underlying, bool namesOuterBranch = true)
    {
        var decoder = new AvroDecoder(payload, json, form);
        if (root.Kind == AvroKind.Bytes)
        {
            // Confluent's serializers write no length if the whole schema is "bytes".
            decoder.ReadBytes(root, payload.Length);
        }
        else if (root.Kind == AvroKind.Union && !namesOuterBranch)
        {
            decoder.Read(root.Branches[decoder.ReadPosition(root, root.Branches.Length, "branch")]);
        }
        else
        {
            decoder.Read(root);
        }

        decoder.CheckSize(0);
        return new DecodeResult(decoder._rest.Length, MessageName: null, decoder._dependsOnForm)
        {
            NamesOptionalBranch = decoder._namesOptionalBranch,
        };
    }

    private void Read(AvroType type)
    {
        CheckSize(0);
        switch (type.Kind)
        {
            case AvroKind.Null:
                _json.WriteNullValue();
                break;
            case AvroKind.Boolean:
                byte flag = Take(1)[0];
                _json.WriteBooleanValue(flag <= 1 ? flag == 1 : throw Mismatch($"a boolean is 0 or 1, not {flag}"));
                break;
            case AvroKind.Int or AvroKind.Long:
                ReadWhole(type);
                break;
            case AvroKind.Float:
                WriteFraction(JavaNumber.Print(BinaryPrimitives.ReadSingleLittleEndian(Take(sizeof(float)))));
                break;
            case AvroKind.Double:
                WriteFraction(JavaNumber.Print(BinaryPrimitives.ReadDoubleLittleEndian(Take(sizeof(double)))));
                break;
            case AvroKind.Bytes or AvroKind.Fixed:
                ReadBytes(type, type.Kind == AvroKind.Fixed ? type.Size : ReadLong());
                break;
            case AvroKind.String:
                // Like Java, GetString replaces bytes that are not UTF-8.
                ReadOnlySpan<byte> text = Take(ReadLong());
                _json.WriteStringValue(Utf8.IsValid(text) ? text : Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(text)));
                break;
            case AvroKind.Enum:
                _json.WriteStringValue(type.Symbols[ReadPosition(type, type.Symbols.Length, "symbol")]);
                break;
            case AvroKind.Union:
                ReadBranch(type);
                break;
            case AvroKind.Record when ShowsMeaning(type):
                ReadVariableDecimal(type);
                break;
            case AvroKind.Record:
                ReadRecord(type);
                break;
            default:
                ReadBlocks(type);
                break;
        }
    }

    /// <summary>Whether a value gets its logical form. It also notes that the forms differ.</summary>
    private bool ShowsMeaning(AvroType type)
    {
        bool isLogical = type.Logical.Kind != LogicalKind.None;
        _dependsOnForm |= isLogical;
        return isLogical && _form != ValueForm.Underlying;
    }

    private void ReadWhole(AvroType type)
    {
        long number = ReadLong();
        if (type.Kind == AvroKind.Int && number != (int)number)
        {
            throw Mismatch($"{number} is too large for an int");
        }

        if (ShowsMeaning(type) && Temporals.Print(type.Logical, number) is { } time)
        {
            _json.WriteStringValue(time);
            return;
        }

        _json.WriteNumberValue(number);
    }

    private void ReadBytes(AvroType type, long length)
    {
        ReadOnlySpan<byte> bytes = Take(length);
        if (ShowsMeaning(type) && LogicalBytes.Print(type.Logical, bytes) is { } meaning)
        {
            _json.WriteRawValue(meaning, skipInputValidation: true);
            return;
        }

        _json.WriteStringValue(Encoding.Latin1.GetString(bytes));
    }

    private void ReadVariableDecimal(AvroType record)
    {
        ReadOnlySpan<byte> start = _rest;
        long scale = ReadLong();
        if (Decimals.Print(Take(ReadLong()), scale) is { } number)
        {
            _json.WriteRawValue(number, skipInputValidation: true);
            return;
        }

        _rest = start;
        ReadRecord(record);
    }

    private void ReadBranch(AvroType union)
    {
        // The name of an underlying type would only mislead, as in {"bytes":19.99}.
        AvroType branch = union.Branches[ReadPosition(union, union.Branches.Length, "branch")];
        bool needsNoName = union.IsOptional && !MayResembleBranch(branch);
        if (branch.Kind == AvroKind.Null || (union.IsOptional && ShowsMeaning(branch)) || (needsNoName && _form == ValueForm.Brief))
        {
            Read(branch);
            return;
        }

        _namesOptionalBranch |= needsNoName;
        CheckDepth();
        _json.WriteStartObject();
        _json.WritePropertyName(branch.FullName);
        Read(branch);
        _json.WriteEndObject();
    }

    /// <summary>An encoder could take an object with one member for the name of a branch and its value.</summary>
    private static bool MayResembleBranch(AvroType type) => type is { Kind: AvroKind.Map } or { Kind: AvroKind.Record, Fields: [_] };

    private void ReadRecord(AvroType record)
    {
        CheckDepth();
        _json.WriteStartObject();
        foreach (AvroField field in record.Fields)
        {
            _path.EnterField(field.Name);
            _json.WritePropertyName(field.Name);
            Read(field.Type);
            _path.Leave();
        }

        _json.WriteEndObject();
    }

    private void ReadBlocks(AvroType type)
    {
        CheckDepth();
        if (type.Kind == AvroKind.Array)
        {
            _json.WriteStartArray();
            for (long left = ReadCount(), index = 0; left > 0; left = left > 1 ? left - 1 : ReadCount())
            {
                _path.EnterItem((int)index++);
                Read(type.Element);
                _path.Leave();
            }

            _json.WriteEndArray();
            return;
        }

        _json.WriteStartObject();
        for (long left = ReadCount(); left > 0; left = left > 1 ? left - 1 : ReadCount())
        {
            string key = Encoding.UTF8.GetString(Take(ReadLong()));
            _path.EnterKey(key);
            _json.WritePropertyName(key);
            Read(type.Element);
            _path.Leave();
        }

        _json.WriteEndObject();
    }

    // A negative count is followed by the block's size in bytes.
    private long ReadCount()
    {
        long count = ReadLong();
        if (count < 0)
        {
            ReadLong();
        }

        // Each item takes at least two bytes of JSON.
        return count is >= -SchemaLimits.MaxDecodedBytes / 2 and <= SchemaLimits.MaxDecodedBytes / 2 ? Math.Abs(count) : throw TooLarge();
    }

    private int ReadPosition(AvroType type, int count, string what)
    {
        long position = ReadLong();
        return position >= 0 && position < count ? (int)position : throw Mismatch($"the {type} has no {what} at position {position}");
    }

    private long ReadLong()
    {
        ulong zigzag = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = Take(1)[0];
            if (shift == 63 && next > 1)
            {
                throw Mismatch("a number has more than 64 bits");
            }

            zigzag |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
            }
        }
    }

    private ReadOnlySpan<byte> Take(long length)
    {
        if (length < 0 || length > _rest.Length)
        {
            throw Mismatch(length < 0 ? $"the length {length} is negative" : $"the data ends too early (bytes needed: {length}, left: {_rest.Length})");
        }

        CheckSize(length);
        ReadOnlySpan<byte> taken = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return taken;
    }

    private readonly void WriteFraction(string number) => _json.WriteRawValue(JavaNumber.IsWord(number) ? $"\"{number}\"" : number, skipInputValidation: true);

    private readonly void CheckSize(long more)
    {
        if (Written + more > _maxWritten)
        {
            throw TooLarge();
        }
    }

    private readonly void CheckDepth()
    {
        if (_json.CurrentDepth >= _maxDepth)
        {
            throw new SchemaException($"The value is nested deeper than the limit of {SchemaLimits.MaxDepth} levels at {_path}.");
        }
    }

    private readonly SchemaException TooLarge() => new($"The value's JSON exceeds the limit of {SchemaLimits.MaxDecodedBytes >> 20} MiB at {_path}.");

    private readonly SchemaException Mismatch(string reason) => new($"The data does not fit its Avro schema at {_path}: {reason}.");
}
