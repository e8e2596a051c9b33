using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>Keys and values are shown, found and sent again alike in the console and the short commands.</summary>
public sealed class ValueTests(SharedKafka shared) : IDisposable
{
    private const string Order = """
        {"type":"record","name":"Order","fields":[
          {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}},
          {"name":"at","type":["null",{"type":"long","logicalType":"timestamp-millis"}]}]}
        """;

    private const string Events = """syntax = "proto3"; message Placed { string id = 1; } message Cancelled { string id = 1; }""";
    private const string Bill = """
        syntax = "proto3"; import "confluent/type/decimal.proto"; message Bill { confluent.type.Decimal sum = 1; }
        """;

    private const string Extended = """
        syntax = "proto2"; package p; message A { extensions 2 to 9; } extend A { optional int32 rank = 2; }
        """;

    private const string Start = "0000018BCFE56800";
    private const string StartText = "2023-11-14T22:13:20.000Z";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Registry => $"--registry={shared.Kafka.SchemaRegistryUrl}";

    public void Dispose() => _http.Dispose();

    [Theory]
    [InlineData(Order, "0407CF0202", "auto", """{"price":19.99,"at":"1970-01-01T00:00:00.001Z"}""", "")]
    [InlineData(Order, "023500", "auto", """{"price":0.53,"at":null}""", "")]
    [InlineData(Order, "0600000100", "schema", """{"price":0.01,"at":null}""", "")]
    [InlineData(Order, "023500", "avro-json", """{"price":"5","at":null}""", "")]
    [InlineData("\"long\"", "0E" + Start, "auto", "7", " @ " + StartText)]
    [InlineData("\"long\"", "0EFF", "auto", "7", " + 0xff")]
    [InlineData("\"string\"", "027B", "auto", "\"{\"", "")]
    [InlineData("""["null","int"]""", "00", "auto", "null", "")]
    [InlineData(Events, "02020A01611001" + Start, "auto", """{"id":"a","@unknown":"EAE="}""", " @ " + StartText)]
    [InlineData(Extended, "001007", "schema", """{"[p.rank]":7}""", "")]
    [InlineData(Bill, "000A080A0207CF10041802", "schema", """{"sum":19.99}""", "")]
    [InlineData(null, "61" + Start + Start, "auto", "a", $" @ {StartText}/{StartText}")]
    [InlineData(null, "000000000000002A" + Start + "00000003", "long", "42", $" @ {StartText} #3")]
    [InlineData(null, "FFFFFFFE", "int", "-2", "")]
    [InlineData(null, "3FF8000000000000", "double", "1.5", "")]
    [InlineData(null, "FFC00001", "float", "NaN", "")]
    [InlineData(null, "61", "hex", "61", "")]
    public async Task A_key_is_shown_whole_and_sent_again_with_its_bytes(string? schema, string hex, string format, string text, string end)
    {
        string topic = await shared.CreateTopicAsync();
        string key = schema is null ? hex : $"00{await RegisterAsync($"{topic}-key", schema):X8}{hex}";
        await shared.Kafka.Topic(topic).ProduceBytesAsync(Convert.FromHexString(key), null);

        Assert.Equal(text, (string?)(await RowsAsync(topic, $"keyFormat={format}"))[0]!["key"]!["text"]);
        Assert.Equal(text + end, (await shared.RunAsync("read", topic, Registry, "--key-format", format)).Succeeded().Split('\t')[2]);

        await PostAsync(topic, "", (await shared.RunAsync("read", topic, Registry, "--key-format", format, "--output=json")).Succeeded());
        await PostAsync(topic, "", await GetAsync(topic, $"format=ndjson&keyFormat={format}"));
        await PostAsync(topic, "?format=csv", await GetAsync(topic, $"format=csv&decoded=true&keyFormat={format}"));
        var stored = await shared.Kafka.Topic(topic).ReadAsync();
        Assert.Equal(Enumerable.Repeat(key, 8), stored.Select(record => HexOf(record.KeyBytes)));
    }

    [Theory]
    [InlineData(Bill, """{"sum":19.99}""", "000A080A0207CF10041802")]
    [InlineData(Extended, """{"[p.rank]":7}""", "001007")]
    public async Task Send_encodes_Protobuf_decimals_and_extensions(string schema, string value, string hex)
    {
        string topic = await CreateWithValueAsync(schema, "00");

        (await shared.RunAsync("send", topic, Registry, value)).Succeeded();

        Assert.EndsWith(hex, await LastValueAsync(topic));
    }

