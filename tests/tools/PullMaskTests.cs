using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Compat.Testing;

namespace Compat.Tools.Tests;

public sealed class PullMaskTests(SharedKafka shared)
{
    [Fact]
    public async Task Keys_values_and_headers_are_masked_and_hashes_join_across_topics()
    {
        (string people, string orders) = (await shared.CreateTopicAsync(), await shared.CreateTopicAsync());
        await shared.Kafka.Topic(people).ProduceAsync("secret-ann", """{"cards":[{"pin":"secret"}],"total":12.50}""", [new("token", "secret"), new("trace", "1"), new("user", "Secret")]);
        await shared.Kafka.Topic(people).ProduceAsync(null, "secret text");
        await shared.Kafka.Topic(people).ProduceAsync("secret-ann", null);
        await shared.Kafka.Topic(orders).ProduceAsync(null, """{"buyer":"secret-ann"}""");
        string rules = $$"""
            - { type: HASH, topicKeysPattern: {{people}} }
            - { type: MASK, fieldsNamePattern: "p.n|user" }
            - { type: hash, fields: [buyer, seller], topicValuesPattern: ".*" }
            - { type: REMOVE, fields: [token], topicHeadersPattern: ".*" }
            - { type: REMOVE, fields: [emial] }
            - { type: REMOVE, topicValuesPattern: other }
            """;

        PulledFile file = await PulledFile.PullAsync(shared.Address, [people, orders], "\uFEFF" + rules.ReplaceLineEndings("\r\n"));

        Assert.DoesNotContain("secret", file.Text, StringComparison.OrdinalIgnoreCase);
        string hash = file.Records[0].Key!;
        Assert.Equal(
            [(hash, """{"cards":[{"pin":"xxxxxx"}],"total":12.50}""", "trace=1,user=Xxxxxx"), (null, "xxxxxx xxxx", ""), (hash, null, ""), (null, $$"""{"buyer":"{{hash}}"}""", "")],
            file.Records.Select(record => (record.Key, record.Value, record.Headers)));
        string[] summary =
        [
            "mask.yaml:3: the rule matched only in part: no record has seller",
            "mask.yaml:5: the rule matched nothing: no record has emial",
            "mask.yaml:6: the rule matched nothing: its patterns fit no pulled topic",
            "1 of them because their fields cannot be read",
        ];
        Assert.All(summary, line => Assert.Contains(line, file.Result.Out));
        Assert.Equal("", file.Result.Error);
    }

    [Fact]
    public async Task Unreadable_keys_and_headers_are_masked_and_the_summary_names_each_topic()
    {
        string people = await shared.CreateTopicAsync();
        string other = await shared.CreateTopicAsync();
        foreach (string text in (string[])["\0\0\0\0\u0001\u000Csecret", "Struct{email=secret}", "Struct{email=secres}"])
        {
            await shared.Kafka.Topic(people).ProduceAsync(text, """{"email":"a","Email":"secret"}""", [new("original", text)]);
        }

        PulledFile file = await PulledFile.PullAsync(shared.Address, [people, other], "- { type: MASK, fields: [email] }");
        PulledFile limited = await PulledFile.PullAsync(
            shared.Address, [people, other], $"- {{ type: MASK, topicValuesPattern: {people} }}");

        Assert.DoesNotContain("secre", file.Text, StringComparison.Ordinal);
        Assert.Equal(3, file.Records.DistinctBy(record => record.Key).Count());
        Assert.Contains($"{people}: 3 whole key(s), 3 of them because their fields cannot be read", file.Result.Out);
        Assert.Contains("; Email, email in 3 value(s); original in 2 header(s); 1 whole header(s)", file.Result.Out);
        Assert.Contains($"Not masked: {other}, because no record has a field", file.Result.Out);
        Assert.Contains($"Not masked: {other}, because no rule applies", limited.Result.Out);
    }

    [Theory]
    [InlineData("MASK", "k", "{}", "No user 'Ann@example.org'.", "header")]
    [InlineData("REMOVE", "k", """{"to":"ann\u0040example.org"}""", "", "value")]
    [InlineData("MASK", "k", """{"ann@example.org":1}""", "", "value")]
    [InlineData("HASH", "ann@example.org", "{}", "", "key")]
    [InlineData("MASK", "ann", """["joann@example.org","ann","example.org"]""", "", null)]
    public async Task A_masked_value_that_remains_elsewhere_fails(
        string type, string key, string more, string header, string? part)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(key, $$"""{"email":"ann@example.org","more":{{more}}}""", [new("cause", header)]);
        using var call = new ToolCall { Files = { ["mask.yaml"] = $"- {{ type: {type}, fields: [email], topicValuesPattern: '.*' }}" } };

