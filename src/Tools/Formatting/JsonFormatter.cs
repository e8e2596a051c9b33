using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>One JSON object per line. Bytes that are not UTF-8 appear as <c>keyBase64</c> or <c>valueBase64</c> instead, so nothing is lost.</summary>
internal sealed class JsonFormatter : RecordFormatter
{
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly Utf8JsonWriter _json;
    private readonly LenientDecoder? _decoder;

    public JsonFormatter(LenientDecoder? decoder = null) =>
        (_decoder, _json) = (decoder, new Utf8JsonWriter(_buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }));

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        _decoder?.Decode(record, origin.Partition);
        Utf8JsonWriter json = _json;
        _buffer.ResetWrittenCount();
        json.Reset();
        json.WriteStartObject();
        json.WriteString("topic"u8, origin.Partition.Topic);
        json.WriteNumber("partition"u8, origin.Partition.Partition);
        json.WriteNumber("offset"u8, record.Offset);
        json.WriteNumber("timestamp"u8, record.Timestamp);
        if (!TryWriteDecoded(json, "keySchemaId"u8, _decoder?.Key))
        {
            WriteBytes(json, "keyBase64"u8, record.Key, record.IsKeyNull);
        }

        if (!TryWriteDecoded(json, "valueSchemaId"u8, _decoder?.Value))
        {
            WriteBytes(json, "valueBase64"u8, record.Value, record.IsValueNull);
        }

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

    private static bool TryWriteDecoded(Utf8JsonWriter json, ReadOnlySpan<byte> idName, RecordDecoder? decoder)
    {
        if (decoder?.Id is not { } id)
        {
            return false;
        }

        json.WritePropertyName(idName[..^"SchemaId".Length]);
        json.WriteRawValue(decoder.Json, skipInputValidation: true);
        json.WritePropertyName(idName);
        json.WriteRawValue(id.Guid is null ? $"{id}" : $"\"{id}\"", skipInputValidation: true);
        return true;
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