    [Fact]
    public async Task A_committed_offset_is_found_by_its_fields_in_the_offsets_topic()
    {
        string topic = await CreateWithValueAsync(Order, "020100");
        await shared.RunAsync("consumer-groups", "--group", topic, "--topic", topic, "--reset-offsets", "--to-latest", "--execute");

        JsonNode value = (await RowsAsync("__consumer_offsets", $"q=key.data.topic={topic}"))[0]!["value"]!;

        Assert.StartsWith("{\"offset\":1,", (string?)value["text"]);
        Assert.Null(value["problem"]);
    }

    [Theory]
    [InlineData("price=19.990", 1)]
    [InlineData("price>20", 0)]
    [InlineData("at=2023-11-14T23:13:20+01:00", 1)]
    [InlineData("at>2023-11-14T22:13:20", 0)]
    [InlineData("at=1700000000000", 1)]
    [InlineData("at!=1700000000000", 0)]
    [InlineData("1700000000000", 1)]
    [InlineData("-at:1700000000000", 0)]
    [InlineData("at:2023", 1)]
    [InlineData("at:1700", 0)]
    [InlineData("at.long>5", 1)]
    [InlineData("key=42", 1)]
    [InlineData("key=43", 0)]
    public async Task A_filter_compares_logical_and_stored_values(string filter, int count)
    {
        string topic = await shared.CreateTopicAsync();
        await RegisterAsync($"{topic}-value", Order);
        string value = $$"""{"price":19.99,"at":"{{StartText}}"}""";
        (await shared.RunAsync("send", topic, Registry, "--key=42", "--key-format=long", value)).Succeeded();

        Assert.Equal(count, (await RowsAsync(topic, $"q={Uri.EscapeDataString(filter)}")).Count);
    }

    [Fact]
    public async Task JSON_output_keeps_the_underlying_value_and_an_edit_overrides_the_stored_bytes()
    {
        string topic = await CreateWithValueAsync(Order, "023500");
        string line = (await shared.RunAsync("read", topic, Registry, "--output=json")).Succeeded();

        Assert.Contains("\"value\":{\"price\":\"5\"", line);
        Assert.Contains("\"valueLogical\":{\"price\":0.53", line);
        Assert.Contains("\"valueDecoded\":{\"price\":\"5\"", await GetAsync(topic, "format=ndjson"));
        Assert.Contains("\"\"price\"\":0.53", await GetAsync(topic, "format=csv&decoded=true"));

        await PostAsync(topic, "", line.Replace("\"5\"", "19.99", StringComparison.Ordinal));
        Assert.EndsWith("0407CF00", await LastValueAsync(topic));
    }

    [Fact]
    public async Task An_edited_Protobuf_record_keeps_its_message_and_undeclared_fields()
    {
        string topic = await CreateWithValueAsync(Events, "02020A01611001");

        await PostAsync(topic, "/0/0/resend", $$"""{"value":{"id":"b","@unknown":"EAE="},"valueSubject":"{{topic}}-value"}""");

        Assert.EndsWith("02020A01621001", await LastValueAsync(topic));
        Assert.Equal("Cancelled", (string?)(await RowsAsync(topic, "q=cancelled"))[0]!["value"]!["message"]);
    }

    [Theory]
    [InlineData("312D00")]
    [InlineData("808001")]
    public async Task A_long_that_begins_like_the_schema_id_of_another_topic_is_decoded_only_on_request(string end)
    {
        string topic = await shared.CreateTopicAsync();
        int id = await RegisterAsync("ages-value", """{"type":"record","name":"Age","fields":[{"name":"age","type":"int"}]}""");
        await shared.Kafka.Topic(topic).ProduceBytesAsync(Convert.FromHexString($"00{id:X8}{end}"), null);

        Assert.Equal("hex", (string?)(await RowsAsync(topic, ""))[0]!["key"]!["format"]);
        Assert.Equal("avro", (string?)(await RowsAsync(topic, "keyFormat=schema"))[0]!["key"]!["format"]);
    }

