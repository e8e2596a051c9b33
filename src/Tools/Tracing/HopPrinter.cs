using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Compat.Operations.Tracing;
using Compat.Text.Times;
using Compat.Tools.Framework;

namespace Compat.Tools.Tracing;

/// <summary>Prints each hop as a line with indented facts, or as a line of JSON.</summary>
internal sealed class HopPrinter(ToolRun run)
{
    private readonly bool _isJson = run.Arguments.Text("output") switch
    {
        null or "text" => false,
        "json" => true,
        var other => throw UsageException.BadValue("output", "text or json", other),
    };

    public void Print(List<Hop> hops)
    {
        foreach (Hop hop in hops)
        {
            if (_isJson)
            {
                run.Out.WriteRaw(JsonSerializer.SerializeToUtf8Bytes(hop, HopJson.Default.Hop));
                run.Out.WriteRaw("\n"u8);
                continue;
            }

            // Records and names must not forge a line, also in a file.
            foreach (string line in FactsOf(hop).Select(fact => $"    {fact}").Prepend(TitleOf(hop)))
            {
                run.Out.WriteLine(OutputWriter.Escape(line));
            }
        }

        run.Out.Flush();
    }

    private static string TitleOf(Hop hop)
    {
        string time = hop.Timestamp < 0 ? "no timestamp" : new TimeText(0).Format(hop.Timestamp) ?? $"timestamp {hop.Timestamp}";
        string delay = hop.DelayMs is { } ms ? $"  +{DelayText(ms)}" : "";
        return $"{time}  {hop.Place}{delay}";
    }

    private static string DelayText(long ms) => ms switch
    {
        < 1000 => $"{ms} ms",
        < 120_000 => string.Create(CultureInfo.InvariantCulture, $"{ms / 1e3:0.#} s"),
        < 7_200_000 => string.Create(CultureInfo.InvariantCulture, $"{ms / 60e3:0.#} min"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{ms / 3600e3:0.#} h"),
    };

    private static IEnumerable<string> FactsOf(Hop hop)
    {
        yield return $"{(hop.Key is null ? "no key" : $"key {hop.Key}")}, {(hop.Value is null ? "no value" : $"value {hop.Value}")}";
        yield return hop.Link.Message;
        if (hop.ProducerId is { } producer)
        {
            yield return hop.TransactionalId is { } id ? $"Writer: transactional id {id}" : $"Writer: producer id {producer}";
        }

        if (hop.DeadLetter is { } letter)
        {
            string source = letter.Source is null ? "" : $" of {letter.Source}";
            string group = letter.Group is null ? "" : $" in group {letter.Group}";
            yield return $"Failure{source}{group}: {letter.Reason ?? "no header has the reason"}";
        }

        foreach (HopGroup group in hop.Groups)
        {
            yield return group.Message;
        }

        if (hop.GroupCount > hop.Groups.Count)
        {
            yield return $"{hop.GroupCount - hop.Groups.Count} more group(s) read the topic. compat look {hop.Topic} lists them.";
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Hop))]
internal sealed partial class HopJson : JsonSerializerContext;
