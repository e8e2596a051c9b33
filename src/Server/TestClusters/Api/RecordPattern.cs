using System.Text;
using System.Text.Json;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Serdes;
using Compat.Testing;
using Compat.Testing.Records;
using Compat.Web.Control;
using Compat.Wire.Records;

namespace Compat.Server.TestClusters.Api;

/// <summary>Reads the record that an expectation describes.</summary>
internal static class RecordPattern
{
    public static WantedRecord Read(RecordExpectation request)
    {
        if (request is { Tombstone: true, Value: not null } or { NoKey: true, Key: not null })
        {
            throw ControlException.Invalid("No record can match: tombstone excludes value, and noKey excludes key.");
        }

        IReadOnlyList<string> reads = request.WhereReads ?? [];
        if (reads.Any(part => part is not ("key" or "value")) || (reads.Count > 0 && request.Where is null))
        {
            throw ControlException.Invalid("whereReads needs where, and may list only key and value.");
        }

        RecordLine line = RecordJson.Parse(request.Key, request.Value, request.Headers);
        return new WantedRecord
        {
            Key = ReadPayload(request.Key, line.Key.Bytes, RecordJson.FormatOf("keyFormat", request.KeyFormat), request.Instants == true),
            Value = ReadPayload(request.Value, line.Value.Bytes, RecordJson.FormatOf("valueFormat", request.ValueFormat), request.Instants == true),
            LacksKey = request.NoKey,
            IsTombstone = request.Tombstone,
            Headers = [.. (line.Headers ?? []).Select(header => ReadHeader(header, request.Headers!.Value))],
            Reads = PredicateCheck.OfWrapper(reads.Contains("key"), reads.Contains("value")),
        };
    }

    private static PayloadPattern? ReadPayload(JsonElement? member, ReadOnlyMemory<byte>? parsed, PayloadFormat format, bool comparesInstants)
    {
        if (member is not { } given)
        {
            return null;
        }

        byte[] bytes = parsed.GetValueOrDefault().ToArray();
        if (format.IsPlain())
        {
            return new PayloadPattern(PlainFormats.Encode(format, bytes), format == PayloadFormat.Connect ? PatternKind.Json : PatternKind.Bytes);
        }

        if (given.ValueKind == JsonValueKind.String)
        {
            return new PayloadPattern(bytes, PatternKind.Text, format);
        }

        // Base 64 is stored as its content, and other JSON as it is written.
        PatternKind kind = Encoding.UTF8.GetString(bytes) == given.GetRawText() ? PatternKind.Json : PatternKind.Bytes;
        return new PayloadPattern(bytes, kind, format) { ComparesInstants = comparesInstants };
    }

    private static WantedHeader ReadHeader(RecordHeader header, JsonElement headers)
    {
        byte[]? bytes = header.Value?.ToArray();
        bool isNumber = ValuesOf(headers, header.Key).Any(value => value.ValueKind == JsonValueKind.Number && Encoding.UTF8.GetBytes(value.GetRawText()).SequenceEqual(bytes));
        PatternKind kind = isNumber ? PatternKind.Json : PatternKind.Bytes;
        return new WantedHeader(header.Key, bytes is null ? null : new PayloadPattern(bytes, kind), $"{header.Key}={KafkaRecord.Show(bytes)}");
    }

    private static IEnumerable<JsonElement> ValuesOf(JsonElement headers, string key) => headers.ValueKind switch
    {
        JsonValueKind.Object => headers.EnumerateObject().Where(member => member.Name == key).Select(member => member.Value),
        JsonValueKind.Array => headers.EnumerateArray()
            .Where(pair => pair.ValueKind == JsonValueKind.Array && pair.GetArrayLength() == 2 && pair[0].ToString() == key)
            .Select(pair => pair[1]),
        _ => [],
    };
}
