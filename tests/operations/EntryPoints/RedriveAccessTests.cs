using System.Buffers.Binary;
using System.Text.Json;
using Compat.Operations.Redrive;
using Compat.Testing;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;
using Microsoft.Extensions.Logging;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>The topic <c>dlt</c> has a dead letter of Spring for each record of <c>source</c>.</summary>
public sealed class RedriveAccessTests : IAsyncLifetime
{
    private const string Values = "abcdefgh";
    private const long Written = 1_700_000_000_000;
    private const string Redrive = "redrive dlt --headers spring --to target";

    private TestKafka _kafka = null!;

    public async ValueTask InitializeAsync()
    {
        var settings = new Dictionary<string, string>
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
            ["log.retention.ms"] = "-1",
        };
        _kafka = await TestKafka.StartAsync(new() { Settings = settings }, TestContext.Current.CancellationToken);
        await _kafka.CreateTopicAsync("target");
        await CreateAsync("source", Values.Select(value => new { key = "k", value, timestamp = Written }));
        await CreateAsync("dlt", Values.Select((_, offset) => new { key = "k", value = "copy", headers = HeadersOf(offset) }));
    }

    public ValueTask DisposeAsync() => _kafka.DisposeAsync();

    [Theory]
    [InlineData("Read --topic dlt", "dlt-0: .* denied")]
    [InlineData("Read --topic source", "left 8: the original cannot be read.*--copies")]
    [InlineData("All --topic target", "left 8: you are not authorized to access topic target")]
    [InlineData("DescribeConfigs --topic target", "left 8: topic target may be compacted")]
    [InlineData("Write --topic target", "left 8: target-0: .* denied")]
    [InlineData("Write --transactional-id compat-redrive-dlt", "compat-redrive-dlt: .* denied")]
    [InlineData($"All --topic {RedriveProgress.TopicName}", $"{RedriveProgress.TopicName}: .* denied")]
    [InlineData($"Write --topic {RedriveProgress.TopicName}", "the progress cannot be written.* denied")]
    public async Task A_denied_run_names_the_resource_and_leaves_every_letter(string right, string message)
    {
        await DenyAsync(right);

        ToolResult denied = await RunAsync(Redrive);

        Assert.Equal(1, denied.ExitCode);
        Assert.Matches(message, denied.Out + denied.Error);
        Assert.Equal(0, _kafka.EndOf("target"));
        (await RunAsync($"acls --remove --force --deny-principal User:* --operation {right}")).Succeeded();
        (await RunAsync(Redrive)).Succeeded();
        Assert.Equal(Values, (await RunAsync("read target --format %s")).Out);
    }

    [Fact]
    public async Task A_denied_destination_does_not_cost_a_transaction_for_each_letter()
    {
        await DenyAsync("Write --topic target");

        await RunAsync(Redrive);

        Assert.InRange(_kafka.EndOf(RedriveProgress.TopicName), 1, Values.Length - 1);
    }

    [Fact]
    public async Task An_old_record_gets_the_current_time_also_if_the_limit_cannot_be_read()
    {
        await _kafka.CreateTopicAsync("recent", settings: new Dictionary<string, string> { ["message.timestamp.before.max.ms"] = "3600000" });
        await _kafka.Topic("target").ProduceAsync("k", "old", timestamp: DateTimeOffset.UtcNow.AddHours(-2));
        await DenyAsync("DescribeConfigs --topic recent");

        Assert.Matches("^sent back 1 .*timestamp of 1", (await RunAsync("redrive target --to recent --allow-compacted")).Succeeded());
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("compact,delete")]
    public async Task A_progress_topic_that_can_expire_is_refused(string policy)
    {
        await _kafka.CreateTopicAsync(RedriveProgress.TopicName, settings: new Dictionary<string, string> { ["cleanup.policy"] = policy });

        ToolResult refused = await RunAsync(Redrive);
        ToolResult result = await RunAsync($"{Redrive} --allow expiring-progress");

        Assert.Equal((1, 0), (refused.ExitCode, result.ExitCode));
        Assert.Contains($"has cleanup.policy={policy}, so retention", result.Error);
    }

    [Fact]
    public async Task Missing_optional_topics_fail_no_command_and_leave_no_problem()
    {
        using var http = new ConsoleHttp(_kafka.ConsoleUrl);
        string[] commands =
        [
            "redrive target --to source", $"pull target {RedriveProgress.TopicName} --to a.tar.zst",
            $"pull {RedriveProgress.TopicName} --to a.tar.zst", "pull source --to a.tar.zst", "send planned a --dry-run",
        ];
        foreach (string command in commands)
        {
            Assert.Equal((command, 0), (command, (await RunAsync(command)).ExitCode));
        }

        await RunAsync("read misspelled");

        string problems = (await http.JsonAsync("overview")).GetProperty("problems").ToString();
        Assert.Contains("misspelled", problems);
        Assert.DoesNotMatch($"{RedriveProgress.TopicName}|planned|_schemas", problems);
    }

    [Fact]
    public async Task A_load_beside_other_progress_names_the_letters_that_would_be_repeated()
    {
        using var folder = new TemporaryDirectory();
        string file = Path.Combine(folder.Path, "state.tar.zst");
        string data = Path.Combine(folder.Path, "data");
        using var log = new ListLogger(LogLevel.Warning);
        await RunAsync(Redrive);
        await _kafka.SaveAsync(file);
        await using (TestKafka other = await TestKafka.StartAsync(new() { DataDirectory = data }))
        {
            await other.CreateTopicAsync(RedriveProgress.TopicName);
        }

        await using TestKafka loaded = await TestKafka.StartAsync(new() { DataDirectory = data, From = [file], Loggers = log });

        Assert.Contains("redrive progress are left out (dlt)", string.Join(' ', log.Lines));
    }

    private static object[][] HeadersOf(long offset) =>
    [
        ["kafka_original-topic", "source"],
        ["kafka_original-partition", new { base64 = new byte[sizeof(int)] }],
        ["kafka_original-offset", new { base64 = BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(offset)) }],
        ["kafka_original-timestamp", new { base64 = BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(Written)) }],
    ];

    private async Task CreateAsync(string topic, IEnumerable<object> records)
    {
        await _kafka.CreateTopicAsync(topic);
        using var call = new ToolCall { Files = { ["records.json"] = JsonSerializer.Serialize(records) } };
        (await call.StartAsync("send", topic, "-b", _kafka.BootstrapServers, "--file", "records.json")).Succeeded();
    }

    private async Task DenyAsync(string right)
    {
        (await RunAsync("acls --add --allow-principal User:* --operation All --topic * --transactional-id *")).Succeeded();
        (await RunAsync($"acls --add --deny-principal User:* --operation {right}")).Succeeded();
    }

    private Task<ToolResult> RunAsync(string command)
    {
        string[] words = command.Split(' ');
        return ToolCall.RunAsync(words[0], [.. words[1..], "--bootstrap-server", _kafka.BootstrapServers]);
    }
}
