using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>The two layouts of a record in JSON. <see cref="JsonLineReader"/> reads both.</summary>
public enum JsonShape
{
    /// <summary>
    /// The console's export. Bytes that are not text become <c>{"base64":"..."}</c>, headers are pairs, and a decoded payload follows the
    /// stored one.
    /// </summary>
    Export,

    /// <summary>
    /// The output of <c>compat read</c>. Bytes that are not UTF-8 become <c>keyBase64</c> or <c>valueBase64</c>, headers are objects, and
    /// a decoded payload replaces the stored one.
    /// </summary>
    Inline,
}

/// <summary>Writes each record as a JSON object on one line. One thread at a time may use it.</summary>
/// <param name="topic">The records' topic.</param>
/// <param name="times">Writes the timestamps of an export as dates.</param>
/// <param name="shape">The layout.</param>
public sealed class JsonLineWriter(string topic, TimeText times, JsonShape shape = JsonShape.Export) : RecordLineWriter
{
    private readonly byte[] _topic = Encoding.UTF8.GetBytes(topic);
    private Utf8JsonWriter? _strings;

    /// <inheritdoc/>
    public override void Write(
        IBufferWriter<byte> output,
        in Record record,
        int partition,
        string? state,
        DecodedPayload decodedKey = default,
        DecodedPayload decodedValue = default)
    {
        WriteJsonBytes(output, "{\"topic\":"u8, _topic, isNull: false);
        WriteNumber(output, ",\"partition\":"u8, partition);
        WriteNumber(output, ",\"offset\":"u8, record.Offset);
        WriteNumber(output, ",\"timestamp\":"u8, record.Timestamp);
        if (shape == JsonShape.Export && times.Format(record.Timestamp) is { } time)
        {
            WriteText(output, $",\"time\":\"{time}\"");
        }

        if (state is not null)
        {
            WriteText(output, $",\"state\":\"{state}\"");
        }

        if (shape == JsonShape.Export)
        {
            WriteJsonBytes(output, ",\"key\":"u8, record.Key, record.IsKeyNull);
            WriteJsonBytes(output, ",\"value\":"u8, record.Value, record.IsValueNull);
            output.Write(",\"headers\":"u8);
            WriteHeaders(output, record.Headers);
            WriteDecoded(output, ",\"keyDecoded\":"u8, decodedKey.Json);
            WriteDecoded(output, ",\"valueDecoded\":"u8, decodedValue.Json);
        }
        else
        {
            WriteInline(output, ",\"key"u8, record.Key, record.IsKeyNull, decodedKey);
            WriteInline(output, ",\"value"u8, record.Value, record.IsValueNull, decodedValue);
            WriteHeaderObjects(output, record.Headers);
        }

        WriteMeaning(output, ",\"key"u8, decodedKey);
        WriteMeaning(output, ",\"value"u8, decodedValue);
        output.Write("}\n"u8);
    }

    private void WriteHeaderObjects(IBufferWriter<byte> output, RecordHeaders headers)
    {
        output.Write(",\"headers\":["u8);
        ReadOnlySpan<byte> separator = default;
        foreach (RecordHeaderView header in headers)
        {
            output.Write(separator);
            WriteInline(output, "{\"key"u8, header.Key, isNull: false);
            WriteInline(output, ",\"value"u8, header.Value, header.IsValueNull);
            output.Write("}"u8);
            separator = ","u8;
        }

        output.Write("]"u8);
    }

    /// <summary>The name lacks its closing quote, because its end depends on the content.</summary>
    private void WriteInline(
        IBufferWriter<byte> output, ReadOnlySpan<byte> openName, ReadOnlySpan<byte> bytes, bool isNull, DecodedPayload decoded = default)
    {
        output.Write(openName);
        if (!decoded.Json.IsEmpty)
        {
            WriteDecoded(output, "\":"u8, decoded.Json);
            WriteEncoding(output, openName, bytes, decoded);
        }
        else if (isNull)
        {
            output.Write("\":null"u8);
        }
        else if (Utf8.IsValid(bytes))
        {
            // Unlike an export, this shape also escapes invisible characters beyond ASCII.
            output.Write("\":"u8);
            _strings ??= new Utf8JsonWriter(output, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
            _strings.Reset(output);
            _strings.WriteStringValue(bytes);
            _strings.Flush();
        }
        else
        {
            output.Write("Base64\":\""u8);
            WriteBase64(output, bytes);
            output.Write("\""u8);
        }
    }

    /// <summary>Writes what an encoder needs to restore the bytes.</summary>
    private static void WriteEncoding(
        IBufferWriter<byte> output, ReadOnlySpan<byte> openName, ReadOnlySpan<byte> bytes, DecodedPayload decoded)
    {
        if (decoded.Id is { } id)
        {
            output.Write(openName);
            WriteText(output, id.Guid is null ? $"SchemaId\":{id}" : $"SchemaId\":\"{id}\"");
        }
        else
        {
            WriteMember(output, openName, "Format\":"u8, decoded.Format.Name());
        }

        WriteMember(output, openName, "Suffix\":"u8, decoded.Suffix.IsEmpty ? null : Convert.ToBase64String(decoded.Suffix));
        WriteMember(output, openName, "Stored\":"u8, decoded.IsLossy ? Convert.ToBase64String(bytes) : null);
    }

    private static void WriteMeaning(IBufferWriter<byte> output, ReadOnlySpan<byte> openName, DecodedPayload decoded)
    {
        if (!decoded.Logical.IsEmpty)
        {
            output.Write(openName);
            WriteDecoded(output, "Logical\":"u8, decoded.Logical);
        }

        WriteMember(output, openName, "Message\":"u8, decoded.MessageName);
        WriteMember(output, openName, "Window\":"u8, decoded.Window);
    }

    private static void WriteMember(IBufferWriter<byte> output, ReadOnlySpan<byte> openName, ReadOnlySpan<byte> restOfName, string? text)
    {
        if (text is not null)
        {
            output.Write(openName);
            WriteJsonBytes(output, restOfName, Encoding.UTF8.GetBytes(text), isNull: false);
        }
    }

    private static void WriteDecoded(IBufferWriter<byte> output, ReadOnlySpan<byte> name, ReadOnlySpan<byte> json)
    {
        if (json.IsEmpty)
        {
            return;
        }

        output.Write(name);

        // Line ends in JSON are only white space.
        for (int end; (end = json.IndexOfAny((byte)'\n', (byte)'\r')) >= 0; json = json[(end + 1)..])
        {
            output.Write(json[..end]);
        }

        output.Write(json);
    }
}
