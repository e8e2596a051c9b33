using System.Globalization;
using System.Text;
using System.Text.Json;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>Generated records go through every entry point, are read in every way, and go through every entry point again.</summary>
[Trait("Needs", "Time")]
public sealed class WritePropertyTests(SharedKafka shared)
{
    private const int Events = 12;

    private const string Avro = """
        {"type":"record","name":"Sale","fields":[
          {"name":"id","type":"long"},{"name":"note","type":["null","string"]},{"name":"paid","type":"boolean"},
          {"name":"weight","type":"double"},{"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}},
          {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}
        """;

    private const string Protobuf = """
        syntax = "proto3"; import "google/protobuf/timestamp.proto";
        message Sale { int64 id = 1; string note = 2; bool paid = 3; double weight = 4; float price = 5; google.protobuf.Timestamp at = 6; }
        """;

    private const string JsonSchema = """
        {"properties":{"id":{"type":"integer"},"note":{"type":["null","string"]},"paid":{"type":"boolean"},
          "weight":{"type":"number"},"price":{"type":"number"},"at":{"type":"string"}}}
        """;

    private const string AvroKey = """{"type":"record","name":"SaleKey","fields":[{"name":"id","type":"long"}]}""";

    private static readonly string[] Names = ["id", "note", "paid", "weight", "price", "at"];
    private static readonly string[] Pieces = ["a", "é", "😀", "\"", ",", "\n", "\\", "=1", "null", "{", "7", " "];

    [Theory]
    [InlineData(Avro, AvroKey, "auto")]
    [InlineData(Avro, "\"string\"", "unprefixed")]
    [InlineData(Protobuf, "\"long\"", "auto")]
    [InlineData(Protobuf, null, "unprefixed")]
    [InlineData(JsonSchema, null, "auto")]
    public Task Events_with_a_schema_keep_their_bytes(string schema, string? keySchema, string format) =>
        TestSeeds.RunAsync(quick: 1, all: 4, async seed =>
        {
            var random = new Random(seed);
            using var scene = new WriteScene(shared, schema, keySchema);
            object?[][] rows = [.. Enumerable.Range(0, Events).Select(_ => NextRow(random))];
            string options = $"keyField=id&valueFormat={format}";

            WriteOutcome first = await scene.WriteEverywhereAsync("jsonl", JsonOf(rows), options);
            Assert.Equal(format == "auto", first.Records.Contains(">#", StringComparison.Ordinal));

            WriteOutcome csv = await scene.WriteEverywhereAsync("csv", CsvOf(rows), options);
            Assert.Equal(first, csv);
            await AssertRoundTripsAsync(scene, first, format);

            int broken = random.Next(Events);
            rows[broken][random.GetItems([2, 3, 4], 1)[0]] = "n/a";
            WriteOutcome refusal = await scene.WriteEverywhereAsync("jsonl", JsonOf(rows), "valueFormat=schema");
            Assert.StartsWith($"refused Line {broken + 1}: ", refusal.Said);
            Assert.StartsWith("refused", (await scene.WriteEverywhereAsync("csv", CsvOf(rows), options)).Said);
        });

    [Theory]
    [InlineData("text")]
    [InlineData("hex")]
    [InlineData("short")]
    [InlineData("int")]
    [InlineData("long")]
    [InlineData("float")]
    [InlineData("double")]
    [InlineData("uuid")]
    [InlineData("connect")]
    public Task Values_of_a_plain_format_keep_their_bytes(string format) => TestSeeds.RunAsync(quick: 1, all: 2, async seed =>
    {
        var random = new Random(seed);
        using var scene = new WriteScene(shared, valueSchema: null);
        var records = Enumerable.Range(0, Events).Select(_ => new { key = NextText(random), value = NextValue(random, format) });

        WriteOutcome first = await scene.WriteEverywhereAsync("json", JsonSerializer.Serialize(records), $"valueFormat={format}");

        await AssertRoundTripsAsync(scene, first, format);
    });

    private static string NextText(Random random) => "x" + string.Concat(random.GetItems(Pieces, random.Next(4)));

    private static long NextLong(Random random) => random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64);

    private static object?[] NextRow(Random random) =>
    [
        NextLong(random),
        random.Next(4) == 0 ? null : NextText(random),
        random.Next(2) == 0,
        Math.Round(random.NextDouble() * NextLong(random), random.Next(5)),
        (random.Next(int.MinValue, int.MaxValue) >> random.Next(32)) / 100m,
        DateTimeOffset.FromUnixTimeMilliseconds(random.NextInt64(1L << 41))
            .ToOffset(TimeSpan.FromMinutes(30 * random.Next(-10, 10)))
            .ToString("yyyy-MM-ddTHH:mm:ss.FFFK", CultureInfo.InvariantCulture),
    ];

    private static object NextValue(Random random, string format)
    {
        byte[] bytes = new byte[16];
        random.NextBytes(bytes);
        return format switch
        {
            "text" => NextText(random),
            "hex" => Convert.ToHexString(bytes, 0, random.Next(bytes.Length)),
            "short" => (short)NextLong(random),
            "int" => (int)NextLong(random),
            "long" => NextLong(random),
            "uuid" => new Guid(bytes),
            "connect" => new { schema = new { type = "int32", name = "io.debezium.time.Date" }, payload = random.Next(30_000) },
            _ => random.NextDouble() * NextLong(random),
        };
    }

    private static string JsonOf(object?[][] rows) =>
        string.Join('\n', rows.Select(row => JsonSerializer.Serialize(Names.Zip(row).ToDictionary())));

    private static string CsvOf(object?[][] rows) =>
        string.Join('\n', rows.Prepend([.. Names]).Select(row => string.Join(',', row.Select(CellOf))));

    private static string CellOf(object? value) => value switch
    {
        null => "",
        string text => $"\"{text.Replace("\"", "\"\"")}\"",
        _ => JsonSerializer.Serialize(value),
    };

    private async Task AssertRoundTripsAsync(WriteScene scene, WriteOutcome first, string format)
    {
        Assert.Equal((Events, ""), (first.Records.Split(' ').Length, first.Said));
        string source = scene.SentTopic;
        string option = $"valueFormat={format}";
        string registry = $"--registry={shared.Kafka.SchemaRegistryUrl}";
        string read = (await shared.RunAsync("read", source, registry, $"--value-format={format}", "--output=json")).Out;
        string json = await scene.GetAsync($"{source}/records?format=ndjson&{option}");
        string csv = await scene.GetAsync($"{source}/records?format=csv&decoded=true&{option}");

        Assert.Equal(first, await scene.WriteEverywhereAsync("jsonl", read.Replace(source, "t")));
        Assert.Equal(first, await scene.WriteEverywhereAsync("jsonl", json.Replace(source, "t"), option));
        Assert.Equal(first.Records, (await scene.WriteEverywhereAsync("csv", csv, option)).Records);

        // The consumers of an empty topic with a subject expect a schema id, so bytes without one need a format.
        string asStored = format == "unprefixed" ? "?valueFormat=text" : "";
        string copy = await scene.CreateTopicAsync();
        for (int offset = 0; offset < Events; offset++)
        {
            await scene.PostAsync($"{source}/records/0/{offset}/resend{asStored}", Encoding.UTF8.GetBytes($$"""{"topic":"{{copy}}"}"""));
        }

        Assert.Equal(first.Records, await scene.StoredAsync(shared.Kafka, copy));
    }
}
