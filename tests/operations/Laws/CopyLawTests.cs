using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.Laws;

/// <summary>The laws of dumps and dead letters, which are copies of stored records.</summary>
[Trait("Needs", "Time")]
public sealed class CopyLawTests
{
    private static readonly TableFile Keyed = new(Layout.KeyedLines);

    private enum Dump
    {
        ReadAsJson,
        ReadAsText,
        Export,
        ExportAsCsv,
        ExportBackwards,
        ConsoleConsumer,
    }

    [Fact]
    public Task Law_06_What_is_read_can_be_written() => Law.CheckAsync(async (bench, table, dice) =>
    {
        Dump dump = dice.Pick([.. Enum.GetValues<Dump>(), Dump.ConsoleConsumer]);

        // These two print no bytes, and only what their options ask for.
        bool isText = dump is Dump.ConsoleConsumer or Dump.ReadAsText;
        bool hasKeys = dice.OneIn(2);
        table = isText ? table with { Schema = SchemaKind.None } : table;
        string source = await bench.CreateTopicAsync(table);
        string copy = await bench.CreateTopicAsync(table);
        string[] properties = [.. ((string[])["timestamp", "partition", "offset"]).Where(_ => dice.OneIn(3)), .. hasKeys ? (string[])["key"] : []];
        Way way = dice.Pick(Way.File, Way.Pipe, Way.Console);
        if (table.Schema == SchemaKind.None)
        {
            await bench.FillAsync(source, table.Rows.Select(row => isText ? TextRecordOf(row) : BinaryRecordOf(row)));
        }
        else
        {
            await bench.WriteAsync(Way.File, source, Input.Of(table, Keyed));
        }

        List<Stored> originals = bench.Read(source);
        Verdict verdict = await bench.WriteAsync(way, copy, await PrintAsync(bench, source, dump, properties, originals.Count));

        Law.Demand(!verdict.IsRefused || dump is not (Dump.ReadAsJson or Dump.Export or Dump.ExportAsCsv), $"{dump} is refused", verdict);
        if (!verdict.IsRefused)
        {
            Law.DemandSame(originals.Select(each => $"{each}"), bench.Read(copy).Select(each => $"{each}"), $"{dump} gives other records", verdict);
            Law.Demand(verdict.Doubts == "", $"{dump} gives a warning", verdict);
        }

        Stored TextRecordOf(object?[] row) => Stored.Of(hasKeys ? $"{row[0]}" : null, Keyed.JsonOf(table, row));

        static Stored BinaryRecordOf(object?[] row)
        {
            var own = new Dice(Table.KeyOf(row).Sum(digit => digit));
            byte[]?[] samples = [null, [], "a"u8.ToArray(), [0, 0, 0, 0, 1, 2, 97], [0, 0, 1, 0x9C, 0x13, 0xEC, 0x8A, 0], [0xFF, 0xFE], "=1;\uFFFD"u8.ToArray()];
            return new Stored(own.Pick(samples), own.Pick(samples), [.. Enumerable.Range(0, own.Below(3)).Select(_ => (own.Pick("a", "größe", ""), own.Pick(samples)))]);
        }
    });

    [Fact]
    public Task Law_10_A_redrive_restores_the_original_of_an_envelope() => Law.CheckAsync(async (bench, table, dice) =>
    {
        const string Schema = """
            {"type":"record","name":"Letter","fields":[{"name":"topic","type":"string"},{"name":"originalKey","type":["null","string"]},
              {"name":"payload","type":"PAYLOAD"},{"name":"originalHeaders","type":{"type":"map","values":"PAYLOAD"}}]}
            """;
        string topic = await bench.CreateTopicAsync();
        string letters = await bench.CreateTopicAsync();
        string payloadType = dice.Pick("", "string", "bytes");
        bool namesKey = !dice.OneIn(4);
        bool namesHeaders = !dice.OneIn(4);
        string valueAs = dice.Pick("text", "text", "json");
        Stored[] originals = [.. table.Rows.Select(row => Stored.Of(Table.KeyOf(row), JsonSerializer.Serialize(row[1]).Insert(0, "{\"é\":") + "}")
            with { Headers = [("type", Encoding.UTF8.GetBytes((string)row[1]!))] })];
        string[] schema = payloadType == "" ? [] : ["--schema=letter.avsc", "--value-format=avro-json"];
        var files = new Dictionary<string, string> { ["letter.avsc"] = Schema.Replace("PAYLOAD", payloadType, StringComparison.Ordinal) };
        Assert.Equal(0, (await bench.RunAsync("send", [letters, .. schema, .. originals.Select(EnvelopeOf)], files)).ExitCode);
        string[] key = namesKey ? ["--key-from=originalKey", "--key-as=text"] : [];
        string[] headers = namesHeaders ? ["--headers-from=originalHeaders", "--headers-as=text"] : [];
        string[] words = [letters, "--topic-from=topic", "--value-from=payload", $"--value-as={valueAs}", .. key, .. headers];

        Verdict verdict = Ways.VerdictOf(await bench.RunAsync("redrive", words), string.Join(' ', words));

        Law.Demand(!verdict.IsRefused || !namesKey || !namesHeaders || valueAs != "text", $"a whole envelope of {payloadType} is refused", verdict);
        string fault = valueAs == "json" ? "keeps its quotes" : namesKey ? "loses its headers" : "loses its key";
        Law.DemandSame(verdict.IsRefused ? [] : originals.Select(each => $"{each}"), bench.Read(topic).Select(each => $"{each}"), $"an original {fault}", verdict);

        // Avro's JSON has one character for each byte.
        string TextOf(byte[]? bytes) => (payloadType == "bytes" ? Encoding.Latin1 : Encoding.UTF8).GetString(bytes!);

        string EnvelopeOf(Stored original) => new JsonObject
        {
            ["topic"] = topic,
            ["originalKey"] = payloadType == "" ? original.KeyText : new JsonObject { ["string"] = original.KeyText },
            ["payload"] = TextOf(original.Value),
            ["originalHeaders"] = new JsonObject { ["type"] = TextOf(original.Headers[0].Value) },
        }.ToJsonString();
    });

    private static async Task<Input> PrintAsync(Bench bench, string topic, Dump dump, string[] properties, int count)
    {
        string export = $"{bench.Kafka.ConsoleUrl.TrimEnd('/')}/api/v1/topics/{topic}/records?format=";
        string[] consumer = ["--bootstrap-server", bench.Kafka.BootstrapServers, "--topic", topic, "--partition=0", "--offset=earliest", $"--max-messages={count}"];
        return dump switch
        {
            Dump.ReadAsJson => new Input("t.jsonl", (await bench.RunAsync("read", [topic, "--output=json"])).Out),
            Dump.ReadAsText => new Input("t.txt", (await bench.RunAsync("read", [topic])).Out),
            Dump.Export => new Input("t.jsonl", await bench.Http.GetStringAsync($"{export}ndjson&order=oldest")),
            Dump.ExportAsCsv => new Input("t.csv", await bench.Http.GetStringAsync($"{export}csv&order=oldest")),
            Dump.ExportBackwards => new Input("t.jsonl", await bench.Http.GetStringAsync($"{export}ndjson&order=newest")),
            _ => new Input("t.txt", (await ToolCall.RunAsync("console-consumer", [.. consumer, .. properties.Select(name => $"--formatter-property=print.{name}=true")])).Out),
        };
    }
}
