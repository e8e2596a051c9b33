using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Testing;
using Compat.Tools.Registry;

namespace Compat.Tools.Tests;

public sealed class SchemaToolsTests(SharedKafka shared) : IAsyncLifetime
{
    private const string Avro = """{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"int"}]}""";
    private const string Json = """{"title":"shop.Order","type":"object","properties":{"id":{"type":"integer"}}}""";
    private const string Protobuf = """syntax = "proto3"; package shop; message Order { int32 id = 1; } message Outer { message Inner { string name = 1; } }""";
    private const string Kafka = "org.apache.kafka.common.serialization.";
    private const string Confluent = "io.confluent.kafka.serializers.";

    private string _topic = "";

    private string Url => shared.Kafka.SchemaRegistryUrl;

    public async ValueTask InitializeAsync() => _topic = await shared.CreateTopicAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("avro", Avro, "0E")]
    [InlineData("json-schema", Json, "7B226964223A377D")]
    [InlineData("protobuf", Protobuf, "000807")]
    public async Task Each_format_is_written_in_the_wire_format_and_read_back(string format, string schema, string payload)
    {
        (await ProduceAsync(format, "\uFEFF{ \"id\": 7 }\r\n\r\nNULL\n", $"value.schema={schema}", "null.marker=NULL")).Succeeded();

        int id = await LatestIdAsync($"{_topic}-value");
        Assert.Equal([$"00{id:X8}{payload}", null], (await ReadAsync()).Select(record => Hex(record.ValueBytes)));
        Assert.Equal($"{{\"id\":7}}\t{id}\nnull\tnull\n", (await ConsumeAsync(format, 2, "print.schema.ids=true")).Out);
    }

    [Theory]
    [InlineData("key.schema=\"string\"", "\"k\"", "schema.id.separator=#", "026B")]
    [InlineData($"key.serializer={Kafka}StringSerializer", "k", $"key.deserializer={Kafka}StringDeserializer", "6B")]
    [InlineData($"key.serializer={Kafka}LongSerializer", "-2", $"key.deserializer={Kafka}LongDeserializer", "FFFFFFFFFFFFFFFE")]
    [InlineData($"key.serializer={Kafka}ShortSerializer", "258", $"key.deserializer={Kafka}ShortDeserializer", "0102")]
    public async Task Keys_have_a_schema_or_a_serializer(string writing, string key, string reading, string stored)
    {
        string input = $"h:1\t{key}\t{{\"id\":1}}\nNULL\tNULL\t{{\"id\":2}}\n";
        (await ProduceAsync("avro", input, $"value.schema={Avro}", "parse.key=true", "parse.headers=true", "null.marker=NULL", writing)).Succeeded();

        Assert.EndsWith(stored, Hex((await ReadAsync())[0].KeyBytes));
        Assert.Equal($"h:1\t{key}\t{{\"id\":1}}\nNO_HEADERS\tnull\t{{\"id\":2}}\n", (await ConsumeAsync("avro", 2, "print.key=true", "print.headers=true", reading)).Out);
    }

    [Fact]
    public async Task Text_is_printed_without_needless_escapes()
    {
        const string Text = "\"ü😀\u00A0\\\\u00E4\\u0001\\n\"";
        (await ProduceAsync("avro", Text, "value.schema=\"string\"")).Succeeded();

        Assert.Equal($"{Text}\n", (await ConsumeAsync("avro", 1)).Out);
    }

    [Fact]
    public async Task Protobuf_fields_can_keep_their_declared_names()
    {
        (await ProduceAsync("protobuf", """{"first_name":"a"}""", """value.schema=syntax = "proto3"; message M { string first_name = 1; }""")).Succeeded();

        Assert.Equal("{\"firstName\":\"a\"}\n", (await ConsumeAsync("protobuf", 1)).Out);
        Assert.Equal("{\"first_name\":\"a\"}\n", (await ConsumeAsync("protobuf", 1, "preserve.json.field.name=true")).Out);
    }

    [Fact]
    public async Task The_null_of_avro_is_a_tombstone()
    {
        (await ProduceAsync("avro", "null\n{\"int\":1}", """value.schema=["null","int"]""")).Succeeded();

        Assert.Equal([null, $"00{await LatestIdAsync($"{_topic}-value"):X8}0202"], (await ReadAsync()).Select(record => Hex(record.ValueBytes)));
    }

    [Fact]
    public async Task A_header_holds_the_guid_and_the_message_index()
    {
        string inHeader = $"value.schema.id.serializer={Confluent}schema.id.HeaderSchemaIdSerializer";
        (await ProduceAsync("protobuf", """{"name":"a"}""", $"value.schema={Protobuf}", "value.schema.full.name=shop.Outer.Inner", inHeader)).Succeeded();

        string guid = (string)(await LatestAsync($"{_topic}-value"))["guid"]!;
        KafkaRecord record = Assert.Single(await ReadAsync());
        using var call = new ToolCall();
        await call.StartAsync("read", "-b", shared.Address, _topic, "--format", "%h");
        Assert.Equal([.. "__value_schema_id="u8, .. Convert.FromHexString($"01{guid.Replace("-", "")}040200")], call.OutBytes);
        Assert.Equal("0A0161", Hex(record.ValueBytes));
        Assert.Equal($"{{\"name\":\"a\"}}|{guid}\n", (await ConsumeAsync("protobuf", 1, "print.schema.ids=true", "schema.id.separator=|")).Out);
    }

    [Fact]
    public async Task A_registered_schema_is_found_by_text_id_or_version()
    {
        const string Value = """{"id":1}""";
        Assert.Contains($"Error retrieving Avro schema for subject {_topic}-value", (await ProduceAsync("avro", Value, $"value.schema={Avro}", "auto.register=false")).Error);
        (await ProduceAsync("avro", Value, $"value.schema={Avro}")).Succeeded();
        int first = await LatestIdAsync($"{_topic}-value");
        (await ProduceAsync("avro", Value, $"value.schema={Avro.Replace("int", "long")}")).Succeeded();
        int second = await LatestIdAsync($"{_topic}-value");

        (await ProduceAsync("avro", Value, $"value.schema={Avro}", "auto.register.schemas=false")).Succeeded();
        (await ProduceAsync("avro", Value, $"value.schema.id={first}")).Succeeded();
        (await ProduceAsync("avro", Value, $"use.schema.id={first}")).Succeeded();
        (await ProduceAsync("avro", Value, $"value.schema={Avro}", "use.latest.version=true")).Succeeded();
        (await ProduceAsync("avro", Value, $"value.schema={Avro}", "use.latest.version=true", "auto.register=false")).Succeeded();
        (await ProduceAsync("avro", Value, "use.latest.version=true")).Succeeded();

        Assert.Equal(new[] { first, second, first, first, first, first, second, second }.Select(id => $"00{id:X8}02"), (await ReadAsync()).Select(record => Hex(record.ValueBytes)));
        Assert.Contains("cannot read data of this schema", (await ProduceAsync("avro", "1", "value.schema=\"int\"", "use.latest.version=true", "auto.register=false")).Error);
        Assert.Contains("is incompatible with an earlier schema", (await ProduceAsync("avro", "1", "value.schema=\"int\"")).Error);
    }

    [Fact]
    public async Task References_and_name_strategies_apply()
    {
        (await ProduceAsync("avro", """{"id":1}""", $"value.schema={Avro}", $"value.subject.name.strategy={Confluent}subject.TopicRecordNameStrategy")).Succeeded();
        string references = $$"""value.refs=[{"name":"shop.Order","subject":"{{_topic}}-shop.Order","version":1}]""";
        const string List = """value.schema={"type":"array","items":"shop.Order"}""";

        (await ProduceAsync("avro", """[{"id":2}]""", List, references)).Succeeded();

        Assert.Equal("{\"id\":1}\n[{\"id\":2}]\n", (await ConsumeAsync("avro", 2)).Out);
        Assert.Contains("needs version 2 of the subject", (await ProduceAsync("avro", "[]", List, references.Replace(":1}", ":2}"))).Error);
    }

    [Theory]
    [InlineData("avro", "1", "parse.key=false", "Must provide the value schema in either value.schema, value.schema.id, or value.schema.file")]
    [InlineData("avro", "1", "value.schema=\"int\"|parse.key=true", "Must provide the key schema")]
    [InlineData("avro", "1", "value.schema={", "The value schema cannot be used.")]
    [InlineData("avro", "1", "value.schema.file=absent.avsc", "absent.avsc does not exist")]
    [InlineData("avro", "1", "value.schema.id=2000000000", "error code: 40403")]
    [InlineData("avro", "1", "value.schema=\"int\"|value.refs=[1]", "value.refs must look like")]
    [InlineData("avro", "1", $"value.schema=\"int\"|value.subject.name.strategy=my.Strategy", "Invalid value my.Strategy")]
    [InlineData("avro", "x\t1", $"value.schema=\"int\"|parse.key=true|key.serializer={Kafka}IntegerSerializer", "needs a whole number from -2147483648 to 2147483647")]
    [InlineData("avro", "\nhello", "value.schema=\"string\"", "The value on line 2 cannot be serialized. It is not valid JSON")]
    [InlineData("avro", "\"\\ud800\"", "value.schema=\"string\"", "The value on line 1 cannot be serialized.")]
    [InlineData("avro", "1\0", "value.schema=\"int\"", "Convert the input to UTF-8")]
    [InlineData("avro", """{"id":"x"}""", $"value.schema={Avro}", "The value on line 1 cannot be serialized.")]
    [InlineData("json-schema", """{"id":"x"}""", $"value.schema={Json}", "The value on line 1 cannot be serialized.")]
    [InlineData("protobuf", """{"other":1}""", $"value.schema={Protobuf}", "The value on line 1 cannot be serialized.")]
    public async Task Bad_input_is_refused_before_anything_is_registered(string format, string input, string properties, string message)
    {
        ToolResult result = await ProduceAsync(format, input, properties.Split('|'));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(message, result.Error);
        Assert.Empty(await ReadAsync());
        await Assert.ThrowsAsync<HttpRequestException>(() => LatestAsync($"{_topic}-value"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Send_registers_the_imports_of_a_proto_file_or_names_the_property_for_references(bool hasImport)
    {
        using var call = new ToolCall();
        call.Files["bill.proto"] = $"import '{_topic}-money.proto'; message Bill {{ optional Money total = 1; }}";
        call.Files[$"{_topic}-unit.proto"] = "enum Unit { EUR = 1; }";
        if (hasImport)
        {
            call.Files[$"{_topic}-money.proto"] = $"import '{_topic}-unit.proto'; message Money {{ optional Unit unit = 1; }}";
        }

        const string Value = """{"total":{"unit":"EUR"}}""";
        ToolResult result = await call.StartAsync(
            "send", [_topic, Value, "--bootstrap-server", shared.Address, $"--registry={Url}", "--schema", "bill.proto"]);

        if (!hasImport)
        {
            Assert.Contains("value.refs", result.Error);
            return;
        }

        result.Succeeded();
        Assert.Equal(Value + "\n", (await ConsumeAsync("protobuf", 1)).Out);
    }

    [Fact]
    public async Task The_plain_tools_know_the_class_names()
    {
        using var call = new ToolCall { Input = """{"id":"x"}""", Files = { ["client.properties"] = $"schema.registry.url={Url}" } };
        string[] common = ["--bootstrap-server", shared.Address, "--topic", _topic];
        string[] reading = [.. common, "--from-beginning", "--max-messages", "1"];

        (await call.StartAsync("console-producer", [
            .. common, "--command-config", "client.properties", "--line-reader", "io.confluent.kafka.formatter.json.JsonSchemaMessageReader",
            "--reader-property", $"value.schema={Json}", "--reader-property", "json.fail.invalid.schema=false"])).Succeeded();

        Assert.Equal("{\"id\":\"x\"}\n", (await ToolCall.RunAsync("console-consumer", [
            .. reading, "--formatter", "io.confluent.kafka.formatter.AvroMessageFormatter", "--property", $"schema.registry.url={Url}"])).Out);
        Assert.Equal("{\"id\":\"x\"}\n", (await ToolCall.RunAsync("console-consumer", [
            .. reading, "--value-deserializer", $"{Confluent}json.KafkaJsonSchemaDeserializer", "--property", $"value.deserializer.schema.registry.url={Url}"])).Out);
    }

    [Fact]
    public async Task A_consumer_ends_at_a_bad_record_or_skips_it_but_skips_none_for_a_failed_registry()
    {
        using var closed = new HeldPorts(1);
        await shared.Kafka.Topic(_topic).ProduceAsync(null, "text");
        (await ProduceAsync("avro", "5", "value.schema=\"int\"")).Succeeded();
        string[] skipping = ["--topic", _topic, "--from-beginning", "--max-messages", "2", "--skip-message-on-error", "--property", "print.offset=true", "--property", "max.retries=0"];

        ToolResult ended = await ConsumeAsync("avro", 2, "print.offset=true");
        ToolResult skipped = await shared.RunAsync("avro-console-consumer", [.. skipping, "--property", $"schema.registry.url={Url}"]);
        ToolResult failed = await shared.RunAsync("avro-console-consumer", [.. skipping, "--property", $"schema.registry.url=http://127.0.0.1:{closed[0]}"]);

        Assert.Equal([(1, ""), (0, "Offset:1\t5\n"), (1, "")], new[] { ended, skipped, failed }.Select(result => (result.ExitCode, result.Out)));
        Assert.Contains($"the value of {_topic}-0 at offset 0. Unknown magic byte!", ended.Error);
        Assert.Contains($"127.0.0.1:{closed[0]} cannot be reached", failed.Error);
    }

    [Fact]
    public async Task Read_shows_every_record_and_names_each_cause_once()
    {
        using var closed = new HeldPorts(1);
        (await ProduceAsync("avro", "k\t\"a\"", "value.schema=\"string\"", "parse.key=true", $"key.serializer={Kafka}StringSerializer")).Succeeded();
        int id = await LatestIdAsync($"{_topic}-value");
        foreach (string? value in new[] { "78", "79", null, "007FFFFFFF", $"00{id:X8}7E" })
        {
            await shared.Kafka.Topic(_topic).ProduceBytesAsync(null, value is null ? null : Convert.FromHexString(value));
        }

        ToolResult result = await shared.RunAsync("read", "--registry", Url, _topic);
        ToolResult json = await shared.RunAsync("read", "--registry", _topic, "--command-property", $"schema.registry.url={Url}", "--output", "json", "--strict");
        ToolResult failed = await shared.RunAsync("read", _topic, "--registry", $"127.0.0.1:{closed[0]}", "--command-property", "max.retries=0", "--format", "%o");

        Assert.Equal(["\"a\"", "x", "y", "null", @"\x00\x7F\xFF\xFF\xFF"], result.Out.Split('\n')[..5].Select(line => line.Split('\t')[3]));
        Assert.Matches($"^.* 0@1 .*no schema id.\n.* 0@4 .*Schema 2147483647 is not in the registry.*\n.* 0@5 .*do not fit schema {id}.*\n.* 4 key.*\n$", result.Error);
        Assert.Contains($"\"key\":\"k\",\"value\":\"a\",\"valueSchemaId\":{id},", json.Out);
        Assert.Equal((0, 1, 1, "012345"), (result.ExitCode, json.ExitCode, failed.ExitCode, failed.Out));
    }

    [Theory]
    [InlineData("order.avsc", Avro, "utf-16")]
    [InlineData("order.json", Json, "utf-8")]
    [InlineData("ORDER.PROTO", Protobuf, "utf-16BE")]
    public async Task Send_registers_a_file_as_windows_saves_it_and_then_uses_the_latest_schema(string file, string schema, string encoding)
    {
        using var call = new ToolCall();
        File.WriteAllText(Path.Combine(call.Directory, file), schema.Replace("{", "{\r\n"), Encoding.GetEncoding(encoding));
        Assert.Contains("--schema FILE registers", (await shared.RunAsync("send", _topic, "--registry", Url, """{"id":1}""")).Error);

        (await call.StartAsync("send", "-b", shared.Address, _topic, "--registry", Url, "--schema", file, """{"id":1}""")).Succeeded();
        (await shared.RunAsync("send", _topic, "--command-property", $"schema.registry.url={Url}", "-k", "a", "--registry", """{"id":2}""")).Succeeded();
        ToolResult refused = await shared.RunAsync("send", _topic, "--registry", Url, """{"id":3}""", """{"id":"x"}""");

        Assert.StartsWith("compat send: line 2: The value cannot be serialized with the subject", refused.Error);
        Assert.Equal("""={"id":1} a={"id":2} """, (await shared.RunAsync("read", _topic, "--registry", Url, "--format", "%k=%s ")).Succeeded());
    }

    [Fact]
    public async Task Send_refuses_a_schema_in_Windows_1252()
    {
        const byte Euro = 0x80;
        using var call = new ToolCall();
        File.WriteAllBytes(Path.Combine(call.Directory, "price.avsc"), [.. "{\"type\":\"enum\",\"name\":\"A\",\"symbols\":[\"B\"],\n\"doc\":\""u8, Euro, .. "\"}"u8]);

        ToolResult refused = await call.StartAsync("send", "-b", shared.Address, _topic, "--registry", Url, "--schema", "price.avsc", "\"B\"");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("price.avsc: Line 2 has bytes that are not UTF-8", refused.Error);
    }

    [Fact]
    public async Task Send_encodes_the_key_of_a_tombstone_if_keys_have_a_schema()
    {
        (await ProduceAsync("avro", "1\t2", "value.schema=\"int\"", "key.schema=\"long\"", "parse.key=true")).Succeeded();

        (await shared.RunAsync("send", _topic, "--registry", Url, "--tombstone", "--key", "1")).Succeeded();

        IReadOnlyList<KafkaRecord> records = await ReadAsync();
        Assert.Equal((Hex(records[0].KeyBytes), null), (Hex(records[1].KeyBytes), records[1].Value));
    }

    [Theory]
    [InlineData("kafka:9092,other:9092", "http://kafka:8081")]
    [InlineData("[::1]:9092", "http://[::1]:8081")]
    public void The_default_registry_is_on_the_host_of_the_first_broker(string servers, string expected) =>
        Assert.Equal(expected, RegistrySetup.UrlOf(null, new() { ["bootstrap.servers"] = servers }));

    private static string? Hex(ReadOnlyMemory<byte>? bytes) => bytes is null ? null : Convert.ToHexString(bytes.Value.Span);

    private Task<IReadOnlyList<KafkaRecord>> ReadAsync() => shared.Kafka.Topic(_topic).ReadAsync();

    private async Task<int> LatestIdAsync(string subject) => (int)(await LatestAsync(subject))["id"]!;

    private async Task<JsonNode> LatestAsync(string subject)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return (await http.GetFromJsonAsync<JsonNode>($"{Url}/subjects/{subject}/versions/latest"))!;
    }

    private async Task<ToolResult> ProduceAsync(string format, string input, params string[] properties)
    {
        using var call = new ToolCall { Input = input };
        return await call.StartAsync(
            $"{format}-console-producer",
            ["--bootstrap-server", shared.Address, "--topic", _topic, .. properties.Append($"schema.registry.url={Url}").Select(property => $"--reader-property={property}")]);
    }

    private Task<ToolResult> ConsumeAsync(string format, int count, params string[] properties) => shared.RunAsync(
        $"{format}-console-consumer",
        ["--topic", _topic, "--from-beginning", "--max-messages", $"{count}", .. properties.Append($"schema.registry.url={Url}").Select(property => $"--formatter-property={property}")]);
}
