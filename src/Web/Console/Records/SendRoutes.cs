using System.Runtime.InteropServices;
using Compat.Client.Producing;
using Compat.Log;
using Compat.Operations.Records;
using Compat.Replication.Metadata;
using Compat.Text.Times;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Sending;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records;

/// <summary>Sends the records of a body, or a stored record with changes.</summary>
internal static class SendRoutes
{
    public const int MaxBodyBytes = 128 << 20;

    public static Task SendAsync(ConsoleCall call)
    {
        bool isCsv = call.Query("format") switch
        {
            null => call.Http.Request.ContentType?.StartsWith("text/csv", StringComparison.OrdinalIgnoreCase) ?? false,
            "csv" => true,
            "json" or "ndjson" or "jsonl" => false,
            var other => throw ConsoleException.BadRequest($"format must be ndjson or csv, not {ConsoleException.Quote(other)}."),
        };
        TimeText times = ListRequest.TimesOf(call);
        return new RecordImporter(call, call.Path("topic"), use => ReadBody(call, isCsv, times, use)).SendAsync();
    }

    public static async Task ResendAsync(ConsoleCall call)
    {
        TopicImage source = call.Topic(AclOperation.Read);
        TimeText times = ListRequest.TimesOf(call);
        RecordLine copy;
        using (StoredRecord stored = await StoredRecord.LoadAsync(call, source))
        {
            copy = stored.States == RecordStates.Marker ? throw ConsoleException.BadRequest("This offset has a transaction's marker, which only the broker writes.") : Copy(stored.Record);
        }

        string topic = ReadChanges(call, times).Topic ?? source.Name;
        await new RecordImporter(call, topic, use =>
        {
            RecordLine record = ReadChanges(call, times);
            bool isSameKey = !record.Key.IsGiven || (record.Key.Bytes is { } key ? copy.Key.Bytes is { } old && key.Span.SequenceEqual(old.Span) : copy.Key.Bytes is null);
            record.Partition ??= topic == source.Name && isSameKey ? (int)call.PathNumber("partition") : null;
            record.Headers ??= copy.Headers;
            Complete(record.Key, copy.Key);
            Complete(record.Value, copy.Value);
            Convert(() => use(record));
        }).SendAsync();
    }

    private static void Complete(LinePart part, LinePart stored)
    {
        if (!part.IsGiven)
        {
            // The stored bytes are serialized already.
            (part.Bytes, part.Subject, part.SchemaId) = (stored.Bytes, null, null);
        }
    }

    private static RecordLine Copy(in Record record)
    {
        var copy = new RecordLine { Headers = new RecordHeader[record.Headers.Count] };
        copy.Key.Bytes = ProducerRecord.BytesOf(record.IsKeyNull ? null : record.Key.ToArray());
        copy.Value.Bytes = ProducerRecord.BytesOf(record.IsValueNull ? null : record.Value.ToArray());
        int index = 0;
        foreach (RecordHeaderView header in record.Headers)
        {
            copy.Headers[index++] = header.ToHeader();
        }

        return copy;
    }

    private static RecordLine ReadChanges(ConsoleCall call, TimeText times)
    {
        RecordLine? changes = null;
        ReadBody(call, isCsv: false, times, record => changes = changes is null ? record : throw new LineException(record.Line, "The body must be one object with the changes."));
        return changes ?? new RecordLine { Line = 1 };
    }

    private static void ReadBody(ConsoleCall call, bool isCsv, TimeText times, Action<RecordLine> use) => Convert(() =>
    {
        ArraySegment<byte> body = MemoryMarshal.TryGetArray(call.Body, out ArraySegment<byte> array) ? array : call.Body.ToArray();
        var input = new MemoryStream(body.Array ?? [], body.Offset, body.Count, writable: false);
        using RecordLineReader reader = isCsv ? new CsvLineReader(input, times) : new JsonLineReader(input, times);
        while (reader.Read() is { } record)
        {
            use(record);
        }
    });

    private static void Convert(Action read)
    {
        try
        {
            read();
        }
        catch (LineException e)
        {
            throw ConsoleException.Of(ErrorCode.InvalidRecord, $"{e.Message} Nothing was sent.");
        }
    }
}
