using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Operations.Records;
using Compat.Schemas.Serdes;
using Compat.Testing;
using Compat.Testing.Records;
using Compat.Text.Times;
using Compat.Web.Control;

namespace Compat.Server.TestClusters.Api;

/// <summary>Records in requests and responses.</summary>
internal static class RecordJson
{
    private const int PartBytes = 256 << 10;

    /// <summary>Reads the members with the parser of record files, so that both take the same forms.</summary>
    /// <exception cref="LineException">A member is malformed.</exception>
    public static RecordLine Parse(JsonElement? key, JsonElement? value, JsonElement? headers)
    {
        string line = $$"""{"key":{{Raw(key)}},"value":{{Raw(value)}},"headers":{{Raw(headers)}}}""";
        using var reader = new JsonLineReader(new MemoryStream(Encoding.UTF8.GetBytes(line)), new TimeText(nowMs: 0));
        return reader.Read()!;

        static string Raw(JsonElement? member) => member?.GetRawText() ?? "null";
    }

    public static PayloadFormat FormatOf(string member, string? name) =>
        name is null ? PayloadFormat.Auto : PayloadFormats.Parse(name) ?? throw ControlException.Invalid(PayloadFormats.Unknown(member, name));

    /// <summary>Sends a list of any length in bounded memory, and returns its last part.</summary>
    public static async Task<byte[]> SendAsync(CountedRecords records, ControlCall call)
    {
        var part = new ArrayBufferWriter<byte>();
        await using var json = new Utf8JsonWriter(part);
        json.WriteStartObject();
        json.WriteStartArray("records");
        await records.VisitAsync(async batch =>
        {
            foreach (KafkaRecord record in batch)
            {
                JsonSerializer.Serialize(json, ToReply(record), ControlJson.Default.RecordReply);
                await json.FlushAsync();
                if (part.WrittenCount >= PartBytes)
                {
                    await call.SendPartAsync(part.WrittenMemory);
                    part.ResetWrittenCount();
                }
            }
        });
        json.WriteEndArray();
        json.WriteEndObject();
        await json.FlushAsync();
        return part.WrittenSpan.ToArray();
    }

    public static RecordReply ToReply(KafkaRecord record) => new(
        record.Topic,
        record.Partition,
        record.Offset,
        record.Timestamp.ToUnixTimeMilliseconds(),
        record.DecodedKey?.ToString() ?? record.Key,
        Base64Of(record.KeyBytes),
        record.DecodedValue?.ToString() ?? record.Value,
        Base64Of(record.ValueBytes),
        [.. record.Headers.Zip(record.HeaderBytes, (header, bytes) => new HeaderRow(header.Key, header.Value, Base64Of(bytes.Value)))]);

    private static string? Base64Of(ReadOnlyMemory<byte>? bytes) => bytes is { } present ? Convert.ToBase64String(present.Span) : null;
}
