using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>Dead letters in a team's own format. SOURCE stands for the name of the original topic.</summary>
public sealed class RedriveEnvelopeTests(SharedKafka shared) : IAsyncLifetime
{
    private string _source = "";
    private string _letters = "";

    public async ValueTask InitializeAsync()
    {
        _source = await shared.CreateTopicAsync();
        _letters = await shared.CreateTopicAsync();
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("""{"topic":"SOURCE","body":{ "p": 1.10, "c":"\u00fc" }}""", "--value-from body", """{ "p": 1.10, "c":"\u00fc" }""")]
    [InlineData("""{"topic":"SOURCE","body":"{\"p\":\"\u00fc\"}\r\n"}""", "--value-from body --value-as text", "{\"p\":\"ü\"}\r\n")]
    [InlineData("""{"topic":"SOURCE","body":"a"}""", "--value-from body --value-as json", "\"a\"")]
    [InlineData("""{"topic":"SOURCE","in":{"a.b":"w7wA"}}""", "--value-from in.a.b --value-as base64", "ü\0")]
    [InlineData("\uFEFF{\"topic\":\"SOURCE\",\"body\":null}", "--value-from body --value-as base64", null)]
    public async Task The_original_goes_back_once_with_its_exact_bytes(string letter, string options, string? expected)
    {
        await WriteAsync(letter);

        (await RedriveAsync($"--topic-from topic {options}")).Succeeded();
        ToolResult again = await RedriveAsync($"--to {_source}");

        Assert.StartsWith("sent back 0 ", again.Out);
        var record = Assert.Single(await shared.Kafka.Topic(_source).ReadAsync());
        Assert.Equal(("k", expected), (record.Key, record.Value));
    }

    [Theory]
    [InlineData("""{"topic":"SOURCE","body":"YQ=="}""", "--value-from body", "--value-as with json, text or base64")]
    [InlineData("""{"topic":"SOURCE","body":{}}""", "--value-from body --value-as text", "is no string")]
    [InlineData("""{"topic":"SOURCE","body":"a b?"}""", "--value-from body --value-as base64", "body is not base 64")]
    [InlineData("""{"topic":"SOURCE","body":"\ud800"}""", "--value-from body --value-as text", "not valid Unicode")]
    [InlineData("""{"topic":"SOURCE","Body":{}}""", "--value-from body", "has no field body")]
    [InlineData("""{"topic":"SOURCE"}""", "--value-from header.body", "has no header body")]
    [InlineData("""{"topic":"SOURCE","body":{"id":""", "--value-from body", "no topic's name in topic")]
    [InlineData("""{"topic":7,"body":{}}""", "--value-from body", "no topic's name in topic")]
    [InlineData("""{"topic":"__consumer_offsets","body":{}}""", "--value-from body", "counts as internal")]
    [InlineData("""{"topic":"LETTERS","body":{}}""", "--value-from body", "the dead-letter topic itself")]
    public async Task A_dead_letter_that_does_not_fit_stays(string letter, string options, string cause)
    {
        await WriteAsync(letter);

        ToolResult preview = await RedriveAsync($"--topic-from topic {options} --dry-run");
        ToolResult run = await RedriveAsync($"--topic-from topic {options}");

        Assert.All([preview, run], result => Assert.Contains(cause, result.Out));
        Assert.Equal((1, 1, 0L), (preview.ExitCode, run.ExitCode, shared.Kafka.EndOf(_source)));
    }

    [Theory]
    [InlineData("--value-from body", "add --topic-from or --to")]
    [InlineData("--to x --value-as text", "--value-as needs --value-from")]
    [InlineData("--to x --value-from body --value-as hex", "json, text or base64")]
    [InlineData("--headers spring --topic-from topic", "leave out --topic-from")]
    public async Task Options_that_do_not_fit_are_refused(string options, string advice)
    {
        ToolResult result = await RedriveAsync(options);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(advice, result.Error);
    }

    [Fact]
    public async Task The_console_sends_each_source_its_records_without_the_header_that_named_it()
    {
        string other = await shared.CreateTopicAsync();
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        await WriteAsync("""{"id":"a","body":1}""", new() { ["from"] = _source, ["trace"] = "t" });
        await WriteAsync("""{"id":"b","body":2}""", new() { ["from"] = other });
        var options = new { topicFrom = "header.from", keyFrom = "id", keyAs = "text", valueFrom = "body" };

        await http.JsonAsync("POST", $"dead-letters/{_letters}/redrive", options);

        await Eventually.True(async () => await ReadAsync(_source) == "a 1 trace=t" && await ReadAsync(other) == "b 2 ");

        async Task<string> ReadAsync(string topic) => (await shared.RunAsync("read", topic, "--format", "%k %s %h")).Out;
    }

    private async Task WriteAsync(string letter, Dictionary<string, string?>? headers = null) =>
        await shared.Kafka.Topic(_letters).ProduceAsync("k", letter.Replace("SOURCE", _source).Replace("LETTERS", _letters), headers);

    private Task<ToolResult> RedriveAsync(string options) => shared.RunAsync("redrive", [_letters, .. options.Split(' ')]);
}
