using System.Text.Json;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

public class SearchTests(SharedKafka shared)
{
    private const string Avro = """
        {"type":"record","name":"Order","fields":[{"name":"total","type":"int"},
          {"name":"customer","type":{"type":"record","name":"Customer","fields":[{"name":"country","type":["null","string"]}]}}]}
        """;

    private const string Protobuf = """
        syntax = "proto3"; message Order { int32 total = 1; Customer customer = 2; message Customer { string country = 1; } }
        """;

    private static readonly string[] Countries = ["DE", "FR", "DE"];

    private static readonly (string Filter, string Offsets)[] Table =
    [
        ("customer.country=DE", "02"),
        ("total>10 -key=k2", "1"),
        ("header.trace=t2", "2"),
        ("\"country\":\"DE\"", "02"),
        ("\"country\": \"FR\"", "1"),
        ("partition:0 offset<2", "01"),
        ("country=DE", ""),
    ];

    private string Registry => $"--registry={shared.Kafka.SchemaRegistryUrl}";

    [Theory]
    [InlineData(null)]
    [InlineData(Avro)]
    [InlineData(Protobuf)]
    public async Task A_filter_selects_the_same_offsets_everywhere(string? schema)
    {
        string topic = await CreateOrdersAsync(schema);
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        foreach ((string filter, string offsets) in Table)
        {
            string[] search = [topic, "--where", filter, Registry];
            ToolResult read = await shared.RunAsync("read", [.. search, "--format", "%o"]);
            PulledFile pulled = await PulledFile.PullAsync(shared.Address, search);
            JsonElement page = await http.JsonAsync($"topics/{topic}/records?from=oldest&q={Uri.EscapeDataString(filter)}");
            string target = await shared.CreateTopicAsync();
            await shared.RunAsync("redrive", await CreateOrdersAsync(schema), "--to", target, "--where", filter, Registry);
            ToolResult sent = await shared.RunAsync("read", target, "--format", "%k");
            string[] found =
            [
                read.Out,
                sent.Out.Replace("k", "", StringComparison.Ordinal),
                string.Concat(pulled.Records.Select(record => record.Offset)),
                string.Concat(page.GetProperty("records").EnumerateArray().Select(row => row.GetProperty("offset"))),
            ];

            Assert.All(found, each => Assert.Equal((filter, offsets), (filter, each)));
        }
    }

    [Theory]
    [InlineData("total > 504", "'>' is a word", false)]
    [InlineData("country=DE", "No record had the field country.", true)]
    [InlineData("total>10 country=DE", "No record that fits the other conditions had the field country.", true)]
    [InlineData("total>99 customer.country=DE", "whose field total is greater than 99.", false)]
    public async Task An_empty_result_explains_its_terms(string filter, string sentence, bool lacksField)
    {
        string topic = await CreateOrdersAsync(schema: null);

        ToolResult read = await shared.RunAsync("read", topic, "--where", filter);

        Assert.Equal((0, ""), (read.ExitCode, read.Out));
        Assert.Contains(sentence, read.Error);
        Assert.Equal(lacksField, read.Error.Contains("had the field", StringComparison.Ordinal));
        Assert.Contains(sentence, (await PulledFile.PullAsync(shared.Address, [topic, "--where", filter])).Result.Out);
    }

    [Theory]
    [InlineData("--header=Trace=t1", "had the header \"Trace\"", null)]
    [InlineData("--where= ", "A filter is empty", null)]
    public async Task Every_command_names_a_search_that_may_not_select_what_was_meant(string search, string warning, string? schema)
    {
        string topic = await CreateOrdersAsync(schema);

        ToolResult[] results =
        [
            await shared.RunAsync("read", topic, search, "--allow=unknown-name"),
            await shared.RunAsync("redrive", topic, "--to", await shared.CreateTopicAsync(), "--dry-run", search, "--allow=unknown-name"),
            (await PulledFile.PullAsync(shared.Address, [topic, search, "--allow=unknown-name"])).Result,
        ];

        Assert.All(results, result => Assert.Contains(warning, result.Out + result.Error));
    }

