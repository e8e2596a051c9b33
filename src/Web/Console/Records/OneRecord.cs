using System.Text.Json;
using Compat.Operations.Filtering;
using Compat.Operations.Values;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records;

/// <summary>Answers with one record, or with the exact bytes of a part of it.</summary>
internal static class OneRecord
{
    private const int PieceBytes = 64 << 10;

    public static async Task GetAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        RecordText text = Decoding.Of(call).CreateText(new CallSchemas(call), topic.Name);
        var rows = new RowWriter(text, ListRequest.FieldsOf(call), isDetail: true);
        using StoredRecord stored = await StoredRecord.LoadAsync(call, topic);
        Task reply = Task.CompletedTask;
        await Worker.Run(() => reply = JsonReply.SendAsync(call.Http.Response, 200, json =>
        {
            json.WriteString("topic", topic.Name);
            rows.Write(json, stored.Record, (int)call.PathNumber("partition"), stored.States, stored.DueMs);
            WriteBatch(json, stored.Header);
        }));
        await reply;
    }

    /// <summary>Sends the key, the value or a header's value as a file. Null has status 204.</summary>
    public static async Task DownloadAsync(ConsoleCall call, string part)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        using StoredRecord stored = await StoredRecord.LoadAsync(call, topic);
        await Worker.Run(() =>
        {
            Record record = stored.Record;
            ReadOnlySpan<byte> bytes = Select(call, record, part, out bool isNull);
            bool isDecoded = call.Flag("decoded") && part != "header" && !isNull;
            if (isDecoded)
            {
                RecordText both = Decoding.Of(call).CreateText(new CallSchemas(call), topic.Name);
                PayloadText text = part == "key" ? both.Key : both.Value;
                bytes = text.Of(record);
                if (text.Problem is { } problem)
                {
                    throw new ConsoleException(422, "INVALID_RECORD", problem);
                }

                isDecoded = text.Decoder.Kind != PayloadKind.Stored;
            }

            bytes = bytes[(int)Math.Min(bytes.Length, call.Number("start") ?? 0)..];
            bytes = bytes[..(int)Math.Min(bytes.Length, call.Number("length") ?? long.MaxValue)];
            if (isNull)
            {
                call.Http.Response.StatusCode = 204;
                return;
            }

            // The batch stays in memory while a client reads slowly.
            if (bytes.Length > PieceBytes)
            {
                call.CountStream();
            }

            Send(call, call.StartDownload($"{topic.Name}-{call.Path("partition")}-{record.Offset}-{part}.{(isDecoded ? "json" : "bin")}", bytes.Length), bytes);
        });
    }

    private static ReadOnlySpan<byte> Select(ConsoleCall call, in Record record, string part, out bool isNull)
    {
        isNull = part == "key" ? record.IsKeyNull : record.IsValueNull;
        if (part != "header")
        {
            return part == "key" ? record.Key : record.Value;
        }

        long index = call.PathNumber("index");
        foreach (RecordHeaderView header in record.Headers)
        {
            if (index-- == 0)
            {
                isNull = header.IsValueNull;
                return header.Value;
            }
        }

        throw ConsoleException.NotFound($"The record has {record.Headers.Count} headers, and their index counts from 0.");
    }

    private static void Send(ConsoleCall call, Stream body, ReadOnlySpan<byte> bytes)
    {
        byte[] piece = new byte[Math.Min(bytes.Length, PieceBytes)];
        while (!bytes.IsEmpty)
        {
            int count = Math.Min(bytes.Length, PieceBytes);
            bytes[..count].CopyTo(piece);
            body.WriteAsync(piece.AsMemory(0, count), call.Aborted).AsTask().GetAwaiter().GetResult();
            bytes = bytes[count..];
        }
    }

    private static void WriteBatch(Utf8JsonWriter json, in RecordBatchHeader batch)
    {
        json.WriteString("timestampType", batch.TimestampType == TimestampType.LogAppendTime ? "LogAppendTime" : "CreateTime");
        json.WriteStartObject("batch");
        json.WriteNumber("firstOffset", batch.BaseOffset);
        json.WriteNumber("records", batch.RecordCount);
        json.WriteNumber("bytes", batch.SizeInBytes);
        json.WriteString("compression", batch.CompressionType switch { CompressionType.Gzip => "gzip", CompressionType.Snappy => "snappy", CompressionType.Lz4 => "lz4", CompressionType.Zstd => "zstd", _ => "none" });
        json.WriteNumber("leaderEpoch", batch.PartitionLeaderEpoch);
        json.WriteBoolean("transactional", batch.IsTransactional);
        json.WriteString("producerId", batch.HasProducerId ? $"{batch.ProducerId}" : null);
        json.WriteNumber("producerEpoch", batch.ProducerEpoch);
        json.WriteEndObject();
    }
}
