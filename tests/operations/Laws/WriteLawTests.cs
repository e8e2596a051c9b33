using System.Text.Json.Nodes;
using Compat.Tools.Tests;
using Confluent.Kafka;
using Confluent.SchemaRegistry;

namespace Compat.Operations.Tests.Laws;

/// <summary>The laws of the ways from an input to stored records. src/Operations/README.md states all laws.</summary>
[Trait("Needs", "Time")]
public sealed class WriteLawTests
{
    private const int PrefixBytes = 5;

    private static readonly TableFile Keyed = new(Layout.KeyedLines);

    [Fact]
    public Task Law_01_A_write_is_right_and_silent_or_fails() => Law.CheckAsync(async (bench, table, dice) =>
    {
        var file = TableFile.Choose(table, dice);

        Written written = await bench.WriteAnewAsync(dice.Pick(Ways.OfFiles), table, Input.Of(table, file));

        if (!written.Verdict.IsRefused)
        {
            string cause = file.Times == TimeStyle.Seconds ? "times in seconds" : $"{file.Layout} with {file.Numbers} numbers";
            Law.DemandSame(table.Meanings(), written.Meanings, $"other values are stored for {cause}", written.Verdict);
            Law.Demand(written.Verdict.Doubts == "", "a write succeeds with a warning", written.Verdict);
        }
    });

    [Fact]
    public Task Law_02_A_refusal_changes_nothing() => Law.CheckAsync(needsSchema: true, check: async (bench, table, dice) =>
    {
        var file = TableFile.Choose(table, dice);
        bool hasTopic = dice.OneIn(2);
        string topic = hasTopic ? await bench.CreateTopicAsync() : "missing";
        object?[] broken = ["SW1A", .. table.Rows[0][1..]];
        var input = Input.Of(table with { Rows = dice.Shuffle([.. table.Rows, broken]) }, file);
        (string ending, _, string schema) = TableSchema.Of(table);
        string[] key = input.Options.Length == 0 ? [] : ["--key-field=id"];

        ToolResult result = await bench.RunAsync(
            "send", [topic, "--file", input.Name, "--schema", $"s.{ending}", .. key], new() { [input.Name] = input.Text, [$"s.{ending}"] = schema });

        Law.Demand(result.ExitCode == 1, "a text is accepted as a number", Ways.VerdictOf(result, input));
        Law.Demand(bench.Read(topic).Count == 0, "a refusal leaves records", input);
        Law.Demand(bench.Kafka.PartitionsOf(topic) == (hasTopic ? 1 : 0), "a refusal leaves a topic", input);
        Law.Demand((await bench.Registry.GetAllSubjectsAsync()).Count == 0, "a refusal leaves a subject", input);
    });

    [Fact]
    public Task Law_03_A_preview_is_the_run() => Law.CheckAsync(async (bench, table, dice) =>
    {
        var input = Input.Of(table, TableFile.Choose(table, dice));
        Way way = dice.Pick(Way.File, Way.Pipe, Way.Console);
        string topic = await bench.CreateTopicAsync(table, dice.Pick(1, 3, 6), isCompacted: dice.OneIn(2));
        if (dice.OneIn(2))
        {
            await bench.FillAsync(topic, table.Rows.Select(row => new Stored(Stored.Of(Table.KeyOf(row), "").Key, null)), Partitioner.ConsistentRandom);
        }

        int before = bench.Read(topic).Count;
        Verdict preview = await bench.WriteAsync(way, topic, input, isDryRun: true);
        Law.Demand(bench.Read(topic).Count == before, "a preview stores records", preview);

        Verdict run = await bench.WriteAsync(way, topic, input);

        Law.Demand(preview.IsRefused == run.IsRefused, "the preview has another verdict", $"{preview}\n{run}");
        if (!run.IsRefused)
        {
            List<Stored> stored = bench.Read(topic).FindAll(record => record.Value is not null);
            JsonObject planned = preview.Plan!["partitions"]?.AsObject() ?? [];
            Law.Demand((int)preview.Plan["count"]! == stored.Count, "the preview has another count", preview);
            Law.DemandSame(
                stored.CountBy(record => record.Partition).Select(each => $"{each.Key}: {each.Value}"),
                planned.Select(each => $"{each.Key}: {each.Value}"),
                "the preview lacks the partitions",
                preview);
        }
    });