    [Theory]
    [InlineData("--where=-Customer.Country=DE", 1)]
    [InlineData("--where=-header.Trace=t1", 1)]
    [InlineData("--where=-cancelledAt:*", 0)]
    public async Task A_field_fails_every_command_only_beside_a_near_miss(string search, int exitCode)
    {
        string topic = await CreateOrdersAsync(schema: null);
        string target = await shared.CreateTopicAsync();
        using var pull = new ToolCall();

        ToolResult[] results =
        [
            await shared.RunAsync("read", topic, search),
            await shared.RunAsync("redrive", topic, "--to", target, search),
            await pull.StartAsync("pull", "-b", shared.Address, topic, search, "--to", "a.tar"),
        ];

        Assert.All(results, result => Assert.Equal((exitCode, exitCode == 1), (result.ExitCode, result.Error.Contains("--allow unknown-name", StringComparison.Ordinal))));
        Assert.Equal(exitCode == 0, shared.Kafka.EndOf(target) > 0);
        Assert.Equal(exitCode == 0, File.Exists(Path.Combine(pull.Directory, "a.tar")));
    }

    [Fact]
    public async Task A_numeric_key_finds_its_int_and_its_long()
    {
        string topic = await shared.CreateTopicAsync();
        byte[][] keys = [[0, 0, 0, 42], [0, 0, 0, 43], [0, 0, 0, 0, 0, 0, 0, 42], "42"u8.ToArray()];
        foreach (byte[] key in keys)
        {
            await shared.Kafka.Topic(topic).ProduceBytesAsync(key, null);
        }

        Assert.Equal("023", (await shared.RunAsync("read", topic, "--key", "42", "--format", "%o")).Out);
    }

    [Fact]
    public async Task An_exported_field_is_guarded_unless_it_is_a_number()
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(null, """{"a":-25,"b":-1.5e-3,"c":"-2+3","d":"-1+E1","e":"=1"}""");
        using var http = new HttpClient();

        string csv = await http.GetStringAsync(
            new Uri(new Uri($"{shared.Kafka.ConsoleUrl}"), $"api/v1/topics/{topic}/records?format=csv&fields=a,b,c,d,e&fieldColumns=true"));

        Assert.EndsWith(",-25,-1.5e-3,'-2+3,'-1+E1,'=1\r\n", csv.Replace("\"", ""));
    }

    [Fact]
    public async Task A_pull_warns_that_it_leaves_out_the_progress_of_any_redriven_topic()
    {
        string topic = await CreateOrdersAsync(schema: null);
        string target = await shared.CreateTopicAsync();
        await shared.RunAsync("redrive", topic, "--to", target);

        PulledFile pulled = await PulledFile.PullAsync(shared.Address, [topic, target]);

        Assert.Contains($"the redrive progress of {topic} is left out", pulled.Result.Error);
    }

    [Fact]
    public async Task A_search_reports_records_that_it_cannot_decode()
    {
        string topic = await CreateOrdersAsync(Avro);
        await shared.Kafka.Topic(topic).ProduceBytesAsync(null, [0, 0, 1, 2, 3, 4]);

        ToolResult strict = await shared.RunAsync("read", topic, "--where", "total=10", Registry, "--strict", "--format", "%o");

        Assert.Equal((1, "0"), (strict.ExitCode, strict.Out));
        Assert.Contains("cannot be decoded, such as 0@3", strict.Error);
    }

    private async Task<string> CreateOrdersAsync(string? schema)
    {
        using var scene = new WriteScene(shared, schema);
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        string topic = await scene.CreateTopicAsync();
        var orders = Countries.Select((country, index) => new
        {
            key = $"k{index}",
            value = new { total = 10 * (index + 1), customer = new { country } },
            valueSubject = schema is null ? null : $"{topic}-value",
            headers = new { trace = $"t{index}" },
        });
        await http.JsonAsync("POST", $"topics/{topic}/records", orders.ToArray());
        return topic;
    }
}
