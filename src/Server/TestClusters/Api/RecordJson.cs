using System.Text;
using System.Text.Json;
using Compat.Operations.Records;
using Compat.Testing;
using Compat.Text.Times;

namespace Compat.Server.TestClusters.Api;

/// <summary>Records in requests and responses.</summary>
internal static class RecordJson
{
    /// <summary>Reads the members with the parser of record files, so that both take the same forms.</summary>
    /// <exception cref="LineException">A member is malformed.</exception>
    public static RecordLine Parse(JsonElement? key, JsonElement? value, JsonElement? headers)
    {
        string line = $$"""{"key":{{Raw(key)}},"value":{{Raw(value)}},"headers":{{Raw(headers)}}}""";
        using var reader = new JsonLineReader(new MemoryStream(Encoding.UTF8.GetBytes(line)), new TimeText(nowMs: 0));
        return reader.Read()!;

        static string Raw(JsonElement? member) => member?.GetRawText() ?? "null";
    }

    public static RecordsReply ToReply(IReadOnlyList<KafkaRecord> records) => new([.. records.Select(ToReply)]);

    public static RecordReply ToReply(KafkaRecord record) => new(
        record.Topic,
        record.Partition,
        record.Offset,
        record.Timestamp.ToUnixTimeMilliseconds(),
        record.DecodedKey ?? record.Key,
        Base64Of(record.KeyBytes),
        record.DecodedValue ?? record.Value,
        Base64Of(record.ValueBytes),
        [.. record.Headers.Zip(record.HeaderBytes, (header, bytes) => new HeaderRow(header.Key, header.Value, Base64Of(bytes.Value)))]);

    private static string? Base64Of(ReadOnlyMemory<byte>? bytes) => bytes is { } present ? Convert.ToBase64String(present.Span) : null;
}