    [Fact]
    public Task Law_04_The_order_of_rows_decides_nothing() => Law.CheckAsync(async (bench, table, dice) =>
    {
        var file = TableFile.Choose(table, dice);
        Way way = dice.Pick(Ways.OfFiles);
        Written first = await bench.WriteAnewAsync(way, table, Input.Of(table, file));

        foreach (object?[][] rows in (object?[][][])[[.. table.Rows.Reverse()], dice.Shuffle(table.Rows)])
        {
            Written other = await bench.WriteAnewAsync(way, table, Input.Of(table with { Rows = rows }, file));

            Law.Demand(first.Verdict.IsRefused == other.Verdict.IsRefused, "the order changes the verdict", $"{first.Verdict}\n{other.Verdict}");
            Law.Demand(first.Verdict.IsRefused || first.Meanings.SequenceEqual(other.Meanings), "the order changes a value", other.Verdict);
        }
    });

    [Fact]
    public Task Law_05_The_way_in_decides_nothing() => Law.CheckAsync(async (bench, table, dice) =>
    {
        TableFile file = dice.OneIn(2) ? Keyed : TableFile.Choose(table, dice);
        var input = Input.Of(table, file);
        int partitions = dice.Pick(1, 5);
        Written first = await bench.WriteAnewAsync(Way.File, table, input, partitions);

        foreach (Way way in (Way[])[Way.Pipe, Way.Console, Way.Seed, .. file == Keyed ? (Way[])[Way.Arguments] : []])
        {
            Written other = await bench.WriteAnewAsync(way, table, input, partitions);

            Law.Demand(first.Verdict.IsRefused == other.Verdict.IsRefused, $"{way} has another verdict", $"{first.Verdict}\n{other.Verdict}");
            if (!first.Verdict.IsRefused)
            {
                Law.DemandSame(first.Records.Select(WithoutId), other.Records.Select(WithoutId), $"{way} stores other records", other.Verdict);
            }
        }

        string WithoutId(Stored record) => $"{record.Partition} {record with { Value = record.Value![(table.Schema == SchemaKind.None ? 0 : PrefixBytes)..] }}";
    });

    [Fact]
    public Task Law_07_The_consumers_of_a_topic_can_read_it() => Law.CheckAsync(needsSchema: true, check: async (bench, table, dice) =>
    {
        Way way = dice.Pick(Way.File, Way.Pipe, Way.Console, Way.Arguments);
        string topic = await bench.CreateTopicAsync();
        bool hasRule = dice.OneIn(4);
        bool hasPoison = dice.OneIn(4);
        var rule = new Rule("hide", RuleKind.Transform, RuleMode.WriteRead, "ENCRYPT", new HashSet<string> { "PII" }, new Dictionary<string, string>());
        await bench.RegisterAsync(topic, table, hasRule ? new RuleSet([], [rule]) : null);
        await bench.FillAsync(topic, hasPoison ? [Stored.Of("poison", """{"id":0}""")] : []);

        // A record of kcat or a hand-written one has its JSON in a string.
        IEnumerable<string> quoted = table.Rows.Select(row => new JsonObject { ["key"] = "k", ["value"] = Keyed.JsonOf(table, row) }.ToJsonString());
        bool isQuoted = way != Way.Arguments && dice.OneIn(2);
        Verdict verdict = await bench.WriteAsync(way, topic, isQuoted ? new Input("t.jsonl", string.Join('\n', quoted)) : Input.Of(table, Keyed));

        List<Stored> added = bench.Read(topic)[(hasPoison ? 1 : 0)..];
        Law.Demand(!hasRule || added.Count == 0, "a rule is skipped", verdict);
        if (!verdict.IsRefused)
        {
            string cause = hasPoison ? "after a poison record" : isQuoted ? "from a string" : $"from {way}";
            Law.DemandSame(table.Meanings(), await bench.MeaningsAsync(table, topic, added), $"values {cause} are unreadable", verdict);
        }
    });