        ToolResult result = await call.StartAsync("pull", topic, "-b", shared.Address, "--mask", "mask.yaml", "--to", "a.tar");

        Assert.Equal(part is null ? 0 : 1, result.ExitCode);
        Assert.Equal(part is null, File.Exists(Path.Combine(call.Directory, "a.tar")));
        Assert.Equal(part is not null, result.Error.Contains($"such as email, elsewhere in a {part}"));
        Assert.DoesNotContain("example.org", result.Error);
    }

    [Theory]
    [InlineData("", "mask.yaml has no rules")]
    [InlineData("- type: MASK\n  feilds: [a]", "mask.yaml:2: ")]
    [InlineData("masking:\n- type: BLUR", "mask.yaml:2: ")]
    [InlineData("- { type: MASK, topicKeysPattern: '(' }", "is not a regular expression")]
    [InlineData("- { type: MASK, maskingCharsReplacement: [a] }", "needs 4 texts")]
    [InlineData("kafka:\n  clusters:\n  - masking:\n    - { type: MASK, fields: [e_mail] }", "mask.yaml:4: the rule names e_mail, but records have email")]
    [InlineData("- { type: MASK, fields: [phone] }", "the mask hides nothing")]
    public async Task A_doubtful_mask_leaves_no_file(string rules, string message)
    {
        using var call = new ToolCall { Files = { ["mask.yaml"] = rules } };
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(null, """{"email":"ann@example.com"}""");

        ToolResult result = await call.StartAsync("pull", topic, "-b", shared.Address, "--mask", "mask.yaml", "--to", "a.tar");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(message, result.Error.TrimEnd().Split('\n')[^1]);
        Assert.Single(Directory.GetFileSystemEntries(call.Directory));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Schemas_keep_their_ids_and_references_and_their_records_are_masked(bool byUrl, bool idInHeader)
    {
        await using TestKafka source = await TestKafka.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(source.SchemaRegistryUrl) };
        await RegisterAsync("unused", new { schema = "\"int\"" });
        await RegisterAsync("customer", new { schema = """{"type":"record","name":"Customer","fields":[{"name":"email","type":"string"}]}""" });
        await RegisterAsync("orders-value", new
        {
            schema = """{"type":"record","name":"Order","fields":[{"name":"id","type":"int"},{"name":"customer","type":"Customer"}]}""",
            references = new[] { new { name = "Customer", subject = "customer", version = 1 } },
        });
        string[] header = idInHeader ? ["--command-property", "value.schema.id.serializer=io.confluent.kafka.serializers.schema.id.HeaderSchemaIdSerializer"] : [];
        string[] values = ["""{"id":1,"customer":{"email":"secret"}}""", """{"id":2,"customer":{"email":"secret"}}"""];
        (await ToolCall.RunAsync("send", ["orders", "-b", source.BootstrapServers, "--registry", source.SchemaRegistryUrl, .. header, .. values])).Succeeded();

        string[] schemas = byUrl ? ["--schemas", source.SchemaRegistryUrl] : ["--schemas", "--registry", source.SchemaRegistryUrl];
        PulledFile file = await PulledFile.PullAsync(source.BootstrapServers, ["orders", "--where", "id=2", .. schemas], "- { type: MASK, fields: [email] }");

        using var directory = new TemporaryDirectory();
        string path = Path.Combine(directory.Path, PulledFile.Name);
        await File.WriteAllBytesAsync(path, System.Text.Encoding.Latin1.GetBytes(file.Text));
        await using TestKafka target = await TestKafka.StartAsync(new TestKafkaOptions { From = [path] });
        ToolResult read = await ToolCall.RunAsync("read", "orders", "-b", target.BootstrapServers, "--registry", target.SchemaRegistryUrl, "--format", "%o %s");
        Assert.Equal("""1 {"id":2,"customer":{"email":"xxxxxx"}}""", read.Succeeded());
        Assert.Equal(3, (int)(await http.GetFromJsonAsync<JsonNode>($"{target.SchemaRegistryUrl}/subjects/orders-value/versions/1"))!["id"]!);
        Assert.Equal(!byUrl, file.Text.Contains("unused", StringComparison.Ordinal));

        async Task RegisterAsync(string subject, object schema) => (await http.PostAsJsonAsync($"/subjects/{subject}/versions", schema)).EnsureSuccessStatusCode();
    }
}
