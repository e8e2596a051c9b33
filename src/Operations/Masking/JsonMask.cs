using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Compat.Operations.Filtering;
using Compat.Schemas.Formats;

namespace Compat.Operations.Masking;

/// <summary>Masks the fields of a JSON object or array. Other names, strings and numbers stay as they are written.</summary>
internal sealed class JsonMask
{
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly MaskSet _rules;
    private readonly int _embeddings;
    private bool _isChanged;

    private JsonMask(MaskSet rules, int embeddings)
    {
        _rules = rules;
        _embeddings = embeddings;
    }

    /// <summary>
    /// False if the payload is no valid object or array. <paramref name="masked"/> is null if no rule has selected anything.
    /// </summary>
    public static bool TryApply(MaskSet rules, ulong selection, ReadOnlySpan<byte> payload, out byte[]? masked, int embeddings = 0)
    {
        masked = null;
        if (payload is [0xEF, 0xBB, 0xBF, .. var afterMark])
        {
            payload = afterMark;
        }

        if (!IsContainer(payload) || !Utf8.IsValid(payload))
        {
            return false;
        }

        int kept = rules.Repeats.Position;
        var mask = new JsonMask(rules, embeddings);
        var reader = new Utf8JsonReader(payload, new JsonReaderOptions { MaxDepth = SchemaLimits.MaxDepth });
        try
        {
            reader.Read();
            mask.Copy(ref reader, selection);

            // This refuses trailing text.
            reader.Read();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            rules.Repeats.Rewind(kept);
            return false;
        }

        masked = mask._isChanged ? mask._output.WrittenSpan.ToArray() : null;
        return true;
    }

    public static bool IsContainer(ReadOnlySpan<byte> text) =>
        text.Trim(" \t\r\n"u8) is [(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']'];

    /// <summary>Avro's JSON encoding wraps a union's value in an object whose only member has the name of the type.</summary>
    private static bool IsUnionBranch(Utf8JsonReader firstMember, string name)
    {
        bool isTypeName = name is "array" or "map" or [>= 'A' and <= 'Z', ..] || name.Contains('.', StringComparison.Ordinal);
        if (!isTypeName)
        {
            return false;
        }

        firstMember.Skip();
        firstMember.Read();
        return firstMember.TokenType == JsonTokenType.EndObject;
    }

    private ulong Enter(ref Utf8JsonReader reader, ulong selection, bool isFirst)
    {
        string name = reader.GetString()!;
        return _rules.Enter(selection, name, isUnionBranch: isFirst && IsUnionBranch(reader, name));
    }

    private void Copy(ref Utf8JsonReader reader, ulong selection)
    {
        if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
        {
            CopyItems(ref reader, selection);
        }
        else if (reader.TokenType == JsonTokenType.String)
        {
            CopyString(reader.ValueSpan, selection);
        }
        else if (selection == 0 || reader.TokenType == JsonTokenType.Null)
        {
            _rules.Repeats.AddKept(reader.ValueSpan);
            _output.Write(reader.ValueSpan);
        }
        else if (_rules.OnlyHashes(selection) && Pseudonyms.NumberOf(reader.ValueSpan) is not null)
        {
            _output.Write(_rules.Apply(selection, reader.ValueSpan));
            _isChanged = true;
        }
        else
        {
            WriteMasked(_rules.Apply(selection, reader.ValueSpan));
        }
    }

    private void CopyItems(ref Utf8JsonReader reader, ulong selection)
    {
        bool isObject = reader.TokenType == JsonTokenType.StartObject;
        bool isFirst = true;
        _output.Write(isObject ? "{"u8 : "["u8);
        while (reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            ulong ofItem = isObject ? Enter(ref reader, selection, isFirst) : selection;
            try
            {
                if (_rules.Removes(ofItem))
                {
                    Remove(ref reader, ofItem);
                    _isChanged = true;
                    continue;
                }

                if (!isFirst)
                {
                    _output.Write(","u8);
                }

                isFirst = false;
                if (isObject)
                {
                    WriteQuoted(reader.ValueSpan);
                    _output.Write(":"u8);
                    reader.Read();
                }

                Copy(ref reader, ofItem);
            }
            finally
            {
                // The enclosing JSON continues after a string that only looked like JSON.
                if (isObject)
                {
                    _rules.Leave();
                }
            }
        }

        _output.Write(isObject ? "}"u8 : "]"u8);
    }

    /// <summary>Skips a member or item, and notes its values.</summary>
    private void Remove(ref Utf8JsonReader reader, ulong selection)
    {
        Utf8JsonReader removed = reader;
        reader.Skip();
        do
        {
            if (removed.TokenType is JsonTokenType.String or JsonTokenType.Number)
            {
                _rules.Note(selection, JsonText.Unescape(removed.ValueSpan));
            }
        }
        while (removed.BytesConsumed < reader.BytesConsumed && removed.Read());
    }

    /// <summary>Envelopes such as Debezium's hold a document as a string.</summary>
    private void CopyString(ReadOnlySpan<byte> escaped, ulong selection)
    {
        ReadOnlySpan<byte> text = JsonText.Unescape(escaped);
        if (selection != 0)
        {
            WriteMasked(_rules.Apply(selection, text));
        }
        else if (FreeText.Mask(_rules, text, _embeddings) is { } masked)
        {
            WriteMasked(masked);
        }
        else
        {
            WriteQuoted(escaped);
        }
    }

    private void WriteMasked(ReadOnlySpan<byte> text)
    {
        WriteQuoted(JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes);
        _isChanged = true;
    }

    private void WriteQuoted(ReadOnlySpan<byte> escaped)
    {
        _output.Write("\""u8);
        _output.Write(escaped);
        _output.Write("\""u8);
    }
}
