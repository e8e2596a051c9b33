using System.ComponentModel.DataAnnotations;
using System.Text;
using Avro;
using Avro.Generic;
using Compat.Tools.Tests;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>Every entry point sends what Confluent's serializers for .NET write, and their deserializers read the result.</summary>
public sealed class ConfluentRoundTripTests(SharedKafka shared) : IDisposable
{
    private const int PrefixBytes = 5;

    private const string AvroOrder = """
        {"type":"record","name":"Order","fields":[
          {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}},
          {"name":"never","type":["null",{"type":"long","logicalType":"timestamp-millis"}]},
          {"name":"local","type":{"type":"long","logicalType":"local-timestamp-millis"}},
          {"name":"day","type":{"type":"int","logicalType":"date"}},
          {"name":"slot","type":{"type":"int","logicalType":"time-millis"}},
          {"name":"id","type":{"type":"string","logicalType":"uuid"}},
          {"name":"total","type":["null",{"type":"bytes","logicalType":"decimal","precision":29,"scale":2}]},
          {"name":"status","type":{"type":"enum","name":"Status","symbols":["Paid","Failed"]}},
          {"name":"note","type":["null","string"]},
          {"name":"tags","type":{"type":"map","values":["null","string"]}},
          {"name":"hash","type":"bytes"}]}
        """;

    private static readonly DateTime Noon = new DateTime(2026, 5, 1, 12, 30, 0, DateTimeKind.Unspecified).AddTicks(1_234_567);

    private readonly CachedSchemaRegistryClient _registry = new(new SchemaRegistryConfig { Url = shared.Kafka.SchemaRegistryUrl });

    private enum Status
    {
        Paid,
        Failed,
    }

    public void Dispose() => _registry.Dispose();

    [Fact]
    public async Task The_usual_types_make_the_round_trip_in_JSON_without_a_warning() => Assert.Equal("", await RoundTripAsync(new Usual()));

    [Fact]
    public async Task What_the_serializer_writes_against_its_schema_makes_the_round_trip_with_warnings()
    {
        string[] warnings = (await RoundTripAsync(new Loose())).Split('\n');

        Assert.Equal(typeof(Loose).GetProperties().Length, warnings.Length);
        Assert.All(typeof(Loose).GetProperties(), member => Assert.Single(warnings, warning => warning.Contains($" at #/{member.Name}")));
        Assert.Contains("has no time zone", warnings[0]);
    }

    [Fact]
    public async Task The_usual_types_make_the_round_trip_in_Avro()
    {
        var schema = (RecordSchema)Avro.Schema.Parse(AvroOrder);
        var order = new GenericRecord(schema);
        order.Add("at", DateTime.SpecifyKind(Noon, DateTimeKind.Utc));
        order.Add("never", DateTime.SpecifyKind(DateTime.MinValue, DateTimeKind.Utc));
        order.Add("local", Noon);
        order.Add("day", Noon.Date);
        order.Add("slot", Noon.TimeOfDay);
        order.Add("id", Guid.NewGuid());
        order.Add("total", new AvroDecimal(-19.90m));
        order.Add("status", new GenericEnum((EnumSchema)schema["status"].Schema, "Failed"));
        order.Add("note", null);
        order.Add("tags", new Dictionary<string, object?> { ["string"] = "é", ["none"] = null });
        order.Add("hash", new byte[] { 0, 0x80, 0xFF });
        string topic = await shared.CreateTopicAsync();
        byte[] written = await new AvroSerializer<GenericRecord>(_registry).SerializeAsync(order, ContextOf(topic));
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, written);
        string shown = (await shared.RunAsync("read", topic, "--format=%s", $"--registry={shared.Kafka.SchemaRegistryUrl}")).Succeeded();

        (byte[] stored, string said) = await WriteEverywhereAsync(topic, shown, written);