    [Theory]
    [InlineData("key.age=8192", "1 record")]
    [InlineData("-key.age=8192", "0 record")]
    public async Task Pull_filters_a_key_of_eight_bytes_by_the_schema_of_another_topic(string filter, string count)
    {
        string topic = await shared.CreateTopicAsync();
        int id = await RegisterAsync("ages-value", """{"type":"record","name":"Age","fields":[{"name":"age","type":"int"}]}""");
        await shared.Kafka.Topic(topic).ProduceBytesAsync(Convert.FromHexString($"00{id:X8}808001"), null);

        ToolResult pull = await shared.RunAsync("pull", topic, Registry, $"--where={filter}", "--to", PulledFile.Name);

        Assert.Contains(count, pull.Succeeded());
    }

    [Fact]
    public async Task A_quoted_null_is_a_string_and_a_number_is_not()
    {
        string topic = await CreateWithValueAsync("""["null","string"]""", "00");

        await PostAsync(topic, "", $$"""{"value":"null","valueSubject":"{{topic}}-value"}""");
        await PostAsync(topic, "", $$"""{"value":5,"valueSubject":"{{topic}}-value"}""", status: 400);

        Assert.EndsWith("02086E756C6C", await LastValueAsync(topic));
    }

    [Fact]
    public async Task A_Connect_envelope_is_found_by_its_logical_values_and_sent_again_with_its_bytes()
    {
        string envelope = JsonNode.Parse("""
            {"schema":{"type":"struct","fields":[
              {"field":"price","type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}},
              {"field":"days","type":"array","items":{"type":"int32","name":"io.debezium.time.Date"}}]},
             "payload":{"price":"B88=","days":[1,null]}}
            """)!.ToJsonString();
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(null, envelope);

        string shown = (string)(await RowsAsync(topic, "q=payload.price%3E10"))[0]!["value"]!["text"]!;
        (await shared.RunAsync("send", topic, "--value-format=connect", shown)).Succeeded();

        Assert.StartsWith("""{"payload":{"price":19.99,"days":["1970-01-02",null]}""", shown);
        Assert.Empty(await RowsAsync(topic, "q=-payload.price=B88="));
        Assert.Empty(await RowsAsync(topic, "q=payload.price!=B88="));
        Assert.Equal(envelope + envelope, (await shared.RunAsync("read", topic, "--format=%s")).Succeeded());
        Assert.EndsWith($"\t{envelope}\n", (await shared.RunAsync("read", topic)).Succeeded());
        Assert.EndsWith($"\t{shown}\n", (await shared.RunAsync("read", topic, "--value-format=connect")).Succeeded());
    }

