using System.Text;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Server.Hosting;
using Compat.Testing;
using Compat.Text.Times;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>One table of files runs through seeding, compat send and the console's import.</summary>
public sealed class RecordFileTests(SharedKafka shared) : IDisposable
{
    private const string Avro = """
        {"type":"record","name":"A","fields":[
          {"name":"id","type":"int"},{"name":"zip","type":"string"},{"name":"paid","type":["null","boolean"]}]}
        """;

    private const string AvroDecimal = """
        {"type":"record","name":"A","fields":[{"name":"id","type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":1}}]}
        """;

    private const string Protobuf = """syntax = "proto3"; message A { int32 id = 1; string zip = 2; bool paid = 3; }""";
    private const string JsonSchema = """{"type":"object","properties":{"id":{"type":"integer"},"paid":{"type":"boolean"}}}""";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ToolCall _folder = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("txt", "", "{\"id\":7}\t{}\nnull\t{}\n{\"id\":8}\tnull", """{"id":7}>{} >{} {"id":8}>""")]
    [InlineData("txt", "", "7 | {}\n8 | {}", "7>{} 8>{}")]
    [InlineData("jsonl", "", "{\"id\": 1.50}\n\n{\"id\":\"é\"}", """>{"id": 1.50} >{"id":"é"}""")]
    [InlineData("json", "", "{\"kind\":\"a\",\"value\":1}\n{}", """>{"kind":"a","value":1} >{}""")]
    [InlineData(
        "json", "keyField=c.id", "[\n {\n  \"c\": {\"id\": 7},\n  \"s\": \"a \\\" b\"\n }\n]", """7>{"c":{"id":7},"s":"a \" b"}""")]
    [InlineData("json", "", """[{"key":"a","value":{"n":1}},{"key":"b","value":null}]""", """a>{"n":1} b>""")]
    [InlineData("jsonl", "as=events", """{"key":"a","value":1}""", """>{"key":"a","value":1}""")]
    [InlineData("json", "", "1|{\"a\":\"|\"}\n2|{}\n", """1>{"a":"|"} 2>{}""")]
    [InlineData("txt", "", """{"id":1}:{"a":2}""", """{"id":1}>{"a":2}""")]
    [InlineData("txt", "keySeparator=:", "a:b:c\nd:e", "a>b:c d>e")]
    [InlineData("log", "format=lines", "a:b\nc\n", ">a:b >c")]
    [InlineData("csv", "keyField=Id", "Id,note\n007,\"a,\"\"\"\n8,\n", """007>{"Id":"007","note":"a,\""} 8>{"Id":"8","note":null}""")]
    [InlineData("csv", "", "sep=;\nid;total;\n1;2,5;\n;;\n", """>{"id":"1","total":"2,5"}""")]
    [InlineData("csv", "", "#TYPE System.Management.Automation.PSCustomObject\n\"Id\";\"N\"\n\"1\";\"a\"\n", """>{"Id":"1","N":"a"}""")]
    [InlineData("csv", "", "#TYPE Pair`2[[System.Int32, mscorlib]]\n\"Id\"\n\"1\"\n", """>{"Id":"1"}""")]
    [InlineData("csv", "", "#TYPE a,#\n#TYPE b,1\n", """>{"#TYPE a":"#TYPE b","#":"1"}""")]
    [InlineData("csv", "", "id, name\r1, \"A, B\"\r", """>{"id":"1","name":"A, B"}""")]
    [InlineData("csv", "", "\"id\", \"name\"\n1, \"A\"\n", """>{"id":"1","name":"A"}""")]
    [InlineData("json", "keySeparator=|", "1|in\n1|out", "1>in 1>out")]
    [InlineData("tsv", "", "id\tvalue\n1\té", """>{"id":"1","value":"é"}""")]
    [InlineData("csv", "", "key,value,timestamp\na,b, -2h,\n", "a>b")]
    public async Task A_file_gives_equal_records_through_every_entry_point(string ending, string option, string text, string expected)
    {
        string windows = $"\uFEFF{text.ReplaceLineEndings("\r\n")}";
        byte[][] contents = [Encoding.UTF8.GetBytes(text), Encoding.UTF8.GetBytes(windows), Encoding.Unicode.GetBytes(windows)];
        foreach (byte[] content in contents)
        {
            Assert.Equal([expected, expected, expected], await LoadEverywhereAsync($"t.{ending}", option, content));
        }
    }

    [Theory]
    [InlineData("jsonl", "", """{"key":"a","vaule":1}""", "plain events")]
    [InlineData("jsonl", "", """{"key":"a","value":1,"unit":"kg"}""", "plain events")]
    [InlineData("jsonl", "", """{"time":"2026-05-01T12:00:00Z","state":"on"}""", "neither a key nor a value")]
    [InlineData("jsonl", "", "{}", "neither a key nor a value")]
    [InlineData("jsonl", "", "{\"id\":1}\n{\"key\":1,\"value\":2}", "looks like a record")]
    [InlineData("jsonl", "", "{\"value\":1}\n{\"value\":2,\"state\":\"Ohio\"}", "(?s:.*)state.* is dropped")]
    [InlineData("json", "", "[{\"id\":1},\n", "closing bracket")]
    [InlineData("jsonl", "keyField=id", "{\"id\":1}\n{\"ID\":2}", "lacks the key field")]
    [InlineData("txt", "", "{\"id\":7}\t5", "JSON, a tab and more text")]
    [InlineData("csv", "", "PK\u0003\u0004", "binary: it is a zip archive")]
    [InlineData("jsonl", "", "1|{}\n2|none", "no JSON object")]
    [InlineData("txt", "format=auto", "a:b", "several ways")]
    [InlineData("txt", "keySeparator=:", "a:b\nc", "lacks the separator")]
    [InlineData("txt", "format=auto", "Orders\n1|{}", "looks like JSON")]
    [InlineData("csv", "", "1,Ann\n2,Bob", "looks like data")]
    [InlineData("csv", "", "Orders\nid,name\n1,Ann", "title")]
    [InlineData("csv", "", "id,name\n1,Ann\n2,Bob,", "3 cells")]
    [InlineData("csv", "", "key,value,timestamp\na,b,46053", "spreadsheet's date")]
    [InlineData("csv", "", "id,id\n1,2", "repeated")]
    [InlineData("csv", "format=xml", "id\n1", "format must be")]
    public async Task An_ambiguous_file_is_refused_by_every_entry_point(string ending, string option, string text, string reason) =>
        Assert.All(
            await LoadEverywhereAsync($"t.{ending}", option, Encoding.UTF8.GetBytes(text)),
            outcome => Assert.Matches($"^refused: .*{reason}", outcome));

    [Theory]
    [InlineData("""{"key":"\u0001\ufffd","value":"v"}""", "The key")]
    [InlineData("""{"value":"\u0000\ufffd"}""", "The value")]
    [InlineData("""{"value":"v","headers":[{"key":"h","value":"\u0001\ufffd"}]}""", "The header \"h\"")]
    public async Task An_export_that_has_lost_bytes_is_refused_at_every_entry_point(string text, string part)
    {
        string file = Write("t.jsonl", Encoding.UTF8.GetBytes(text));
        string topic = await shared.CreateTopicAsync();
        string warning = $"{part} has the character U+FFFD";

        ToolResult sent = await shared.RunAsync("send", topic, "--file", file);
        var seeded = await Assert.ThrowsAsync<BrokerStartException>(() => TestKafka.StartAsync(new() { From = [file] }, Cancellation));
        using var body = new StringContent(text, Encoding.UTF8, "application/json");
        using HttpResponseMessage imported = await _http.PostAsync($"{shared.Kafka.ConsoleUrl.TrimEnd('/')}/api/v1/topics/{topic}/records", body, Cancellation);

        Assert.Equal((1, 0L), (sent.ExitCode, shared.Kafka.EndOf(topic)));
        Assert.Contains(warning, sent.Error);
        Assert.Contains(warning, seeded.Message);
        Assert.Contains("compat pull", await imported.Content.ReadAsStringAsync(Cancellation));
    }

    [Fact]
    public async Task A_dump_of_kcat_may_begin_with_binary_data()
    {
        byte[] dump = [.. """{"topic":"t","partition":0,"offset":0,"tstype":"create","ts":-1,"key":null,"payload":"a"""u8, 0xFF, .. "\"}\n"u8];

        Assert.Equal(Enumerable.Repeat(">a\uFFFD", 3), await LoadEverywhereAsync("t.json", "", dump));
    }

    [Fact]
    public async Task A_whole_file_keeps_its_bytes_through_every_entry_point() =>
        Assert.Equal(
            Enumerable.Repeat(">\uFEFFa\r\n\0", 3), await LoadEverywhereAsync("t.bin", "format=whole", "\uFEFFa\r\n\0"u8.ToArray()));

    [Theory]
    [InlineData("t.avsc", Avro, "\u000e\u000410\u0002\u0001")]
    [InlineData("t.avsc", AvroDecimal, "\u0002\u0046")]
    [InlineData("t-value.proto", Protobuf, "\0\b\u0007\u0012\u000210\u0018\u0001")]
    [InlineData("t.schema.json", JsonSchema, """{"id":7,"zip":"10","paid":true}""")]
    public async Task A_schema_types_the_cells_of_CSV_through_every_entry_point(string schemaName, string schema, string payload)
    {
        string file = Write("t.csv", "id,zip,paid\n7,10,TRUE"u8.ToArray());
        string schemaFile = Write(schemaName, Encoding.UTF8.GetBytes(schema));
        string topic = await shared.CreateTopicAsync();
        string registry = $"--registry={shared.Kafka.SchemaRegistryUrl}";

        ToolResult sent = await shared.RunAsync("send", topic, "-f", file, "--schema", schemaFile, registry, "--allow=altered-data");
        Assert.Equal(0, sent.ExitCode);
        Assert.Matches(schema == AvroDecimal ? "^(.*column .* is dropped.*\n){2}$" : "^$", sent.Error);
        Assert.Null(await ImportAsync(topic, file, $"valueSubject={topic}-value&allow=altered-data"));
        Write("files.yaml", "files: { t.csv: { allow: altered-data } }"u8.ToArray());
        await using TestKafka seeded = await TestKafka.StartAsync(new() { From = [_folder.Directory] }, Cancellation);

        KafkaRecord[] records = [.. await shared.Kafka.Topic(topic).ReadAsync(), .. await seeded.Topic("t").ReadAsync()];
        Assert.Equal([payload, payload, payload], records.Select(record => Encoding.UTF8.GetString(record.ValueBytes!.Value.Span[5..])));
    }

    [Theory]
    [InlineData("t.csv", "price,day\n19.99,1970-01-03")]
    [InlineData("t.json", """{"price":19.99,"day":"1970-01-03"}""")]
    public async Task A_decimal_and_a_date_keep_their_meaning_through_every_entry_point(string name, string text)
    {
        string file = Write(name, Encoding.UTF8.GetBytes(text));
        string schema = Write("t.avsc", """
            {"type":"record","name":"A","fields":[
              {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}},
              {"name":"day","type":{"type":"int","logicalType":"date"}}]}
            """u8.ToArray());
        string topic = await shared.CreateTopicAsync();

        (await shared.RunAsync("send", topic, "-f", file, "--schema", schema, $"--registry={shared.Kafka.SchemaRegistryUrl}")).Succeeded();
        Assert.Null(await ImportAsync(topic, file, $"valueSubject={topic}-value"));
        await using TestKafka seeded = await TestKafka.StartAsync(new() { From = [_folder.Directory] }, Cancellation);

        KafkaRecord[] records = [.. await shared.Kafka.Topic(topic).ReadAsync(), .. await seeded.Topic("t").ReadAsync()];
        Assert.Equal(Enumerable.Repeat("0407CF04", 3), records.Select(record => Convert.ToHexString(record.ValueBytes!.Value.Span[5..])));
    }

    [Theory]
    [InlineData("file")]
    [InlineData("pipe")]
    [InlineData("import")]
    public async Task A_tombstone_among_values_goes_to_the_partition_of_its_key(string entryPoint)
    {
        const string Text = """{"key":"b","value":1} {"key":"a","value":null}""";
        string topic = $"tombstone-in-{entryPoint}";
        int other = 1 - Partitioner.PartitionOf("a"u8, 2);
        await shared.Kafka.CreateTopicAsync(topic, partitions: 2);
        await shared.Kafka.Topic(topic).ProduceAsync("a", "old", partition: other);
        string file = Write("t.jsonl", Encoding.UTF8.GetBytes(Text.Replace(' ', '\n')));
        using var send = new ToolCall { Input = Text.Replace(' ', '\n') };

        if (entryPoint == "import")
        {
            Assert.Null(await ImportAsync(topic, file, ""));
        }
        else
        {
            Assert.Equal(0, (await send.StartAsync("send", "-b", shared.Address, topic, "--file", entryPoint == "pipe" ? "-" : file)).ExitCode);
        }

        Assert.Equal(other, Assert.Single(await shared.Kafka.Topic(topic).ReadAsync(), record => record.ValueBytes is null).Partition);
    }

    [Theory]
    [InlineData(
        "a.avsc", """{"type":"record","name":"A","fields":[{"name":"part","type":"SentPart"}]}""",
        "b.avsc", """{"type":"record","name":"SentPart","fields":[{"name":"n","type":"int"}]}""", "SentPart")]
    [InlineData(
        "a.proto", """syntax = "proto3"; import "sent.proto"; message A { Part part = 1; }""",
        "sent.proto", """syntax = "proto3"; message Part { int32 n = 1; }""", "sent.proto")]
    [InlineData("a.json", """{"properties":{"part":{"$ref":"sent.json"}}}""", "sent.json", """{"type":"object"}""", "sent.json")]
    public async Task Send_registers_the_imports_of_its_schema(string name, string schema, string importName, string import, string subject)
    {
        string file = Write(name, Encoding.UTF8.GetBytes(schema));
        string topic = await shared.CreateTopicAsync();
        string[] arguments = [topic, """{"part":{"n":7}}""", "--schema", file, $"--registry={shared.Kafka.SchemaRegistryUrl}"];
        Assert.Matches(@"value\.refs|sent\.json", (await shared.RunAsync("send", arguments)).Error);
        Write(importName, Encoding.UTF8.GetBytes(import));

        (await shared.RunAsync("send", arguments)).Succeeded();

        Assert.Equal("[1]", await _http.GetStringAsync($"{shared.Kafka.SchemaRegistryUrl}/subjects/{subject}/versions", Cancellation));
    }

    [Fact]
    public async Task Send_stores_the_same_records_from_the_JSON_of_read()
    {
        string source = await shared.CreateTopicAsync();
        string copy = await shared.CreateTopicAsync();
        string registry = $"--registry={shared.Kafka.SchemaRegistryUrl}";
        string schema = Write("a.avsc", Encoding.UTF8.GetBytes(Avro));
        await shared.Kafka.Topic(source).ProduceBytesAsync([0xFF], null, [new("a", "1"), new("a", null)]);
        const string Value = """{"id":1,"zip":"2","paid":true}""";
        (await shared.RunAsync("send", source, "-k", "k", "--key-format=text", "--schema", schema, registry, Value)).Succeeded();
        using var send = new ToolCall { Input = (await shared.RunAsync("read", source, registry, "--output", "json")).Out };

        (await send.StartAsync("send", "-b", shared.Address, copy, registry, "--file", "-")).Succeeded();

        string expected = (await shared.RunAsync("read", source, "--output", "json")).Succeeded();
        Assert.Equal(expected.Replace(source, copy), (await shared.RunAsync("read", copy, "--output", "json")).Succeeded());
    }

    [Fact]
    public async Task Send_reports_how_many_records_of_a_malformed_pipe_are_stored()
    {
        string topic = await shared.CreateTopicAsync();
        using var send = new ToolCall { Input = "{\"key\":1,\"value\":1,\"timestamp\":\"-1m\"}\n{" };

        ToolResult result = await send.StartAsync("send", "-b", shared.Address, topic, "--format", "json");

        Assert.Equal((1, 1L), (result.ExitCode, shared.Kafka.EndOf(topic)));
        Assert.Matches("(?s)input:2: .*Sent 1 record", result.Error);
    }

    [Theory]
    [InlineData(RecordFormat.Json, "[", """{"id":1},""")]
    [InlineData(RecordFormat.Json, "", "1|{}\n")]
    [InlineData(RecordFormat.Csv, "id,name\n", "1,Ann\n")]
    public void The_reader_takes_only_the_start_of_a_large_file_for_its_first_records(RecordFormat format, string start, string item)
    {
        using var file = new MemoryStream(Encoding.UTF8.GetBytes(start + string.Concat(Enumerable.Repeat(item, 1_000_000))));

        Assert.Equal(1000, RecordFiles.Read(file, format, new TimeText(0)).Take(1000).Count());
        Assert.InRange(file.Position, 0, 2 << 20);
    }

    /// <summary>The stored records, followed by the refusal if there is one.</summary>
    private static async Task<string> OutcomeAsync(TestKafka kafka, string topic, string? refusal) =>
        string.Join(' ', (await kafka.Topic(topic).ReadAsync()).Select(record => $"{record.Key}>{record.Value}"))
        + (refusal is null ? "" : $"refused: {refusal}");

    private string Write(string name, byte[] content)
    {
        string path = Path.Combine(_folder.Directory, name);
        File.WriteAllBytes(path, content);
        return path;
    }

    private async Task<List<string>> LoadEverywhereAsync(string name, string option, byte[] content)
    {
        string file = Write(name, content);
        string sent = await shared.CreateTopicAsync();
        string imported = await shared.CreateTopicAsync();
        List<string> arguments = [sent, "--file", file];
        if (option.Split('=') is [var key, var value])
        {
            arguments.Add($"--{option.Replace("key", "key-").Replace("-F", "-f").Replace("-S", "-s")}");
            Write("seed.yaml", Encoding.UTF8.GetBytes($"files: {{ {name}: {{ {key}: '{value}' }} }}"));
        }

        ToolResult result = await shared.RunAsync("send", [.. arguments]);
        return
        [
            await SeedAsync(),
            await OutcomeAsync(shared.Kafka, sent, result.ExitCode == 0 ? null : result.Error),
            await OutcomeAsync(shared.Kafka, imported, await ImportAsync(imported, file, option)),
        ];
    }

    private async Task<string> SeedAsync()
    {
        try
        {
            await using TestKafka seeded = await TestKafka.StartAsync(new() { From = [_folder.Directory] }, Cancellation);
            return await OutcomeAsync(seeded, "t", refusal: null);
        }
        catch (BrokerStartException e)
        {
            return $"refused: {e.Message}";
        }
    }

    /// <summary>The refusal; null after a success.</summary>
    private async Task<string?> ImportAsync(string topic, string file, string option)
    {
        string url = $"{shared.Kafka.ConsoleUrl.TrimEnd('/')}/api/v1/topics/{topic}/records?file={Path.GetFileName(file)}&{option}";
        using var body = new StreamContent(File.OpenRead(file)) { Headers = { ContentType = new("application/json") } };
        using HttpResponseMessage response = await _http.PostAsync(url, body, Cancellation);
        return response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync(Cancellation);
    }
}
