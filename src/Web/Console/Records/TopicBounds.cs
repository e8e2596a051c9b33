using System.Text.Json;
using Compat.Log;
using Compat.Log.Segments;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records;

/// <summary>Answers with the ends and the hidden ranges of a topic's logs, and with the states of some offsets. It reads only batch headers, because pages poll it.</summary>
internal static class TopicBounds
{
    private const int MaxOffsets = 500;
    private const int MaxAborted = 10;

    /// <summary>Aborted transactions are looked for among so many of the latest offsets.</summary>
    private const long AbortedWindow = 100_000;

    public static async Task GetAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        string[] places = call.Query("offsets")?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (places.Length > MaxOffsets)
        {
            throw ConsoleException.BadRequest($"offsets may name at most {MaxOffsets} records.");
        }

        Array.ForEach(places, place => ListRequest.PlaceOf(topic, place, out _));
        if (call.IsForwarded)
        {
            LeaderLogs logs = await LeaderLogs.OpenAsync(call, topic);
            ReadOnlyMemory<byte> own = default;
            await logs.RunAsync(() => own = JsonReply.ToBytes(json => WriteOwn(json, logs, topic, places)));
            await call.Http.Response.Body.WriteAsync(own, call.Aborted);
            return;
        }

        Dictionary<int, Task<BrokerReply>> leaders = [];
        foreach (PartitionRegistration partition in topic.Partitions)
        {
            leaders[partition.Leader] = leaders.GetValueOrDefault(partition.Leader)
                ?? LeaderLogs.AskAsync(call, partition.Leader, $"topics/{topic.Name}/bounds?offsets={string.Join(',', places)}");
        }

        BrokerReply[] replies = Array.FindAll(await Task.WhenAll(leaders.Values), reply => reply.IsSuccess);
        var found = new JsonElement[topic.Partitions.Length];
        foreach (BrokerReply reply in replies)
        {
            foreach (JsonElement partition in reply.Json.GetProperty("partitions").EnumerateArray())
            {
                if (partition.GetProperty("partition").GetInt32() is var index && index < found.Length)
                {
                    found[index] = partition;
                }
            }
        }

        await call.ReplyAsync(json =>
        {
            List<ScanRange> missing = [];
            json.WriteStartArray("partitions");
            for (int index = 0; index < found.Length; index++)
            {
                if (found[index].ValueKind == JsonValueKind.Undefined)
                {
                    missing.Add(new ScanRange(index) { Problem = leaders[topic.Partitions[index].Leader].Result.Problem ?? "The leader cannot read the partition at the moment." });
                }
                else
                {
                    found[index].WriteTo(json);
                }
            }

            json.WriteEndArray();
            json.WriteStartArray("offsets");
            foreach (BrokerReply reply in replies)
            {
                foreach (JsonElement offset in reply.Json.GetProperty("offsets").EnumerateArray())
                {
                    offset.WriteTo(json);
                }
            }

            json.WriteEndArray();
            TopicScan.WriteMissing(json, missing);
        });
    }

    private static void WriteOwn(Utf8JsonWriter json, LeaderLogs leader, TopicImage topic, string[] places)
    {
        try
        {
            var logs = new IRecordLog?[topic.Partitions.Length];
            json.WriteStartArray("partitions");
            for (int partition = 0; partition < logs.Length; partition++)
            {
                if (leader.Find(partition) is { } log)
                {
                    logs[partition] = log;
                    WritePartition(json, partition, log);
                }
            }

            json.WriteEndArray();
            json.WriteStartArray("offsets");
            foreach (string place in places)
            {
                int partition = ListRequest.PlaceOf(topic, place, out long offset);
                if (logs[partition] is { } log && BatchBuffer.HeaderAt(log, Math.Max(offset, log.LogStartOffset)) is { } batch)
                {
                    json.WriteStartObject();
                    json.WriteNumber("partition", partition);
                    json.WriteNumber("offset", offset);
                    json.WriteNumber("timestamp", TimeOf(batch, offset));
                    RowWriter.WriteState(json, log.StatesOf(batch), log.DueMsOf(batch));
                    json.WriteEndObject();
                }
            }

            json.WriteEndArray();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            throw ConsoleException.Unavailable($"The log cannot be read: {e.Message}");
        }
    }

    private static void WritePartition(Utf8JsonWriter json, int partition, IRecordLog log)
    {
        LogLimits limits = log.Limits;
        long start = log.LogStartOffset, end = limits.EndOffset;
        json.WriteStartObject();
        json.WriteNumber("partition", partition);
        json.WriteNumber("start", start);
        json.WriteNumber("end", end);
        json.WriteNumber("highWatermark", limits.HighWatermark);
        json.WriteNumber("stable", limits.StableOffset);
        json.WriteNumber("due", limits.DueOffset);
        if (start < end)
        {
            json.WriteNumber("firstTime", TimeAt(log, start));
            json.WriteNumber("lastTime", TimeAt(log, end - 1));
        }

        json.WriteStartArray("hidden");
        List<AbortedTransaction> aborted = log.AbortedTransactions(Math.Max(start, end - AbortedWindow), end);
        for (int index = Math.Max(0, aborted.Count - MaxAborted); index < aborted.Count; index++)
        {
            WriteHidden(RecordStates.Aborted, Math.Max(start, aborted[index].FirstOffset), aborted[index].LastOffset);
        }

        WriteHidden(RecordStates.InOpenTransaction, Math.Max(start, limits.StableOffset), limits.HighWatermark);
        WriteHidden(RecordStates.NotDue, limits.DueOffset, limits.HighWatermark);
        WriteHidden(RecordStates.NotReplicated, limits.HighWatermark, end);
        json.WriteEndArray();
        json.WriteEndObject();

        void WriteHidden(RecordStates state, long from, long to)
        {
            if (from < to)
            {
                json.WriteStartObject();
                json.WriteString("state", LogVisibility.NameOf(state));
                json.WriteNumber("from", from);
                json.WriteNumber("to", to);
                json.WriteNumber("fromTime", TimeAt(log, from));
                json.WriteNumber("toTime", TimeAt(log, to - 1));
                json.WriteEndObject();
            }
        }
    }

    private static long TimeAt(IRecordLog log, long offset) => BatchBuffer.HeaderAt(log, offset) is { } batch ? TimeOf(batch, offset) : RecordBatch.NoTimestamp;

    /// <summary>A header has only the first and the greatest timestamp, so one in between is estimated.</summary>
    private static long TimeOf(in RecordBatchHeader batch, long offset) => offset >= batch.LastOffset || batch.HasDeleteHorizon || batch.TimestampType == TimestampType.LogAppendTime
        ? batch.MaxTimestamp
        : batch.BaseTimestamp + (long)((double)(batch.MaxTimestamp - batch.BaseTimestamp) * Math.Max(0, offset - batch.BaseOffset) / Math.Max(1, batch.LastOffsetDelta));
}