        var deserializer = new AvroDeserializer<GenericRecord>(_registry);
        GenericRecord read = await deserializer.DeserializeAsync(stored, isNull: false, ContextOf(topic));
        Assert.Equal((order["id"], order["total"], ""), (read["id"], read["total"], said));
    }

    [Fact]
    public async Task The_console_producer_of_Confluent_still_demands_a_time_zone()
    {
        using var call = new ToolCall { Input = "\"2026-05-01T12:30:00\"\n" };

        ToolResult result = await call.StartAsync(
            "json-schema-console-producer",
            $"--bootstrap-server={shared.Address}",
            $"--topic={await shared.CreateTopicAsync()}",
            $"--reader-property=schema.registry.url={shared.Kafka.SchemaRegistryUrl}",
            """--reader-property=value.schema={"type":"string","format":"date-time"}""");

        Assert.Matches("(?s)^1 .*must have the format", $"{result.ExitCode} {result.Error}");
    }

    private static SerializationContext ContextOf(string topic) => new(MessageComponentType.Value, topic);

    /// <summary>Returns the warnings.</summary>
    private async Task<string> RoundTripAsync<T>(T value)
        where T : class
    {
        string topic = await shared.CreateTopicAsync();
        byte[] written = await new JsonSerializer<T>(_registry).SerializeAsync(value, ContextOf(topic));
        string json = Encoding.UTF8.GetString(written.AsSpan(PrefixBytes));

        (byte[] stored, string said) = await WriteEverywhereAsync(topic, json, written);

        T read = await new JsonDeserializer<T>(_registry).DeserializeAsync(stored, isNull: false, ContextOf(topic));
        Assert.Equal(json, JsonConvert.SerializeObject(read));
        return said;
    }

    /// <summary>Sends an event with the schema that the serializer has registered. Every entry point must store the serializer's bytes.</summary>
    private async Task<(byte[] Stored, string Said)> WriteEverywhereAsync(string topic, string json, byte[] written)
    {
        using var scene = new WriteScene(shared, (await _registry.GetLatestSchemaAsync($"{topic}-value")).SchemaString);
        WriteOutcome outcome = await scene.WriteEverywhereAsync("jsonl", json);

        Assert.Equal($"->#{Convert.ToHexString(written.AsSpan(PrefixBytes))} {outcome.Said}", $"{outcome.Records} {outcome.Said}");
        return (Assert.Single(await shared.Kafka.Topic(scene.SentTopic).ReadAsync()).ValueBytes!.Value.ToArray(), outcome.Said);
    }

    private sealed class Usual
    {
        public DateTime At { get; set; } = DateTime.SpecifyKind(Noon, DateTimeKind.Utc);

        public DateTimeOffset Local { get; set; } = new(Noon, TimeSpan.FromHours(2));

        public DateOnly Day { get; set; } = DateOnly.FromDateTime(Noon);

        public TimeSpan Delay { get; set; } = TimeSpan.FromDays(-1.5);

        public Guid Id { get; set; } = Guid.NewGuid();

        public decimal Total { get; set; } = 12_345_678_901_234_567.90m;

        public Status? State { get; set; } = Status.Failed;

        [JsonConverter(typeof(StringEnumConverter))]
        public Status Named { get; set; }

        public int? Count { get; set; }

        public Dictionary<Status, string> Notes { get; set; } = new() { [Status.Paid] = "é" };

        public byte[] Hash { get; set; } = [0, 0x80, 0xFF];
    }

    private sealed class Loose
    {
        public DateTime At { get; set; } = Noon;

        public TimeOnly Slot { get; set; } = new(9, 30);

        public Dictionary<string, DateTime?> Steps { get; set; } = new() { ["paid"] = default(DateTime), ["sent"] = Noon };

        public Part? Nested { get; set; } = new();

        [DataType(DataType.Date)]
        public DateTime Birthday { get; set; } = Noon.Date;

        public object? Extra { get; set; }

        public Uri Link { get; set; } = new("https://example.com/bücher");

        [EmailAddress]
        public string Mail { get; set; } = "büro@example.com";

        [RegularExpression(@"^\w+$")]
        public string City { get; set; } = "Köln";

        [MinLength(2)]
        public string Mood { get; set; } = "😀";
    }

    private sealed class Part
    {
        public DateTime Until { get; set; } = DateTime.MaxValue;
    }
}
