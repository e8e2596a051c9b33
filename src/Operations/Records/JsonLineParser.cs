using System.Buffers.Text;
using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Compat.Client.Producing;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>Turns one record's JSON into a <see cref="RecordLine"/>. Malformed JSON throws <see cref="JsonException"/>.</summary>
internal ref struct JsonLineParser(RecordLineReader source, ReadOnlySpan<byte> text)
{
    private const string HeaderForms =
        """The headers must be a list of pairs such as [["trace","1"]], or an object such as {"trace":"1"}.""";

    private static readonly FrozenSet<string> Members = new[]
    {
        "topic", "partition", "offset", "broker", "timestamp", "ts", "time", "tstype", "state", "headers", "payload",
        "key", "key_base64", "keyBase64", "keySubject", "keySchemaId", "key_schema_id", "keyMessage", "keyFormat",
        "keySuffix", "keyStored", "keyDecoded", "keyLogical", "keyWindow",
        "value", "value_base64", "valueBase64", "valueSubject", "valueSchemaId", "value_schema_id", "valueMessage", "valueFormat",
        "valueSuffix", "valueStored", "valueDecoded", "valueLogical",
    }.ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private readonly ReadOnlySpan<byte> _text = text;
    private Utf8JsonReader _json = new(text, Options);

    public static JsonReaderOptions Options => new() { MaxDepth = 10_000 };

    private static ReadOnlySpan<byte> WhiteSpace => " \t\r\n"u8;

    /// <summary>The length of the text that has been read.</summary>
    public readonly int Consumed => (int)_json.BytesConsumed;

    /// <summary>Whether a record has exactly this name. Names such as <c>Time</c> and <c>State</c> alone suggest an event.</summary>
    public static bool IsMember(string name) => Members.TryGetValue(name, out string? usual) && usual == name;

    public RecordLine ReadRecord()
    {
        var record = new RecordLine { Line = source.Line };
        long? time = null;
        _json.Read();
        while (NextMember() is { } written)
        {
            string name = Members.TryGetValue(written, out string? usual) ? usual : written;
            LinePart part = name.StartsWith("key", StringComparison.Ordinal) ? record.Key : record.Value;
            switch (name)
            {
                case "key" or "value" or "payload":
                    part.IsJson = _json.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False;
                    Give(part, ReadBytes(), name);
                    break;
                case "key_base64" or "keyBase64" or "value_base64" or "valueBase64":
                    Give(part, ReadBase64(), name);
                    break;
                case "headers":
                    record.Headers = ReadHeaders();
                    break;
                case "topic":
                    record.Topic = ReadScalar(name);
                    break;
                case "partition":
                    record.Partition = ReadPartition(name);
                    break;
                case "timestamp" or "ts":
                    record.Timestamp = ReadTimestamp(name);
                    break;
                case "time":
                    time = record.Timestamp is null ? ReadTimestamp(name) : null;
                    _json.Skip();
                    break;
                case "state":
                    record.SetState(ReadScalar(name));
                    break;
                case "keySubject" or "valueSubject":
                    part.Subject = ReadScalar(name);
                    break;
                case "keySchemaId" or "key_schema_id" or "valueSchemaId" or "value_schema_id":
                    part.SchemaId = ReadScalar(name);
                    break;
                case "keyMessage" or "valueMessage":
                    part.Message = ReadScalar(name);
                    break;
                case "keyFormat" or "valueFormat":
                    string format = ReadScalar(name) ?? PayloadFormat.Auto.Name();
                    part.Format = PayloadFormats.Parse(format) ?? throw source.Error(PayloadFormats.Unknown(name, format));
                    break;
                case "keySuffix" or "valueSuffix":
                    part.Suffix = ReadBase64();
                    break;
                case "keyStored" or "valueStored":
                    part.Stored = ReadBase64();
                    break;
                case "keyDecoded" or "valueDecoded":
                    part.Decoded = ReadRaw().ToArray();
                    break;
                case "keyLogical" or "valueLogical" or "keyWindow":
                    _json.Skip();
                    break;
                case "offset":
                    record.SetOffset(ReadRaw().Trim((byte)'"'));
                    break;
                case "broker" or "tstype":
                case var _ when CsvRow.LooseName(name) is "TIMESTAMPTYPE" or "LEADEREPOCH" or "KEYSIZE" or "VALUESIZE":
                    record.Ignored = name;
                    _json.Skip();
                    break;
                default:
                    // Ignoring a misspelled "value" would send a tombstone.
                    throw source.Error($"The member {RecordLineReader.Quote(name)} is unknown. "
                        + "A record has key, value, headers, partition and timestamp; the payload belongs in value."
                        + source.EventsAdvice);
            }
        }

        record.Timestamp ??= time;
        return record;
    }

    /// <summary>Reads a text that holds only headers.</summary>
    public RecordHeader[] ReadOnlyHeaders()
    {
        _json.Read();
        RecordHeader[] headers = ReadHeaders();
        if (_json.Read())
        {
            throw source.Error(HeaderForms);
        }

        return headers;
    }

    private RecordHeader[] ReadHeaders()
    {
        List<RecordHeader> headers = [];
        if (_json.TokenType == JsonTokenType.StartObject)
        {
            while (NextMember() is { } name)
            {
                headers.Add(new RecordHeader(name, ReadBytes()));
            }
        }
        else if (_json.TokenType == JsonTokenType.StartArray)
        {
            while (NextItem())
            {
                headers.Add(_json.TokenType == JsonTokenType.StartObject ? ReadHeaderObject() : ReadHeaderPair());
            }
        }
        else if (_json.TokenType != JsonTokenType.Null)
        {
            throw source.Error(HeaderForms);
        }

        return [.. headers];
    }

    /// <summary>Reads a name and a value, which kcat does not put in brackets.</summary>
    private RecordHeader ReadHeaderPair()
    {
        bool hasBrackets = _json.TokenType == JsonTokenType.StartArray;
        if (hasBrackets)
        {
            _json.Read();
        }

        ReadOnlyMemory<byte>? name = _json.TokenType == JsonTokenType.String || (hasBrackets && _json.TokenType == JsonTokenType.StartObject) ? ReadBytes() : null;
        if (name is null || !NextItem())
        {
            throw source.Error(HeaderForms);
        }

        var header = RecordHeader.Of(name.Value.Span, ReadBytes());
        if (hasBrackets && NextItem())
        {
            throw source.Error(HeaderForms);
        }

        return header;
    }

    /// <summary>Moves to the next item; false at the end of the array.</summary>
    private bool NextItem() => _json.Read() && _json.TokenType != JsonTokenType.EndArray;

    private RecordHeader ReadHeaderObject()
    {
        ReadOnlyMemory<byte>? name = null;
        ReadOnlyMemory<byte>? value = null;
        bool isOfGo = false;
        while (NextMember() is { } written)
        {
            string member = written.ToLowerInvariant();
            if (member is "key" or "name" or "keybase64")
            {
                isOfGo = written == "Key";
                name = member == "keybase64" ? ReadBase64() : ReadBytes();
            }
            else
            {
                value = member switch
                {
                    "value" => ReadBytes(),
                    "valuebase64" or "value_base64" => ReadBase64(),
                    _ => throw source.Error(HeaderForms),
                };
            }
        }

        var header = RecordHeader.Of((name ?? throw source.Error(HeaderForms)).Span, value);
        return isOfGo ? DecodeGoHeader(header) : header;
    }

    /// <summary>Go writes the bytes of sarama's <c>Key</c> and <c>Value</c> in base 64, as in kaf's output. A real name almost never is the base 64 of another.</summary>
    private readonly RecordHeader DecodeGoHeader(RecordHeader header)
    {
        if (!Base64.IsValid(header.Key) || !Base64.IsValid(header.Value.GetValueOrDefault().Span))
        {
            return header;
        }

        byte[] name = Convert.FromBase64String(header.Key);
        if (name is [] || name.AsSpan().ContainsAnyExceptInRange((byte)' ', (byte)'~'))
        {
            return header;
        }

        return new RecordHeader(Encoding.ASCII.GetString(name), header.Value is { } value ? source.FromBase64(value.Span) : header.Value);
    }

    private readonly void Give(LinePart part, ReadOnlyMemory<byte>? bytes, string name)
    {
        if (part.Bytes is not null && bytes is not null)
        {
            throw source.Error($"The member {name} repeats what the record already has.");
        }

        part.Bytes ??= bytes;
        part.IsGiven = true;
    }

    /// <summary>Moves to the next member's value, and returns its name; null at the end of the object.</summary>
    private string? NextMember()
    {
        if (!_json.Read() || _json.TokenType == JsonTokenType.EndObject)
        {
            return null;
        }

        string name = NameOf(_json.ValueIsEscaped ? ReadString().Span : _json.ValueSpan);
        _json.Read();
        return name;
    }

    /// <summary>The names that most records have need no new string.</summary>
    private static string NameOf(ReadOnlySpan<byte> name)
    {
        if (name.IsEmpty)
        {
            return "";
        }

        string likely = (char)name[0] switch
        {
            'k' => "key",
            'v' => "value",
            'h' => "headers",
            'o' => "offset",
            'b' => "broker",
            'p' => name.Length == 7 ? "payload" : "partition",
            _ => name.Length switch { 2 => "ts", 5 => "topic", 6 => "tstype", _ => "timestamp" },
        };
        return Ascii.Equals(name, likely) ? likely : Encoding.UTF8.GetString(name);
    }

    /// <summary>Reads the two usual forms without a string, and the others through <see cref="TimeText"/>.</summary>
    private long? ReadTimestamp(string name)
    {
        if (_json.TokenType == JsonTokenType.Number && _json.TryGetInt64(out long ms) && ms >= 0)
        {
            return ms;
        }

        bool isUtc = _json.TokenType == JsonTokenType.String && _json.ValueSpan is [(byte)'2', .., (byte)'Z'] && !_json.ValueIsEscaped;
        if (isUtc && _json.TryGetDateTimeOffset(out DateTimeOffset time))
        {
            return time.ToUnixTimeMilliseconds();
        }

        return ReadScalar(name) is { } timestamp ? source.ParseTimestamp(timestamp) : null;
    }

    private int? ReadPartition(string name)
    {
        if (_json.TokenType == JsonTokenType.Number && _json.TryGetInt32(out int index) && index >= 0)
        {
            return index;
        }

        return ReadScalar(name) is { } partition ? source.ParsePartition(partition) : null;
    }

    private readonly string? ReadScalar(string name) => _json.TokenType switch
    {
        JsonTokenType.Null => null,
        JsonTokenType.Number => Encoding.UTF8.GetString(_json.ValueSpan),
        JsonTokenType.String => Encoding.UTF8.GetString(_json.ValueIsEscaped ? ReadString().Span : _json.ValueSpan),
        _ => throw source.Error($"The member {name} must be a string or a number."),
    };

    /// <summary>
    /// A string is its bytes, an object with the only member base64 is the decoded bytes, and any other value is its text as written.
    /// </summary>
    private ReadOnlyMemory<byte>? ReadBytes()
    {
        if (_json.TokenType is JsonTokenType.Null or JsonTokenType.String)
        {
            return _json.TokenType == JsonTokenType.Null ? ProducerRecord.BytesOf(null) : ReadString();
        }

        ReadOnlySpan<byte> written = ReadRaw();
        bool mayBeBase64 = written[0] == '{' && written[1..].TrimStart(WhiteSpace) is [(byte)'"', (byte)'b' or (byte)'\\', ..];
        if (mayBeBase64 && new JsonLineParser(source, written).ReadOnlyBase64() is { } decoded)
        {
            return decoded;
        }

        return written.ToArray();
    }

    private ReadOnlySpan<byte> ReadRaw()
    {
        int start = (int)_json.TokenStartIndex;
        _json.Skip();
        return _text[start..Consumed];
    }

    /// <summary>kcat escapes only ASCII, and copies all other bytes. Latin-1 carries them through the JSON reader.</summary>
    private readonly byte[] ReadBinaryString()
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes($"\"{Encoding.Latin1.GetString(_json.ValueSpan)}\""));
        reader.Read();
        string characters = reader.GetString()!;
        if (characters.AsSpan().ContainsAnyExceptInRange('\0', '\u00FF'))
        {
            throw source.Error("A string has both raw bytes and escaped Unicode. Give it as base 64.");
        }

        return Encoding.Latin1.GetBytes(characters);
    }

    /// <summary>Reads a text that holds one object; null unless its only member is the string base64.</summary>
    private ReadOnlyMemory<byte>? ReadOnlyBase64()
    {
        _json.Read();
        if (NextMember() != "base64" || _json.TokenType != JsonTokenType.String)
        {
            return null;
        }

        bool isOnlyMember = _text[Consumed..^1].Trim(WhiteSpace).IsEmpty;
        return isOnlyMember ? ReadBase64() : null;
    }

    private readonly ReadOnlyMemory<byte>? ReadBase64() => _json.TokenType switch
    {
        JsonTokenType.Null => ProducerRecord.BytesOf(null),
        JsonTokenType.String => source.FromBase64(_json.ValueIsEscaped ? ReadString().Span : _json.ValueSpan),
        _ => throw source.Error("Base 64 must be a string."),
    };

    private readonly ReadOnlyMemory<byte> ReadString()
    {
        try
        {
            if (!_json.ValueIsEscaped)
            {
                return _json.ValueSpan.ToArray();
            }

            if (!Utf8.IsValid(_json.ValueSpan))
            {
                return ReadBinaryString();
            }

            byte[] bytes = new byte[_json.ValueSpan.Length];
            return bytes.AsMemory(0, _json.CopyString(bytes));
        }
        catch (InvalidOperationException)
        {
            throw source.Error("A string has half of a surrogate pair, which UTF-8 cannot hold. Give such bytes as base 64.");
        }
    }
}
