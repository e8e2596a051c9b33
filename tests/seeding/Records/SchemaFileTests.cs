using System.Collections.Concurrent;
using Compat.Server.Hosting;
using Compat.Testing;

namespace Compat.Seeding.Tests.Records;

public sealed class SchemaFileTests : IDisposable
{
    private const string Order = """{"type":"record","name":"shop.Order","fields":[{"name":"item","type":"Item"}]}""";
    private const string Item = """{"type":"record","name":"Item","namespace":"shop","fields":[{"name":"n","type":"int"}]}""";
    private const string Event = """{"item":{"n":7}}""";

    private readonly TemporaryDirectory _folder = new();
    private readonly TemporaryDirectory _data = new();
    private readonly ConcurrentQueue<string> _log = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _folder.Dispose();
        _data.Dispose();
    }

    [Theory]
    [InlineData("orders.avsc", Order, "z.avsc", Item, "shop.Item", "0E")]
    [InlineData(
        "orders.proto", """syntax = "proto3"; import "shop/item.proto"; message Order { Item item = 1; }""",
        "shop/item.proto", """syntax = "proto3"; message Item { int32 n = 1; }""",
        "shop/item.proto", "000A020807")]
    [InlineData(
        "orders.schema.json", """{"properties":{"item":{"$ref":"part.json"}}}""",
        "part.json", """{"type":"object","properties":{"n":{"type":"integer"}}}""",
        "part.json", "7B226974656D223A7B226E223A377D7D")]
    public async Task Events_are_encoded_with_a_schema_and_its_import(
        string name, string schema, string importName, string import, string subject, string payload)
    {
        Write(name, schema);
        Write(importName, import);
        Write("orders.json", Event);
        await using TestKafka kafka = await StartAsync();

        Assert.Equal($"0000000002{payload}", await ValueAsync(kafka, "orders"));
        Assert.Equal($"""["orders-value","{subject}"]""", await GetAsync(kafka, "subjects"));
    }

    [Fact]
    public async Task A_declaration_names_the_topic_key_and_schemas_of_a_file_in_a_subfolder()
    {
        Write("avro/Order.avsc", Order);
        Write("avro/Item.avsc", Item);
        Write("orders-key.avsc", "\"string\"");
        Write("data/sample.json", Event);
        Write("broken.jsonl", "{");
        Write("seed.yaml", """
            files:
              data/sample.json: { topic: orders, keyField: item.n, schema: avro/Order.avsc }
              broken.jsonl: { skip: true }
            """);
        await using TestKafka kafka = await StartAsync();

        Assert.Equal("00000000030E", await ValueAsync(kafka, "orders"));
        Assert.Equal("\0\0\0\0\u0001\u00027", Assert.Single(await kafka.Topic("orders").ReadAsync()).Key);
        Assert.DoesNotContain(_log, line => line.Contains("Not loaded", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_schema_file_gets_an_id_after_those_of_the_broker_or_a_state(bool isState)
    {
        Write("names.avsc", "\"string\"");
        await using (TestKafka first = await StartAsync(_data.Path))
        {
            if (isState)
            {
                await first.SaveAsync(Path.Combine(_folder.Path, "state.tar"), cancellationToken: Token);
            }
        }

        Write("items.avsc", Item);
        Write("items.csv", "n\n7");
        await using TestKafka kafka = await StartAsync(isState ? null : _data.Path);

        Assert.Equal("00000000020E", await ValueAsync(kafka, "items"));
        Assert.Equal("[1]", await GetAsync(kafka, "subjects/names-value/versions"));
        Assert.Contains("Item", await GetAsync(kafka, "schemas/ids/2"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("orders.json", """{"item":{"n":"x"}}""", "orders.json:1: ")]
    [InlineData("item.avsc", "{", "orders.avsc: .*Item")]
    [InlineData("item.avsc", """{"type":"record","name":"shop.Item","fields":[{"name":"o","type":"Order"}]}""", "cycle")]
    [InlineData("orders-value.avsc", "\"int\"", "also the schema of orders-value")]
    [InlineData("users.schema.json", """{"title":"User",}""", "users.schema.json: .*line 1, column 17.*comma")]
    [InlineData("users.schema.json", "// See: {\"a\":1}\n{\"type\":\"object\"}", "users.schema.json: .*not valid JSON at line 1")]
    [InlineData("users.json", """{"$schema":"http://json-schema.org/schema#" "title":"User"}""", "users.json: .*not valid JSON")]
    [InlineData("users.json", """{"type":"record","name":"User","fields":[],}""", "users.json: .*not valid JSON.*comma")]
    [InlineData("seed.yaml", "files: { none.csv: }", "seed.yaml:1: there is no file")]
    [InlineData("topics.json", """{"topcs":{"a":{}}}""", "did you mean topics")]
    [InlineData("topics.json", """[{"name":"a","partitions":3}]""", "topics.json:1: unknown .*name")]
    public async Task A_wrong_file_stops_the_start(string name, string text, string pattern)
    {
        Write("orders.avsc", Order);
        Write("item.avsc", Item);
        Write("orders.json", Event);
        Write(name, text);

        Assert.Matches(pattern, (await Assert.ThrowsAsync<BrokerStartException>(() => StartAsync())).Message);
    }

    [Fact]
    public async Task JSON_for_a_topic_whose_schema_only_the_broker_has_needs_a_format()
    {
        Write("items.avsc", Item);
        await (await StartAsync(_data.Path)).DisposeAsync();
        File.Delete(Path.Combine(_folder.Path, "items.avsc"));
        Write("items.csv", "7,8");
        Write("seed.yaml", "files: { items.csv: { columns: [a, b], rename: { a: n, b: null } } }");
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(_data.Path));
        Write("seed.yaml", "files: { items.csv: { columns: [a, b], rename: { a: n, b: null }, valueFormat: text } }");
        await using TestKafka kafka = await StartAsync(_data.Path);

        Assert.Equal("""{"n":"7"}""", Assert.Single(await kafka.Topic("items").ReadAsync()).Value);
        Assert.Contains("The registry has items-value", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unrelated_files_do_not_change_the_records_of_a_released_folder()
    {
        Write("topics.json", """{"topics":{"items":{"partitions":2}}}""");
        Write("items.jsonl", """{"key":"a","value":"{\"n\":7}"}""");
        Write("items.csv", "n\n7");
        Write("report.csv", "a,b\n1,2\n3");
        Write("draft.proto", "message {");
        Write("README.txt", "Start: compat --from .");
        await using TestKafka kafka = await StartAsync();

        Assert.Equal("""{"n":7}""", Assert.Single(await kafka.Topic("items").ReadAsync()).Value);
        Assert.Equal(2, kafka.PartitionsOf("items"));
        foreach (string name in (string[])["items.csv", "report.csv:3", "draft.proto", "README.txt"])
        {
            Assert.Matches($"Not loaded: .*{name}", string.Join('\n', _log));
        }
    }

    private static async Task<string> ValueAsync(TestKafka kafka, string topic) =>
        Convert.ToHexString(Assert.Single(await kafka.Topic(topic).ReadAsync()).ValueBytes!.Value.Span);

    private static async Task<string> GetAsync(TestKafka kafka, string path)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await http.GetStringAsync($"{kafka.SchemaRegistryUrl}/{path}", Token);
    }

    private void Write(string name, string text)
    {
        string path = Path.Combine(_folder.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private Task<TestKafka> StartAsync(string? data = null) =>
        TestKafka.StartAsync(new() { From = [_folder.Path], DataDirectory = data, Log = _log.Enqueue }, Token);
}
