using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>One JSON object per line. Bytes that are not UTF-8 appear as <c>keyBase64</c> or <c>valueBase64</c> instead, so nothing is lost.</summary>
internal sealed class JsonFormatter : RecordFormatter
{
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly Utf8JsonWriter _json;

    public JsonFormatter() => _json = new Utf8JsonWriter(_buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        Utf8JsonWriter json = _json;
        _buffer.ResetWrittenCount();
        json.Reset();
        json.WriteStartObject();
        json.WriteString("topic"u8, origin.Partition.Topic);
        json.WriteNumber("partition"u8, origin.Partition.Partition);
        json.WriteNumber("offset"u8, record.Offset);
        json.WriteNumber("timestamp"u8, record.Timestamp);
        WriteBytes(json, "keyBase64"u8, record.Key, record.IsKeyNull);
        WriteBytes(json, "valueBase64"u8, record.Value, record.IsValueNull);
        json.WriteStartArray("headers"u8);
        foreach (RecordHeaderView header in record.Headers)
        {
            json.WriteStartObject();
            WriteBytes(json, "keyBase64"u8, header.Key, isNull: false);
            WriteBytes(json, "valueBase64"u8, header.Value, header.IsValueNull);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.Flush();
        output.WriteData(_buffer.WrittenSpan);
        output.WriteRaw("\n"u8);
    }

    private static void WriteBytes(Utf8JsonWriter json, ReadOnlySpan<byte> binaryName, ReadOnlySpan<byte> bytes, bool isNull)
    {
        ReadOnlySpan<byte> name = binaryName[..^"Base64".Length];
        if (isNull)
        {
            json.WriteNull(name);
        }
        else if (Utf8.IsValid(bytes))
        {
            json.WriteString(name, bytes);
        }
        else
        {
            json.WriteBase64String(binaryName, bytes);
        }
    }
}