    [Fact]
    public Task Law_08_A_key_keeps_its_partition() => Law.CheckAsync(async (bench, table, dice) =>
    {
        Partitioner partitioner = dice.Pick(Partitioner.ConsistentRandom, Partitioner.Murmur2Random);
        int partitions = dice.Pick(2, 6, 7);
        bool isCompacted = dice.OneIn(2);
        string topic = await bench.CreateTopicAsync(null, partitions, isCompacted);
        string[] keys = [.. table.Rows.Select(Table.KeyOf)];
        Stored[] records = [.. keys.Select(key => Stored.Of(key, "{}"))];
        List<int> usual = await bench.FillAsync(await bench.CreateTopicAsync(null, partitions), records, partitioner);
        await bench.FillAsync(topic, [.. Enumerable.Range(0, 40).Select(number => Stored.Of($"old-{number}", "{}")), .. records[1..]], partitioner);

        // An application has chosen the partition of this key itself.
        int chosen = dice.Below(partitions);
        await bench.CreateProducer().ProduceAsync(new TopicPartition(topic, chosen), new() { Key = "own"u8.ToArray(), Value = "{}"u8.ToArray() });
        var expected = keys.Zip(usual).Append(("own", chosen)).ToDictionary();
        bool deletes = isCompacted && dice.OneIn(3);
        string lines = string.Concat(expected.Keys.Select((key, line) => $"{key}:{(deletes && line > 0 ? "null" : "{}")}\n"));
        Way? way = dice.Pick<Way?>(Way.File, Way.Pipe, Way.Console, Way.Arguments, null);
        if (way is null && !isCompacted)
        {
            // Such a redrive follows only the partitioner.
            expected.Remove("own");
        }

        Verdict verdict = way is { } sent ? await bench.WriteAsync(sent, topic, new Input("t.txt", lines)) : await RedriveAsync();

        List<Stored> stored = bench.Read(topic).FindAll(record => expected.ContainsKey(record.KeyText));
        string command = $"{(way is null ? "a redrive" : "a write")} to a {(isCompacted ? "compacted" : "plain")} topic";
        Law.Demand(stored.Count == (2 * expected.Count) - 1, $"{command} loses records", verdict);
        Law.Demand(stored.TrueForAll(record => record.Partition == expected[record.KeyText]), $"{command} moves a key", verdict);

        async Task<Verdict> RedriveAsync()
        {
            string letters = await bench.CreateTopicAsync();
            await bench.FillAsync(letters, expected.Keys.Select(key => Stored.Of(key, "{}")));
            return Ways.VerdictOf(await bench.RunAsync("redrive", [letters, "--to", topic, "--allow=compacted"]), "redrive");
        }
    });

    [Fact]
    public Task Law_10_Nothing_of_a_file_is_dropped() => Law.CheckAsync(async (bench, table, dice) =>
    {
        Way way = dice.Pick(Ways.OfFiles);
        if (table.Schema is SchemaKind.Avro or SchemaKind.Protobuf)
        {
            Table wider = table with { Columns = [.. table.Columns, new("extra", ColumnKind.Count)], Rows = [.. table.Rows.Select(row => (object?[])[.. row, 5L])] };
            Written refused = await bench.WriteAnewAsync(way, table, Input.Of(wider, TableFile.Choose(table, dice)));
            Law.Demand(refused.Verdict.IsRefused, "a field that the schema lacks is dropped", refused.Verdict);
            return;
        }

        // All names of these events are also those of a record, and none is a key.
        Column[] columns = [new("value", ColumnKind.Weight), dice.Pick<Column>(new("offset", ColumnKind.Weight), new("offset", ColumnKind.Count), new("timestamp", ColumnKind.Count))];
        object other = columns[1].Kind == ColumnKind.Weight ? -0.3m : dice.Pick(3L, 1_769_860_800_000L);
        var events = new Table(SchemaKind.None, columns, [.. table.Rows.Select(_ => (object?[])[21.5m, other])]);
        var file = new TableFile(dice.Pick(Layout.JsonLines, Layout.JsonArray, Layout.Csv));

        Written written = await bench.WriteAnewAsync(way, events, new Input(file.Name, file.Write(events)));

        Law.Demand(written.Verdict.IsRefused || written.Meanings.SequenceEqual(events.Meanings()), $"an event loses its {columns[1].Name}", written.Verdict);
    });

    [Fact]
    public Task Law_11_A_file_with_one_reading_is_accepted() => Law.CheckAsync(async (bench, table, dice) =>
    {
        var file = TableFile.Choose(table, dice);
        file = file.IsClear(table) ? file : new TableFile(file.Layout);
        Input input = dice.OneIn(2) && !table.ResemblesRecords ? new Input(file.Name, file.Write(table)) : Input.Of(table, file);

        Written written = await bench.WriteAnewAsync(dice.Pick(Ways.OfFiles), table, input);

        Law.Demand(!written.Verdict.IsRefused, $"{file.Layout} is refused", written.Verdict);
    });
}
