using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Compat.Server.Hosting;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.Laws;

internal enum Way
{
    File,
    Pipe,
    Console,

    /// <summary>Each line of <see cref="Layout.KeyedLines"/> is an argument of <c>compat send</c>.</summary>
    Arguments,
    Seed,
}

/// <summary>A file, and options as the console's query has them.</summary>
internal sealed record Input(string Name, string Text, params string[] Options)
{
    public static Input Of(Table table, TableFile file) => new(file.Name, file.Write(table), file.Options);

    public override string ToString() => $"{Name} {string.Join(' ', Options)}\n{Text}";
}

/// <summary>What a command has said.</summary>
/// <param name="IsRefused">Whether it has failed.</param>
/// <param name="Doubts">Its warnings.</param>
/// <param name="Details">The input and the whole answer, for a failure's message.</param>
internal sealed record Verdict(bool IsRefused, string Doubts, string Details)
{
    /// <summary>The JSON of a dry run.</summary>
    public JsonNode? Plan { get; init; }

    public override string ToString() => Details;
}

/// <summary>A write into a new topic, and its result.</summary>
internal sealed record Written(Verdict Verdict, List<Stored> Records, string[] Meanings);

/// <summary>The ways in which an input gets into a topic.</summary>
internal static class Ways
{
    public static readonly Way[] OfFiles = [Way.File, Way.Pipe, Way.Console, Way.Seed];

    /// <summary>Writes into a new topic, which has the table's schema.</summary>
    public static async Task<Written> WriteAnewAsync(this Bench bench, Way way, Table table, Input input, int partitions = 1)
    {
        if (way == Way.Seed)
        {
            return await SeedAsync(table, input, partitions);
        }

        string topic = await bench.CreateTopicAsync(table, partitions);
        Verdict verdict = await bench.WriteAsync(way, topic, input);
        List<Stored> records = bench.Read(topic);
        return new Written(verdict, records, await bench.MeaningsAsync(table, topic, records));
    }

    public static async Task<Verdict> WriteAsync(this Bench bench, Way way, string topic, Input input, bool isDryRun = false)
    {
        if (way == Way.Console)
        {
            return await PostAsync(bench, topic, input, isDryRun);
        }

        string[] source = way switch
        {
            Way.File => ["--file", input.Name],
            Way.Pipe => ["--file=-", .. input.Name.EndsWith("sv", StringComparison.Ordinal) ? (string[])["--format=csv"] : []],
            _ => ["--key-separator=:", .. input.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries)],
        };
        IEnumerable<string> options =
            input.Options.Select(option => option.Split('=', 2)).Select(pair => $"--{JsonNamingPolicy.KebabCaseLower.ConvertName(pair[0])}={pair[1]}");
        string[] preview = isDryRun ? ["--dry-run", "--output=json"] : [];
        ToolResult result = await bench.RunAsync("send", [topic, .. source, .. options, .. preview], new() { [input.Name] = input.Text }, input.Text);
        return VerdictOf(result, $"{way} {input}") with { Plan = isDryRun && result.ExitCode == 0 ? JsonNode.Parse(result.Out)![0] : null };
    }

    /// <summary>A note says what a command does, and is no doubt.</summary>
    public static Verdict VerdictOf(ToolResult result, object input) => new(
        result.ExitCode != 0,
        string.Join('\n', result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.Contains(": note: ", StringComparison.Ordinal))),
        $"{input}\n{result}");

    private static async Task<Verdict> PostAsync(Bench bench, string topic, Input input, bool isDryRun)
    {
        string query = string.Join('&', [$"file={input.Name}", $"dryRun={(isDryRun ? "true" : "false")}", .. input.Options]);
        using var body = new ByteArrayContent(Encoding.UTF8.GetBytes(input.Text)) { Headers = { ContentType = new("application/json") } };
        using HttpResponseMessage response = await bench.Http.PostAsync($"{bench.Kafka.ConsoleUrl.TrimEnd('/')}/api/v1/topics/{topic}/records?{query}", body);
        JsonNode reply = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        return new Verdict(!response.IsSuccessStatusCode, $"{reply["warnings"]}", $"Console {input}\n{reply.ToJsonString()}") { Plan = reply };
    }

    private static async Task<Written> SeedAsync(Table table, Input input, int partitions)
    {
        using var folder = new TemporaryDirectory();
        string entry = string.Join(", ", input.Options.Select(option => option.Replace("=", ": ", StringComparison.Ordinal)));
        await WriteFileAsync("seed.yaml", $"topics: {{ t: {{ partitions: {partitions} }} }}\nfiles: {{ {input.Name}: {{ {entry} }} }}");
        await WriteFileAsync(input.Name, input.Text);
        if (table.Schema != SchemaKind.None)
        {
            await WriteFileAsync($"t.{TableSchema.Of(table).Ending}", TableSchema.Of(table).Text);
        }

        ConcurrentQueue<string> log = new();
        try
        {
            await using Bench seeded = await Bench.StartAsync(folder.Path, log.Enqueue);
            string doubts = string.Join('\n', log.Where(line => line.Contains(input.Name, StringComparison.Ordinal) && line.Contains("WARN", StringComparison.OrdinalIgnoreCase)));
            List<Stored> records = seeded.Read("t");
            return new Written(new Verdict(IsRefused: false, doubts, $"Seed {input}\n{doubts}"), records, await seeded.MeaningsAsync(table, "t", records));
        }
        catch (BrokerStartException e)
        {
            return new Written(new Verdict(IsRefused: true, "", $"Seed {input}\n{e.Message}"), [], []);
        }

        Task WriteFileAsync(string name, string text) => File.WriteAllTextAsync(Path.Combine(folder.Path, name), text);
    }
}
