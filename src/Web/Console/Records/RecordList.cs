using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records;

/// <summary>Answers with a page of records.</summary>
internal static class RecordList
{
    /// <summary>With the last row and the cursors, an answer stays below 1 MB.</summary>
    private const int MaxBytes = 850_000;

    private const int DefaultMs = 10_000;

    public static async Task GetAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        var request = new ListRequest(call, topic);
        var reader = new TopicScan(call, request, topic);
        if (request.IsSearch)
        {
            call.CountSearch();
        }

        if (request.Query.Format != RowFormat.List)
        {
            await new RecordStream(call, request, reader).SendAsync();
            return;
        }

        int limit = call.Limit(50), bytes = 0;
        long maxMs = call.Number("maxMs", 1, 600_000) ?? DefaultMs, leftMs = maxMs, startedAt = call.Host.Time.GetTimestamp();
        List<Row> rows = [];
        do
        {
            List<Row> found = await reader.NextAsync(limit - rows.Count, MaxBytes - bytes, leftMs);
            rows.AddRange(found);
            bytes += found.Sum(row => row.Text.Length);
            leftMs = maxMs - (long)call.Host.Time.GetElapsedTime(startedAt).TotalMilliseconds;
        }
        while (rows.Count < limit && bytes < MaxBytes && leftMs > 0 && reader.HasMore);

        await call.ReplyAsync(json =>
        {
            json.WriteStartArray("records");
            rows.ForEach(row => json.WriteRawValue(row.Text.Span, skipInputValidation: true));
            json.WriteEndArray();
            json.WriteString("after", reader.After().Format(call, topic.Id));
            json.WriteString("before", reader.Before().Format(call, topic.Id));
            json.WriteNumber("read", reader.Read);
            json.WriteNumber("of", reader.Read + reader.Ranges.Sum(range => range.Left));
            json.WriteBoolean("complete", reader.Ranges.All(range => range.Left == 0 && range.Problem is null));
            json.WriteObjects("partitions", reader.Ranges.Where(range => range.IsResolved && range.Position != range.Start), range =>
            {
                json.WriteNumber("partition", range.Partition);
                json.WriteNumber("from", Math.Min(range.Start, range.Position));
                json.WriteNumber("to", Math.Max(range.Start, range.Position));
            });
            TopicScan.WriteMissing(json, reader.Ranges);
        });
    }
}
