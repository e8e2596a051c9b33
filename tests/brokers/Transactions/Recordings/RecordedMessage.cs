using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Transactions.Recordings;

/// <summary>Messages as the JSON of a recording: Kafka's names of the fields, and no records.</summary>
internal static class RecordedMessage
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web) { Converters = { new UuidConverter(), new RecordsConverter() } };
    private static readonly MethodInfo Ask = typeof(RecordedMessage).GetMethod(nameof(AskAsync), BindingFlags.Static | BindingFlags.NonPublic)!;

    /// <summary>The class of an API's request or answer.</summary>
    public static Type TypeOf(string api, bool isRequest) =>
        typeof(ProduceRequest).Assembly.GetType($"{typeof(ProduceRequest).Namespace}.{api}{(isRequest ? "Request" : "Response")}", throwOnError: true)!;

    /// <summary>Sends a request and waits for the answer.</summary>
    /// <param name="client">The client.</param>
    /// <param name="api">The API.</param>
    /// <param name="version">Its version.</param>
    /// <param name="request">The request.</param>
    /// <param name="records">The records of a Produce, for each of its partitions.</param>
    /// <returns>The answer; that of a Fetch has its batches too, as a recording has them.</returns>
    public static Task<JsonObject> AskAsync(TestClient client, string api, short version, JsonObject request, byte[][] records) =>
        (Task<JsonObject>)Ask.MakeGenericMethod(TypeOf(api, true), TypeOf(api, false)).Invoke(null, [client, version, request, records])!;

    /// <summary>A batch with one record, of no producer.</summary>
    public static byte[] ToBatch(string value, long timestampMs)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(timestampMs, null, Encoding.UTF8.GetBytes(value));
        return builder.Build();
    }

    /// <summary>A batch that the recorder has decoded.</summary>
    public static byte[] ToBatch(JsonNode batch, long producerId, long timestampMs)
    {
        using var builder = new RecordBatchBuilder
        {
            ProducerId = producerId,
            ProducerEpoch = (short)batch["producerEpoch"]!,
            BaseSequence = (int)batch["baseSequence"]!,
            IsTransactional = (bool)batch["transactional"]!,
        };
        foreach (JsonNode? record in batch["records"]!.AsArray())
        {
            builder.Append(timestampMs, Bytes(record!["key"]), Bytes(record["value"]));
        }

        return builder.Build();
    }

    private static byte[]? Bytes(JsonNode? text) => text is null ? null : Encoding.UTF8.GetBytes((string)text!);

    private static string? Text(bool isNull, ReadOnlySpan<byte> bytes) => isNull ? null : Encoding.UTF8.GetString(bytes);

    private static async Task<JsonObject> AskAsync<TRequest, TResponse>(TestClient client, short version, JsonObject body, byte[][] records)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : IWireMessage<TResponse>
    {
        TRequest request = body.Deserialize<TRequest>(Options)!;
        if (request is ProduceRequest produce)
        {
            foreach ((ProduceRequest.PartitionProduceData partition, byte[] batch) in produce.TopicData.SelectMany(topic => topic.PartitionData).Zip(records))
            {
                partition.Records = batch;
            }
        }

        TResponse response = await client.AskAsync<TRequest, TResponse>(request, version);
        JsonObject answer = JsonSerializer.SerializeToNode(response, Options)!.AsObject();
        answer["batches"] = new JsonArray([.. response is not FetchResponse fetched ? [] :
            from topic in fetched.Responses
            from partition in topic.Partitions
            from batch in BatchesOf(partition.Records.Memory)
            select batch]);
        return answer;
    }

    /// <summary>A batch as the recorder has decoded it, without what <see cref="BatchesOf"/> leaves out.</summary>
    public static JsonNode Comparable(JsonNode batch)
    {
        JsonObject copy = batch.DeepClone().AsObject();
        foreach (JsonObject fields in copy["records"]!.AsArray().Select(record => record!.AsObject()).Append(copy).ToArray())
        {
            foreach (string name in new[] { "topic", "partition", "keyHex", "coordinatorEpoch" })
            {
                fields.Remove(name);
            }
        }

        return copy;
    }

    /// <summary>Batches as the recorder has decoded them.</summary>
    private static List<JsonNode> BatchesOf(ReadOnlyMemory<byte> records)
    {
        var batches = new List<JsonNode>();
        foreach (RecordBatch batch in new RecordBatches(records))
        {
            var contents = new JsonArray();
            foreach (Wire.Records.Record record in batch.Records())
            {
                contents.Add(batch.IsControl
                    ? new JsonObject { ["offset"] = record.Offset, ["controlType"] = ControlRecordTypes.Parse(record.Key).ToString().ToUpperInvariant() }
                    : new JsonObject { ["offset"] = record.Offset, ["key"] = Text(record.IsKeyNull, record.Key), ["value"] = Text(record.IsValueNull, record.Value) });
            }

            batches.Add(new JsonObject
            {
                ["baseOffset"] = batch.BaseOffset,
                ["lastOffset"] = batch.LastOffset,
                ["producerId"] = batch.ProducerId,
                ["producerEpoch"] = batch.ProducerEpoch,
                ["baseSequence"] = batch.BaseSequence,
                ["transactional"] = batch.IsTransactional,
                ["control"] = batch.IsControl,
                ["records"] = contents,
            });
        }

        return batches;
    }

    private sealed class UuidConverter : JsonConverter<Uuid>
    {
        public override Uuid Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Uuid.Parse(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Uuid value, JsonSerializerOptions options) => writer.WriteStringValue(value.ToString());
    }

    private sealed class RecordsConverter : JsonConverter<RecordsPayload>
    {
        public override RecordsPayload Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, RecordsPayload value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Size);
    }
}
