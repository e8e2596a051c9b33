using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Compat.Tools.Tests;
using Confluent.Kafka;

namespace Compat.Operations.Tests.Laws;

/// <summary>The laws of filters and masks.</summary>
[Trait("Needs", "Time")]
public sealed class SelectionLawTests
{
    private const int PartialExitCode = 3;

    private static readonly TableFile Keyed = new(Layout.KeyedLines);

    [Fact]
    public Task Law_09_A_selection_is_exact() => Law.CheckAsync(async (bench, table, dice) =>
    {
        string command = dice.Pick("read", "read", "pull", "redrive");
        string word = dice.Pick(Table.Words);
        string quoted = JsonSerializer.Serialize(word);
        bool isNegated = dice.OneIn(3);
        bool isPasted = !dice.OneIn(3);
        string pasted = dice.Pick($"\"status\":{quoted}", $"\"status\": {quoted}", $"\"status\" : {quoted},");
        string filter = (isNegated ? "-" : "") + (isPasted ? pasted : $"status=\"{word.Replace("\"", "\\\"", StringComparison.Ordinal)}\"");
        bool hasLongKeys = dice.OneIn(3);
        bool isBlocked = command != "pull" && dice.OneIn(12);
        string topic = await bench.CreateTopicAsync(table);
        if (isBlocked)
        {
            IProducer<byte[]?, byte[]?> producer = bench.CreateProducer(transactionalId: "open");
            producer.InitTransactions(Eventually.Patience);
            producer.BeginTransaction();
            await producer.ProduceAsync(topic, new() { Key = [1] });
        }

        // Large longs begin like a schema id.
        string lines = string.Concat(table.Rows.Select((row, index) => $"{1_769_860_800_000 + index}:{Keyed.JsonOf(table, row)}\n"));
        Assert.False((await bench.WriteAsync(Way.File, topic, new Input("t.txt", lines, $"keyFormat={(hasLongKeys ? "long" : "text")}"))).IsRefused);
        string[] expected = [.. table.Rows.Index().Where(row => Equals(row.Item[1], word) != isNegated).Select(row => $"{1_769_860_800_000 + row.Index}")];

        (ToolResult result, List<byte[]> keys) = await SelectAsync(bench, command, topic, filter);

        Verdict verdict = Ways.VerdictOf(result, $"{command} {filter}");
        if (isBlocked && result.ExitCode == PartialExitCode)
        {
            return;
        }

        IEnumerable<string> selected = keys.Select(key => hasLongKeys ? $"{BinaryPrimitives.ReadInt64BigEndian(key)}" : Encoding.UTF8.GetString(key));
        Law.Demand(!verdict.IsRefused, "a complete search fails", verdict);
        Law.DemandSame(expected, selected, isBlocked ? "an open transaction hides records" : $"{(isPasted ? "pasted JSON" : "a term")} selects other records", verdict);
    });

    [Fact]
    public Task Law_01_A_mask_with_a_slip_hides_the_data_or_fails() => Law.CheckAsync(async (bench, table, dice) =>
    {
        string[] parts = ["orders", "customer", "email"];
        int slipped = dice.Below(parts.Length);
        string word = parts[slipped];
        parts[slipped] = dice.Pick(word[..^1], word.Remove(2, 1), $"{word}s", $"{char.ToUpperInvariant(word[0])}{word[1..]}", $"{word[0]}{word[2]}{word[1]}{word[3..]}");
        string fields = slipped != 1 && dice.OneIn(2) ? $"fieldsNamePattern: \"{parts[2]}\"" : $"fields: [{parts[1]}.{parts[2]}]";
        string topics = dice.Pick(parts[0], $"({parts[0]}|refunds)", $"^{parts[0]}$");
        string rules = $"- {{ type: HASH, fields: [id] }}\n- {{ type: MASK, {fields}, topicValuesPattern: \"{topics}\" }}\n";

        (Verdict verdict, string file) = await PullAsync(bench, rules, table.Rows.Select(row => $$$"""{"id":{{{row[0]}}},"customer":{"email":"ann@example.com"}}"""));

        string place = slipped == 0 ? "topic" : fields.StartsWith("fields:", StringComparison.Ordinal) ? $"path's step {slipped}" : "pattern of names";
        Law.Demand(!file.Contains("ann@example.com", StringComparison.Ordinal), $"a slip in the {place} leaks", verdict);
    });

    [Fact]
    public Task Law_11_A_mask_is_refused_only_for_a_leak() => Law.CheckAsync(async (bench, table, dice) =>
    {
        string[] statuses = dice.Shuffle(["accepted", "declined", "in progress", "OPEN"])[..dice.Between(1, 3)];
        string? leak = dice.Pick(null, null, "card", "holder", "email");
        int leaking = dice.OneIn(2) ? 1 : int.MaxValue;
        IEnumerable<string> orders = Enumerable.Range(0, 20 + table.Rows.Length).Select(number =>
        {
            // One customer has many orders, so many records share a name and an address.
            Dictionary<string, string> payment = new()
            {
                ["card"] = $"41111111{number:00000000}",
                ["holder"] = "Ann Lee",
                ["email"] = "ann@example.com",
                ["status"] = statuses[number % statuses.Length],
            };
            return JsonSerializer.Serialize(new { status = payment["status"], note = leak is null || number >= leaking ? "" : payment[leak], payment });
        });

        (Verdict verdict, _) = await PullAsync(bench, "- { type: REMOVE, fields: [payment] }\n", orders);

        Law.Demand(verdict.IsRefused || leak is null, $"a repeated {leak} leaks", verdict);
        Law.Demand(!verdict.IsRefused || leak is not null, "a common word is refused", verdict);
    });

    private static async Task<(Verdict Verdict, string File)> PullAsync(Bench bench, string rules, IEnumerable<string> values)
    {
        await bench.FillAsync(await bench.CreateTopicAsync(name: "orders"), values.Select(value => Stored.Of(null, value)));
        using var folder = new TemporaryDirectory();
        string path = Path.Combine(folder.Path, "orders.tar");
        ToolResult result = await bench.RunAsync("pull", ["orders", "--mask=mask.yaml", "--to", path], new() { ["mask.yaml"] = rules });
        return (Ways.VerdictOf(result, rules), File.Exists(path) ? await File.ReadAllTextAsync(path) : "");
    }

    private static async Task<(ToolResult Result, List<byte[]> Keys)> SelectAsync(Bench bench, string command, string topic, string filter)
    {
        string where = $"--where={filter}";
        if (command == "pull")
        {
            PulledFile file = await PulledFile.PullAsync(bench.Kafka.BootstrapServers, [topic, where]);
            return (file.Result, file.Records.ConvertAll(record => record.KeyBytes!));
        }

        if (command == "redrive")
        {
            string target = await bench.CreateTopicAsync();
            ToolResult sent = await bench.RunAsync("redrive", [topic, "--to", target, where]);
            return (sent, bench.Read(target).ConvertAll(record => record.Key!));
        }

        ToolResult result = await bench.RunAsync("read", [topic, where, "--output=json"]);
        return (result, [.. result.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(KeyOf)]);

        static byte[] KeyOf(string line)
        {
            using var json = JsonDocument.Parse(line);
            return json.RootElement.TryGetProperty("keyBase64", out JsonElement bytes)
                ? bytes.GetBytesFromBase64()
                : Encoding.UTF8.GetBytes(json.RootElement.GetProperty("key").GetString()!);
        }
    }
}
