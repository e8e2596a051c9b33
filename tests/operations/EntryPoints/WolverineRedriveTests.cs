using System.Globalization;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>The modes of WolverineFx.Kafka 6.64. Of three partitions, its partitioner chooses 0 for the key k0.</summary>
public sealed class WolverineRedriveTests(SharedKafka shared) : IAsyncLifetime
{
    private string _orders = "";
    private string _payments = "";
    private string _letters = "";

    public async ValueTask InitializeAsync()
    {
        _orders = await shared.CreateTopicAsync(partitions: 3);
        _payments = await shared.CreateTopicAsync(partitions: 3);
        _letters = await shared.CreateTopicAsync();
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_scheduled_retry_returns_to_its_topic_without_a_place()
    {
        await WriteAsync(_orders, "k0", "order");
        await WriteAsync(_payments, null, "first");
        await WriteAsync(_payments, null, "second");

        Assert.Contains("Skipped 3 dead letters from retry topics or scheduled", (await RedriveAsync("--headers wolverine --partition 0")).Error);
        Assert.StartsWith("sent back 1 ", (await RedriveAsync($"--headers wolverine --source {_orders}")).Out);
        Assert.StartsWith("sent back 2 ", (await RedriveAsync("--headers wolverine")).Out);

        Assert.Equal(("0 order", "1 first;2 second"), (await ReadAsync(_orders), await ReadAsync(_payments)));
    }

    [Fact]
    public async Task Letters_without_a_place_are_one_record_only_if_they_have_one_id()
    {
        foreach (string id in new[] { "7", "7", "8", "", "" })
        {
            await WriteAsync(_orders, "k0", "order", $"id={id}");
        }

        Assert.StartsWith("sent back 4 ", (await RedriveAsync("--headers wolverine")).Out);
        Assert.StartsWith("sent back 0 ", (await RedriveAsync("--headers wolverine")).Out);
    }

    [Fact]
    public async Task A_refused_letter_without_a_place_holds_back_no_other_record()
    {
        _orders = Names.Unique("small");
        await shared.Kafka.CreateTopicAsync(_orders, settings: new Dictionary<string, string> { ["max.message.bytes"] = "500" });
        await WriteAsync(_orders, "k0", new string('x', 1000), "id=7");
        await WriteAsync(_orders, "k0", "order", "id=8");
        await WriteAsync(_orders, "k0", "order", "id=8");

        await RedriveAsync("--headers wolverine");
        await RedriveAsync("--headers wolverine");

        Assert.Equal("0 order", await ReadAsync(_orders));
    }

    [Theory]
    [InlineData("europe://topic/", "2 order")]
    [InlineData("rabbitmq://queue/", "")]
    [InlineData("https://host/?to=kafka://topic/", "")]
    public async Task The_address_of_a_topic_may_have_any_scheme(string prefix, string sent)
    {
        await WriteAsync(_orders, "k0", "order", $"original-destination={prefix}{_orders}", "original-partition=2", "original-offset=0");

        await RedriveAsync("--headers wolverine");

        Assert.Equal(sent, await ReadAsync(_orders));
    }

    [Fact]
    public async Task A_run_continues_after_one_that_did_not_read_the_topics()
    {
        await WriteAsync(_orders, "k0", "first");
        await WriteAsync(_orders, "k0", "second");
        await RedriveAsync($"--to {_orders} --partitioner consistent_random --limit 1");

        await RedriveAsync("--headers wolverine");

        Assert.Equal("0 first;0 second", await ReadAsync(_orders));
    }

    [Theory]
    [InlineData("yyyy-MM-dd HH:mm:ss:ffffff Z")]
    [InlineData("o")]
    public async Task Expired_letters_are_counted_and_still_sent(string format)
    {
        foreach (int minutes in new[] { -20, 20 })
        {
            string deadline = DateTimeOffset.UtcNow.AddMinutes(minutes).ToString(format, CultureInfo.InvariantCulture);
            await WriteAsync(_orders, "k0", "order", $"deliver-by={deadline}");
        }

        ToolResult dropping = await RedriveAsync("--headers wolverine --dry-run --drop-header deliver-by");
        ToolResult preview = await RedriveAsync($"--to {_orders} --dry-run");
        ToolResult run = await RedriveAsync("--headers wolverine");

        Assert.DoesNotContain("deadline", dropping.Error);
        Assert.Matches("1 record whose deadline.* use --drop-header deliver-by", preview.Error);
        Assert.Matches("^0 sent back 2 .*\n.*1 record whose deadline.* --again --drop-header deliver-by", $"{run.ExitCode} {run.Out}{run.Error}");
    }

    [Fact]
    public async Task Every_advice_and_use_of_to_says_that_it_mixes_topics()
    {
        await WriteAsync(_orders, "k0", "order");
        await WriteAsync(_payments, "k0", "payment");
        await shared.Kafka.Topic(_letters).ProduceAsync("k0", "raw JSON has no headers");

        Assert.Matches("--to TOPIC.*mixes", (await RedriveAsync("--dry-run")).Error);
        Assert.Matches("left 1: .*--to TOPIC.*mixes", (await RedriveAsync("--dry-run --headers wolverine")).Out);
        Assert.Contains("--to mixes", (await RedriveAsync($"--dry-run --to {_orders}")).Error);
        Assert.Contains("--to mixes", (await RedriveAsync($"--dry-run --to {_orders} --headers wolverine")).Error);
        Assert.DoesNotContain("mixes", (await RedriveAsync($"--dry-run --to {_orders} --headers wolverine --source {_payments}")).Error);
    }

    private async Task WriteAsync(string topic, string? key, string value, params string[] more)
    {
        Dictionary<string, string?> headers = new() { ["original-destination"] = $"kafka://topic/{topic}", ["exception-message"] = "timeout" };
        foreach (string[] pair in more.Select(header => header.Split('=', 2)))
        {
            headers[pair[0]] = pair[1];
        }

        await shared.Kafka.Topic(_letters).ProduceAsync(key, value, headers);
    }

    private Task<ToolResult> RedriveAsync(string options) => shared.RunAsync("redrive", [_letters, .. options.Split(' ')]);

    private async Task<string> ReadAsync(string topic) =>
        string.Join(';', (await shared.Kafka.Topic(topic).ReadAsync()).Select(record => $"{record.Partition} {record.Value}").Order());
}
