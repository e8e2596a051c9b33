using System.Text.Json;
using Compat.Client.Producing;
using Compat.Testing;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>What a redrive shows and sends. Of the source's three partitions, librdkafka chooses 0 for the key k0, and Java 2.</summary>
public sealed class RedriveContentTests(SharedKafka shared) : IAsyncLifetime
{
    private static readonly DateTimeOffset Written = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    private string _source = "";
    private string _letters = "";

    public async ValueTask InitializeAsync()
    {
        _source = await shared.CreateTopicAsync(partitions: 3);
        _letters = await shared.CreateTopicAsync();
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task The_preview_shows_keys_values_and_terms()
    {
        await WriteAsync("k0", $"a\n\tb{new string('€', 500)}", "trace=1");
        await shared.Kafka.Topic(_letters).ProduceBytesAsync([0, 0, 0, 42], null);

        ToolResult preview = await RedriveAsync($"--to {_source} --dry-run --where offset<5");

        Assert.Matches(@"key k0 \| value a\\n\\tb€{1,99}…\n.*key 0x0000002A \(42 as an integer\) \| value \(null\)\n", preview.Out);
        Assert.Contains("whose offset is less than 5.", preview.Error);
        (await RedriveAsync($"--to {_source} --partitioner murmur2_random")).Succeeded();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_value_without_a_schema_id_does_not_go_to_a_topic_with_a_schema(bool hasRecord)
    {
        using var scene = new WriteScene(shared, """{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""");
        string orders = hasRecord ? await scene.CreateTopicAsync(stored: "#0E") : await scene.CreateTopicAsync();
        long end = shared.Kafka.EndOf(orders);
        await WriteAsync(null, """{"id":7}""", "");

        ToolResult refused = await RedriveAsync($"--to {orders}");

        Assert.Equal((1, end), (refused.ExitCode, shared.Kafka.EndOf(orders)));
        Assert.Contains("--allow wrong-serializer", refused.Out + refused.Error);
        Assert.StartsWith("sent back 1 ", (await RedriveAsync($"--to {orders} --allow wrong-serializer")).Out);
    }

    [Fact]
    public async Task Tool_and_console_decode_the_preview_with_the_registry()
    {
        using var scene = new WriteScene(shared, """{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""");
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        _letters = await scene.CreateTopicAsync();
        await http.JsonAsync("POST", $"topics/{_letters}/records", new { value = new { id = 7 }, valueSubject = $"{_letters}-value" });

        ToolResult preview = await RedriveAsync($"--to {_source} --dry-run --registry={shared.Kafka.SchemaRegistryUrl}");
        JsonElement plan = await http.JsonAsync("POST", $"dead-letters/{_letters}/redrive?dryRun=true", new { to = _source });

        Assert.Contains("""value {"id":7}""", preview.Out);
        Assert.Equal("""{"id":7}""", plan.GetProperty("letters")[0].GetProperty("value").GetString());
    }

    [Fact]
    public async Task An_unknown_format_fails_no_preview_without_a_search()
    {
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        await WriteAsync(null, "order", "");

        JsonElement plan = await http.JsonAsync("POST", $"dead-letters/{_letters}/redrive?dryRun=true&valueFormat=avro", new { to = _source });

        Assert.Equal("order", plan.GetProperty("letters")[0].GetProperty("value").GetString());
        Assert.StartsWith("valueFormat must be", plan.GetProperty("warnings")[0].GetString());
    }

    [Theory]
    [InlineData("-id=7", "k", "\0\0\u0001\0\u0001\u000e", true)]
    [InlineData("-\"id\":7", "k", "\0\0\u0001\0\u0001\u000e", true)]
    [InlineData("-CANCELLED", "k", "\0\0\u0001\0\u0001\u000e", true)]
    [InlineData("key!=7", "\0\0\u0001\0\u0001\u000e", "v", true)]
    [InlineData("-id=7", "k", "\u0008\u0007", true)]
    [InlineData("-id=7", "k", "plain text", false)]
    [InlineData("timeout", "k", "\0\0\u0001\0\u0001\u000e", false)]
    [InlineData("-header.failed=other", "k", "\0\0\u0001\0\u0001\u000e", false)]
    [InlineData("-key=7", "k", "\0\0\u0001\0\u0001\u000e", false)]
    public async Task A_letter_stays_if_an_exclusion_cannot_decode_it(string filter, string key, string value, bool stays)
    {
        await WriteAsync(key, value, "failed=timeout");

        ToolResult result = await RedriveAsync($"--to {_source} --where={filter} --allow=partial");

        Assert.Equal(stays ? (1, "") : (0, "0"), (result.ExitCode, await ReadAsync("%o")));
    }

    [Theory]
    [InlineData("empty", "")]
    [InlineData("empty full", "")]
    [InlineData("full empty", "--limit 1")]
    public async Task An_empty_letter_sends_its_original_once(string letters, string options)
    {
        await shared.Kafka.Topic(_source).ProduceAsync("k0", "order", timestamp: Written, partition: 1);
        foreach (bool isFull in letters.Split(' ').Select(kind => kind == "full"))
        {
            await WriteAsync(isFull ? "k0" : null, isFull ? "order" : null, StreamsHeaders(offset: 0));
        }

        Assert.Contains("value order", (await RedriveAsync("--headers streams --dry-run")).Out);
        (await RedriveAsync($"--headers streams {options}")).Succeeded();
        await RedriveAsync("--headers streams");

        Assert.Equal("1 k0 order;1 k0 order;", await ReadAsync("%p %k %s;"));
    }

    [Theory]
    [InlineData(5, 0, "--headers streams", "no longer has the original")]
    [InlineData(0, 1, "--headers streams", "timestamp")]
    [InlineData(0, 0, "--headers streams --where=-key=k0", "no key or value for the filter")]
    [InlineData(0, 0, "--to SOURCE", "--headers streams")]
    public async Task An_empty_letter_stays_unless_its_original_is_certain(int offset, int hoursLater, string options, string cause)
    {
        await shared.Kafka.Topic(_source).ProduceAsync("k0", "order", timestamp: Written.AddHours(hoursLater), partition: 1);
        await WriteAsync(null, null, StreamsHeaders(offset));

        ToolResult result = await RedriveAsync(options.Replace("SOURCE", _source));

        Assert.Matches($"left 1: .*{cause}", result.Out);
        Assert.Equal((1, "order;"), (result.ExitCode, await ReadAsync("%s;")));
    }

    [Theory]
    [InlineData(false, "", "1 id=7,exception-policy=own")]
    [InlineData(true, "", "0 id=7,exception-policy=own")]
    [InlineData(true, "--partitioner murmur2_random --drop-header id", "2 exception-policy=own")]
    public async Task A_letter_of_Wolverine_returns_to_its_first_topic_without_its_attempts(bool wasRetried, string options, string sent)
    {
        string origin = wasRetried ? $"{_source}.retry.2s wolverine-kafka-retry-source={_source} wolverine-kafka-retry-tier=1" : _source;
        await WriteAsync("k0", "order", "exception-type=T exception-message=timeout exception-stack=S failed-at=1 failure-group=G "
            + $"failure-title=T original-destination=kafka://topic/{origin} original-partition=1 original-offset=0 "
            + "id=7 attempts=3 exception-policy=own");

        ToolResult result = await RedriveAsync($"--headers wolverine --source {_source} --reason timeout {options}");

        Assert.Equal((0, sent), (result.ExitCode, await ReadAsync("%p %h")));
        Assert.Equal(sent.Contains("id=7"), result.Error.Contains("durable inbox"));
    }

    [Fact]
    public async Task Again_repeats_only_the_selected_letters_and_keeps_them_marked()
    {
        await WriteAsync("k0", "order", "type=order");
        await WriteAsync("k0", "payment", "type=payment");
        await RedriveAsync($"--to {await shared.CreateTopicAsync()}");

        ToolResult repeated = await RedriveAsync($"--to {_source} --header type=payment --again");
        await RedriveAsync($"--to {_source}");

        Assert.Contains("This repeats 1 dead letter", repeated.Error);
        Assert.Equal("payment", await ReadAsync("%s"));
    }

    [Fact]
    public async Task Only_a_record_that_is_too_old_for_its_destination_gets_the_current_time()
    {
        _source = Names.Unique("recent");
        await shared.Kafka.CreateTopicAsync(_source, settings: new Dictionary<string, string> { ["message.timestamp.before.max.ms"] = "86400000" });
        DateTimeOffset recent = DateTimeOffset.UtcNow.AddHours(-20);
        await WriteAsync("k0", "old", "");
        await shared.Kafka.Topic(_letters).ProduceAsync("k0", "recent", timestamp: recent);

        Assert.Contains("the timestamp of 1 becomes", (await RedriveAsync($"--to {_source} --dry-run")).Out);
        Assert.Contains("the timestamp of 1 becomes", (await RedriveAsync($"--to {_source}")).Succeeded());

        Assert.Matches($@"^0 old \d+;1 recent {recent.ToUnixTimeMilliseconds()};$", await ReadAsync("%o %s %T;"));
    }

    [Theory]
    [InlineData("Attempts", "spelling and case")]
    [InlineData("attempts,trace", "Repeat --drop-header")]
    public async Task A_header_to_drop_that_no_record_had_is_named(string name, string advice)
    {
        await WriteAsync(null, "order", "attempts=3 trace=1");

        Assert.Matches($"\"{name}\" to drop.*{advice}", (await RedriveAsync($"--to {_source} --drop-header {name} --dry-run")).Error);
    }

    [Fact]
    public async Task Whatever_stops_at_an_open_transaction_says_so()
    {
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        await using var setup = new GroupSetup(shared.Kafka);
        await using var producer = new Producer(setup.Client, new ProducerOptions { TransactionalId = _letters });
        await WriteAsync(null, "early", "");
        await producer.ProduceAsync(new ProducerRecord(_letters, null, "open"u8.ToArray()));
        await WriteAsync(null, "late", "");

        ToolResult[] results = [await RedriveAsync($"--to {_source}"), await shared.RunAsync("read", _letters, "--isolation-level=read_committed")];

        Assert.Equal([3, 0], results.Select(result => result.ExitCode));
        Assert.All(results, result => Assert.Matches($"offsets 1-2 of {_letters}-0 .*open transaction", result.Error));
        Assert.Contains("An open transaction hides", (await http.JsonAsync($"dead-letters/{_letters}")).ToString());
        await producer.AbortAsync();
    }

    [Fact]
    public async Task An_interrupted_run_counts_what_it_has_sent_and_the_next_sends_the_rest()
    {
        // Without keys, these go to two partitions, and so take two transactions.
        await WriteAsync(null, "a", "");
        await WriteAsync(null, "b", "");
        using var call = new ToolCall();
        using KafkaFault held = shared.Kafka.Faults.OnProduce(_source).Hold();
        Task<ToolResult> running = call.StartAsync("redrive", _letters, "--to", _source, "-b", shared.Address);
        await held.HitAsync();

        call.Interrupt();
        held.Dispose();

        Assert.Equal(130, (await running).ExitCode);
        await Eventually.True(() => call.Error.Contains($"sent back 1 dead letter of {_letters} before the run stopped"));
        Assert.StartsWith("sent back 1 ", (await RedriveAsync($"--to {_source}")).Out);
    }

    [Fact]
    public async Task An_interrupted_search_says_that_it_is_incomplete()
    {
        await WriteAsync(null, "a", "");
        using var call = new ToolCall();
        using KafkaFault held = shared.Kafka.Faults.OnFetch(_letters).Hold();
        Task<ToolResult> running = call.StartAsync("read", _letters, "--where", "a", "-b", shared.Address);
        await held.HitAsync();

        call.Interrupt();

        Assert.Contains("the result is incomplete", (await running).Error);
    }

    private string StreamsHeaders(int offset) => $"__streams.errors.topic={_source} __streams.errors.partition=1 __streams.errors.offset={offset}";

    private static string[] WordsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private async Task WriteAsync(string? key, string? value, string headers) => await shared.Kafka.Topic(_letters).ProduceAsync(
        key, value, WordsOf(headers).Select(header => header.Split('=')).ToDictionary(pair => pair[0], string? (pair) => pair[1]), Written);

    private Task<ToolResult> RedriveAsync(string options) => shared.RunAsync("redrive", [_letters, .. WordsOf(options)]);

    private async Task<string> ReadAsync(string format) => (await shared.RunAsync("read", _source, "--format", format)).Out;
}