    [Theory]
    [InlineData(Order, "023500", "price=0.53")]
    [InlineData(Order, "0600000100", "price=0.01")]
    [InlineData(Events, "0A0161", "id=a")]
    [InlineData("""syntax = "proto3"; message A { int32 n = 1; } message B { string id = 2; }""", "120161", "id=a")]
    public async Task An_unprefixed_value_is_found_by_its_fields_and_sent_again_with_its_bytes(string schema, string hex, string filter)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString(hex));
        await RegisterAsync($"{topic}-value", schema);

        await PostAsync(topic, "", (await shared.RunAsync("read", topic, Registry, "--output=json")).Succeeded());

        Assert.Equal(2, (await RowsAsync(topic, $"q={filter}")).Count);
        Assert.Equal(hex, await LastValueAsync(topic));
    }

    [Fact]
    public async Task JSON_output_keeps_the_bytes_of_an_unprefixed_value_unless_a_format_is_chosen()
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString("02FF00"));
        await RegisterAsync($"{topic}-value", Order);

        JsonNode line = JsonNode.Parse((await shared.RunAsync("read", topic, Registry, "--output=json")).Succeeded())!;

        Assert.Equal("Av8A", (string?)line["valueBase64"]);
        Assert.Equal(-0.01m, (decimal)line["valueLogical"]!["price"]!);
    }

    [Fact]
    public async Task An_unprefixed_topic_keeps_its_format_when_its_schema_gets_a_field()
    {
        const string Start = """{"type":"record","name":"R","fields":[{"name":"a","type":"int"}""";
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString("0E"));
        await RegisterAsync($"{topic}-value", Start + "]}");
        await RegisterAsync($"{topic}-value", Start + """,{"name":"b","type":"int","default":1}]}""");

        ToolResult read = await shared.RunAsync("read", topic, Registry, "--value-format=unprefixed", "--output=json");
        await PostAsync(topic, "", read.Succeeded());
        Assert.Equal("0E", await LastValueAsync(topic));

        Assert.Contains("an earlier schema", await PostAsync(topic, "", """{"a":7}""", status: 400));
        await PostAsync(topic, "", """{"value":{"a":7},"valueFormat":"unprefixed"}""");
        Assert.Equal("0E02", await LastValueAsync(topic));
        Assert.Equal(3, (await RowsAsync(topic, "q=a=7")).Count);
    }

    [Theory]
    [InlineData(Events, "7801", "schema")]
    [InlineData(Order, "023500", "avro-json")]
    [InlineData("\"double\"", "3FF8000000000000", "auto")]
    [InlineData("""{"type":"array","items":"null"}""", "A09C0100FF", "auto")]
    public async Task Bytes_are_not_taken_for_unprefixed_data_without_evidence(string schema, string hex, string format)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString(hex));
        await RegisterAsync($"{topic}-value", schema);

        Assert.Equal("hex", (string?)(await RowsAsync(topic, $"valueFormat={format}"))[0]!["value"]!["format"]);
    }

    [Fact]
    public async Task A_strict_read_fails_on_a_value_that_lacks_the_schema_id_of_its_neighbours()
    {
        string topic = await CreateWithValueAsync(Order, "023500");
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString("023500"));

        ToolResult result = await shared.RunAsync("read", topic, Registry, "--strict");

        Assert.Contains("0@1 has no schema id", result.Error);
        Assert.Equal(1, result.ExitCode);
    }

    [Theory]
    [InlineData("unprefixed", "^compat read: The registry has no subject")]
    [InlineData("xml", "^compat read: --value-format must be one of auto, .*; got \"xml\"")]
    public async Task A_read_fails_if_its_format_cannot_be_used(string format, string message)
    {
        ToolResult result = await shared.RunAsync("read", await shared.CreateTopicAsync(), Registry, $"--value-format={format}");

        Assert.Matches(message, result.Error);
        Assert.NotEqual(0, result.ExitCode);
    }

    [Fact]
    public async Task A_short_key_of_another_topic_is_decoded_by_its_value_or_its_neighbours_and_always_found()
    {
        string topic = await shared.CreateTopicAsync();
        int key = await RegisterAsync("buyers-key", """{"type":"record","name":"BuyerKey","fields":[{"name":"id","type":"int"}]}""");
        int value = await RegisterAsync("buyers-value", Order);
        byte[] shortKey = Convert.FromHexString($"00{key:X8}808001");
        await shared.Kafka.Topic(topic).ProduceBytesAsync(shortKey, Convert.FromHexString($"00{value:X8}023500"));
        await shared.Kafka.Topic(topic).ProduceBytesAsync(shortKey, null);

        Assert.Equal(["avro", "avro"], (await RowsAsync(topic, "from=oldest")).Select(row => (string?)row!["key"]!["format"]));
        Assert.Single(await RowsAsync(topic, "from=1&q=key.id=8192"));
    }

    [Theory]
    [InlineData("\"string\"", "044445", "\"DE\"")]
    [InlineData("\"bytes\"", "0241", "\"A\"")]
    [InlineData("\"double\"", "000000000000F83F", "1.5")]
    [InlineData(Order, "023500", """{"price":0.53,"at":null}""")]
    public async Task An_optional_Avro_value_has_a_brief_form_that_gives_the_same_bytes(string type, string hex, string json)
    {
        string schema = $$"""{"type":"record","name":"R","fields":[{"name":"a","type":["null",{{type}}]}]}""";
        string topic = await CreateWithValueAsync(schema, $"02{hex}");
        string stored = await LastValueAsync(topic);

        string brief = (string)(await RowsAsync(topic, ""))[0]!["value"]!["brief"]!;
        (await shared.RunAsync("send", topic, Registry, brief)).Succeeded();

        Assert.Equal($$"""{"a":{{json}}}""", brief);
        Assert.Equal(stored, await LastValueAsync(topic));
    }

    [Theory]
    [InlineData("0A0161", "\"sku\":\"a\"")]
    [InlineData("0A01FF", "\"value\":\"CgH/\"")]
    public async Task An_Any_is_decoded_if_it_fits_a_type_of_another_subject(string content, string member)
    {
        await RegisterAsync("packed-value", """syntax = "proto3"; package q; message Z { string sku = 1; }""");
        const string Box = """syntax = "proto3"; import "google/protobuf/any.proto"; message Box { google.protobuf.Any item = 1; }""";
        string topic = await CreateWithValueAsync(Box, $"000A0B0A042F712E5A1203{content}");
        string stored = await LastValueAsync(topic);

        string shown = (string)(await RowsAsync(topic, ""))[0]!["value"]!["text"]!;
        (await shared.RunAsync("send", topic, Registry, shown)).Succeeded();

        Assert.Contains(member, shown);
        Assert.Equal(stored, await LastValueAsync(topic));
        Assert.Contains("\"value\":\"Cg", (await shared.RunAsync("read", topic, Registry, "--output=json")).Succeeded());
    }

    [Theory]
    [InlineData("kafka_dlt-original-offset", "0000000000001267", "4711")]
    [InlineData("retry_topic-backoff-timestamp", "018BCFE56800", "1700000000000")]
    [InlineData("x-original-offset", "34373131", "4711")]
    public async Task A_numeric_header_of_Spring_is_a_number_in_text_columns_and_filters(string name, string hex, string number)
    {
        string topic = await shared.CreateTopicAsync();
        string bytes = Convert.ToBase64String(Convert.FromHexString(hex));
        await PostAsync(topic, "", $$"""{"value":"v","headers":[["{{name}}",{"base64":"{{bytes}}"}]]}""");

        Assert.EndsWith($"{name}={number}\n", (await shared.RunAsync("read", topic)).Succeeded());
        Assert.Equal(number, (string?)(await RowsAsync(topic, $"fields=header.{name}&q=header.{name}%3E4000"))[0]!["fields"]![0]);
    }

    [Fact]
    public async Task Tombstones_go_to_each_partition_that_has_their_key_in_turn()
    {
        string topic = await shared.CreateTopicAsync(partitions: 6);
        await PostAsync(topic, "", """{"key":"k","value":"v","partition":1} {"key":"k","value":"v","partition":4}""");

        await PostAsync(topic, "", """{"key":"k","value":null}""");
        Assert.Equal(0, (await shared.RunAsync("send", topic, "--tombstone", "k")).ExitCode);

        Assert.Empty(await RowsAsync(topic, "latest=true"));
    }

    private static string HexOf(ReadOnlyMemory<byte>? bytes) => Convert.ToHexString(bytes.GetValueOrDefault().Span);

    private async Task<string> LastValueAsync(string topic) => HexOf((await shared.Kafka.Topic(topic).ReadAsync())[^1].ValueBytes);

    private async Task<string> CreateWithValueAsync(string schema, string hex)
    {
        string topic = await shared.CreateTopicAsync();
        int id = await RegisterAsync($"{topic}-value", schema);
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, Convert.FromHexString($"00{id:X8}{hex}"));
        return topic;
    }

    private async Task<int> RegisterAsync(string subject, string schema)
    {
        string schemaType = schema.StartsWith("syntax", StringComparison.Ordinal) ? "PROTOBUF" : "AVRO";
        string url = $"{shared.Kafka.SchemaRegistryUrl}/subjects/{subject}/versions";
        using HttpResponseMessage response = await _http.PostAsJsonAsync(url, new { schema, schemaType }, Cancellation);
        return (int)JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancellation))!["id"]!;
    }

    private string UrlOf(string topic) => $"{shared.Kafka.ConsoleUrl.TrimEnd('/')}/api/v1/topics/{topic}/records";

    private Task<string> GetAsync(string topic, string query) => _http.GetStringAsync($"{UrlOf(topic)}?{query}", Cancellation);

    private async Task<JsonArray> RowsAsync(string topic, string query) =>
        JsonNode.Parse(await GetAsync(topic, query))!["records"]!.AsArray();

    private async Task<string> PostAsync(string topic, string rest, string body, int status = 200)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _http.PostAsync(UrlOf(topic) + rest, content, Cancellation);
        string reply = await response.Content.ReadAsStringAsync(Cancellation);
        Assert.True((int)response.StatusCode == status, $"{body} gives {reply}");
        return reply;
    }
}
