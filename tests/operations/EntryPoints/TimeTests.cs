using System.Net;
using System.Text.Json;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

public class TimeTests(SharedKafka shared)
{
    [Theory]
    [InlineData("2020-01-01", 3)]
    [InlineData("2020-01-01T00:00:00.000999Z", 3)]
    [InlineData("2020-01-01T00:00:00.001", 2)]
    [InlineData("2020-01-01 05:30+05:30", 3)]
    [InlineData("Wed, 01 Jan 2020 00:00:00 GMT", 3)]
    [InlineData("1577836800000", 3)]
    [InlineData("@1577836799999", 4)]
    [InlineData("1969-12-31T23:59:59.999Z", 4)]
    [InlineData("2h", 1)]
    [InlineData("-2h", 1)]
    [InlineData("1d", 2)]
    [InlineData("+2h", 0)]
    [InlineData("01/05/2020", null)]
    [InlineData("2020-02-31", null)]
    [InlineData("-1", null)]
    public async Task A_time_selects_the_same_records_or_is_refused_everywhere(string time, int? count)
    {
        string topic = (await DeadLetterScene.CreateAsync(shared)).Topic;

        Assert.Equal([count, count, count], await CountReadAsync(topic, time));
        Assert.Equal([count, count, count], await CountChangedAsync(topic, time));
    }

    [Theory]
    [InlineData("@1577836800", null, 4)]
    [InlineData("1577836800000000", null, 0)]
    [InlineData("2020-01-01T02:00 02:00", 3, 3)]
    public async Task An_ambiguous_time_is_refused_by_changes_and_a_wrong_unit_by_searches_too(string time, int? count, int shown)
    {
        string topic = (await DeadLetterScene.CreateAsync(shared)).Topic;

        Assert.Equal([count, count, shown], await CountReadAsync(topic, time));
        Assert.Equal([null, null, null], await CountChangedAsync(topic, time));
    }

    /// <summary>The records that read, pull and the console find; null for a refusal.</summary>
    private async Task<List<int?>> CountReadAsync(string topic, string time)
    {
        ToolResult read = await shared.RunAsync("read", topic, "--since", time, "--format", "x");
        ToolResult pull = await shared.RunAsync("pull", topic, "--since", time, "--to", PulledFile.Name);
        JsonElement? page = await AskAsync("GET", $"topics/{topic}/records?from={Uri.EscapeDataString(time)}", body: null);
        return
        [
            read.ExitCode == 0 ? read.Out.Length : null,
            pull.ExitCode == 0 ? (await PulledFile.PullAsync(shared.Address, [topic, "--since", time])).Records.Count : null,
            page?.GetProperty("records").GetArrayLength(),
        ];
    }

    /// <summary>The records that both redrives select, and the lag after an offset move; null for a refusal.</summary>
    private async Task<List<int?>> CountChangedAsync(string topic, string time)
    {
        ToolResult listed = await shared.RunAsync("redrive", topic, "--dry-run", "--since", time);
        JsonElement? sent = await AskAsync("POST", $"dead-letters/{topic}/redrive", new { since = time });
        JsonElement? moved = await AskAsync("POST", $"groups/{topic}/offsets", new { time, topics = new[] { topic } });
        return
        [
            listed.ExitCode == 0 ? GroupSetup.Rows(listed.Out).Length - 1 : null,
            sent?.GetProperty("count").GetInt32(),
            moved?.GetProperty("partitions")[0].GetProperty("lag").GetInt32(),
        ];
    }

    private async Task<JsonElement?> AskAsync(string method, string path, object? body)
    {
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        (HttpStatusCode status, JsonElement json) = await http.AskAsync(method, path, body);
        Assert.True(status is HttpStatusCode.OK or HttpStatusCode.BadRequest, $"{path}: {json}");
        return status == HttpStatusCode.OK ? json : null;
    }
}
