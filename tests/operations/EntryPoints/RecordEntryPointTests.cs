using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Compat.Operations.Records;
using Compat.Testing;
using Compat.Text.Times;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>One table for each record operation runs through the tools, the console, seeding and the test package.</summary>
public sealed class RecordEntryPointTests(SharedKafka shared) : IDisposable
{
    private const string Avro = """{"type":"record","name":"A","fields":[{"name":"id","type":"int"}]}""";
    private const string Protobuf = """syntax = "proto3"; message A { int32 id = 1; }""";
    private const string JsonSchema = """{"type":"object","properties":{"id":{"type":"integer"}}}""";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData("6B", "76")]
    [InlineData(null, "")]
    [InlineData("", null)]
    [InlineData("FF00", "0000000001FE")]
    [InlineData("3D312B31", "222C5C0D0A091B7F")]
    [InlineData("F09F9880", "EFBBBFE280A8")]
    public async Task Read_gives_the_stored_bytes_through_every_entry_point(string? key, string? value)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceBytesAsync(BytesOf(key), BytesOf(value));
        (string?, string?)[] expected = [(key, value)];

        Assert.Equal(expected, await StoredAsync(shared.Kafka, topic));
        Assert.Equal(expected, Parse((await shared.RunAsync("read", topic, "--output", "json")).Succeeded(), RecordFormat.Json));
        Assert.Equal(expected, Parse(await ExportAsync(topic, "format=ndjson"), RecordFormat.Json));
        Assert.Equal(expected, Parse(await ExportAsync(topic, "format=csv"), RecordFormat.Csv));
        Assert.Equal(expected, await PullAsync(topic));
    }

    [Fact]
    public async Task Both_JSON_shapes_keep_their_released_text()
    {
        string topic = await shared.CreateTopicAsync();
        byte[] value = Encoding.UTF8.GetBytes("é\u2028");
        await shared.Kafka.Topic(topic).ProduceBytesAsync([0xFF], value, [new("a", "\u001b"), new("b", null)], DateTimeOffset.UnixEpoch);
        string start = $$"""{"topic":"{{topic}}","partition":0,"offset":0,"timestamp":0,""";
        string inline = """ "keyBase64":"/w==","value":"é\u2028","headers":[{"key":"a","value":"\u001B"},{"key":"b","value":null}]}""";
        string export = $$""" "key":{"base64":"/w=="},"value":"é{{'\u2028'}}","headers":[["a",{"base64":"Gw=="}],["b",null]]}""";

        Assert.Equal($"{start}{inline.Trim()}\n", (await shared.RunAsync("read", topic, "--output", "json")).Succeeded());
        Assert.Equal($"{start}\"time\":\"1970-01-01T00:00:00.000Z\",{export.Trim()}\n", await ExportAsync(topic, "format=ndjson"));
    }

    [Theory]
    [InlineData("status=failed", "b")]
    [InlineData("total>9.5", "b")]
    [InlineData("total<=95e-1", "a")]
    [InlineData("items.1.sku=y", "a")]
    [InlineData("items.sku=y", "ab")]
    [InlineData("\"PLAIN text\"", "c")]
    [InlineData("header.trace:*", "c")]
    [InlineData("-key=a offset<2", "b")]
    public async Task Filter_selects_the_same_records_in_the_console_and_in_pull(string filter, string keys)
    {
        string topic = await shared.CreateTopicAsync();
        await ImportAsync(topic, """
            {"key":"a","value":{"status":"paid","total":9.50,"items":[{"sku":"x"},{"sku":"y"}]}}
            {"key":"b","value":{"status":"failed","total":10,"items":[{"sku":"y"}]}}
            {"key":"c","value":"plain text","headers":{"trace":"1"}}
            """u8.ToArray());

        var exported = Parse(await ExportAsync(topic, $"format=ndjson&q={Uri.EscapeDataString(filter)}"), RecordFormat.Json);

        Assert.Equal(HexOf(keys), string.Concat(exported.Select(record => record.Key)));
        Assert.Equal(exported, await PullAsync(topic, $"--where={filter}"));
    }

    [Theory]
    [InlineData("order-1", "hello", "utf-8")]
    [InlineData("ключ", "{\"a\": 1.0}", "utf-16")]
    [InlineData("k", "😀 \\ \"", "utf-16BE")]
    [InlineData("k", "", "utf-32")]
    public async Task Write_stores_the_same_bytes_through_every_entry_point(string key, string value, string encodingName)
    {
        var encoding = Encoding.GetEncoding(encodingName);
        string topic = await shared.CreateTopicAsync();
        byte[] json = FileOf(JsonSerializer.Serialize(new { key, value }));
        using var send = new ToolCall { InputStream = new MemoryStream(FileOf($"{key}|{value}")) };
        string seed = Path.Combine(send.Directory, $"{topic}.jsonl");
        await File.WriteAllBytesAsync(seed, json, Cancellation);

        await shared.Kafka.Topic(topic).ProduceAsync(key, value);
        (await send.StartAsync("send", "-b", shared.Address, topic, "-K", "|")).Succeeded();
        await ImportAsync(topic, json);
        await ImportAsync(topic, FileOf($"key;value\r\n{key};\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\""), "csv");

        (string?, string?) expected = (HexOf(key), HexOf(value));
        Assert.Equal(Enumerable.Repeat(expected, 4), await StoredAsync(shared.Kafka, topic));
        Assert.Equal([expected], await SeedAsync(seed, topic));

        byte[] FileOf(string text) => encoding.GetBytes($"\uFEFF{text}\r\n");
    }

    [Theory]
    [InlineData("avro", Avro, """{"id":7}""", "0E")]
    [InlineData("avro", "\"string\"", "\"a\"", "0261")]
    [InlineData("avro", """["null","int"]""", "null", null)]
    [InlineData("protobuf", Protobuf, """{"id":7}""", "000807")]
    [InlineData("json", JsonSchema, """{"id":7}""", "7B226964223A377D")]
    public async Task Encode_gives_the_same_payload_through_every_entry_point(string type, string schema, string value, string? payload)
    {
        string topic = await shared.CreateTopicAsync();
        int id = await RegisterAsync(topic, type, schema);

        Assert.Equal([true, true, true], await EncodeEverywhereAsync(topic, type, id, value));

        string? expected = payload is null ? null : $"00{id:X8}{payload}";
        Assert.Equal(Enumerable.Repeat(expected, 3), (await StoredAsync(shared.Kafka, topic)).Select(record => record.Value));
    }

    [Theory]
    [InlineData("avro", Avro, """{"id":"x"}""")]
    [InlineData("protobuf", Protobuf, """{"other":7}""")]
    [InlineData("json", JsonSchema, """{"id":"x"}""")]
    [InlineData("json", JsonSchema, "{")]
    public async Task Encode_refuses_a_value_that_does_not_fit_through_every_entry_point(string type, string schema, string value)
    {
        string topic = await shared.CreateTopicAsync();
        int id = await RegisterAsync(topic, type, schema);

        Assert.Equal([false, false, false], await EncodeEverywhereAsync(topic, type, id, value));
        Assert.Equal(0, shared.Kafka.EndOf(topic));
    }

    private static byte[]? BytesOf(string? hex) => hex is null ? null : Convert.FromHexString(hex);

    private static string? HexOf(ReadOnlyMemory<byte>? bytes) => bytes is { } given ? Convert.ToHexString(given.Span) : null;

    private static string HexOf(string text) => Convert.ToHexString(Encoding.UTF8.GetBytes(text));

    private static (string? Key, string? Value)[] Parse(string text, RecordFormat format)
    {
        IEnumerable<RecordLine> lines = RecordFiles.Read(new MemoryStream(Encoding.UTF8.GetBytes(text)), format, new TimeText(0));
        return [.. lines.Select(line => (HexOf(line.Key.Bytes), HexOf(line.Value.Bytes)))];
    }

    private static async Task<(string? Key, string? Value)[]> StoredAsync(TestKafka kafka, string topic) =>
        [.. (await kafka.Topic(topic).ReadAsync()).Select(record => (HexOf(record.KeyBytes), HexOf(record.ValueBytes)))];

    private static async Task<(string? Key, string? Value)[]> SeedAsync(string file, string topic)
    {
        await using TestKafka seeded = await TestKafka.StartAsync(new TestKafkaOptions { From = [file] }, Cancellation);
        return await StoredAsync(seeded, topic);
    }

    private async Task<(string? Key, string? Value)[]> PullAsync(string topic, params string[] arguments)
    {
        using var pull = new ToolCall();
        ToolResult result = await pull.StartAsync("pull", ["-b", shared.Address, topic, "--to", "pulled.tar", .. arguments]);
        Assert.True(result.ExitCode == 0, result.ToString());
        return await SeedAsync(Path.Combine(pull.Directory, "pulled.tar"), topic);
    }

    /// <summary>Whether compat send, Confluent's console producer and the console have accepted the value.</summary>
    private async Task<List<bool>> EncodeEverywhereAsync(string topic, string type, int id, string value)
    {
        string registry = shared.Kafka.SchemaRegistryUrl;
        ToolResult sent = await shared.RunAsync("send", topic, $"--registry={registry}", value);
        using var producer = new ToolCall { Input = value };
        ToolResult produced = await producer.StartAsync(
            $"{(type == "json" ? "json-schema" : type)}-console-producer",
            "--bootstrap-server", shared.Address,
            "--topic", topic,
            "--property", $"schema.registry.url={registry}",
            "--property", $"value.schema.id={id}");
        byte[] line = JsonSerializer.SerializeToUtf8Bytes(new { value, valueSubject = $"{topic}-value" });
        (HttpStatusCode status, _) = await PostAsync(UrlOf(topic, ""), line);
        return [sent.ExitCode == 0, produced.ExitCode == 0, status != HttpStatusCode.BadRequest];
    }

    private async Task<int> RegisterAsync(string topic, string type, string schema)
    {
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(new { schema, schemaType = type.ToUpperInvariant() });
        (_, string reply) = await PostAsync($"{shared.Kafka.SchemaRegistryUrl}/subjects/{topic}-value/versions", body);
        return (int)JsonNode.Parse(reply)!["id"]!;
    }

    private string UrlOf(string topic, string query) => $"{shared.Kafka.ConsoleUrl.TrimEnd('/')}/api/v1/topics/{topic}/records?{query}";

    private Task<string> ExportAsync(string topic, string query) => _http.GetStringAsync(UrlOf(topic, query), Cancellation);

    private async Task ImportAsync(string topic, byte[] file, string format = "json")
    {
        (HttpStatusCode status, string reply) = await PostAsync(UrlOf(topic, $"format={format}"), file);
        Assert.True(status == HttpStatusCode.OK, reply);
    }

    private async Task<(HttpStatusCode Status, string Body)> PostAsync(string url, byte[] body)
    {
        using var content = new ByteArrayContent(body) { Headers = { ContentType = new("application/json") } };
        using HttpResponseMessage response = await _http.PostAsync(url, content, Cancellation);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Cancellation));
    }
}
