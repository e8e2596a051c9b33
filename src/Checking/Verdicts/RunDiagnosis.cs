using System.Text.RegularExpressions;
using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Schemas.Serdes;

namespace Compat.Checking.Verdicts;

/// <summary>Explains a run without faults that allows no verdict: what the broker saw, and which option is probably missing.</summary>
internal static partial class RunDiagnosis
{
    public const string PrepareAdvice = "If the application updates rows that must exist, create them with --prepare.";

    private const string TypeHeaderAdvice = """Add the header to each sample: {"headers": {"NAME": "TYPE"}, "value": ...}. """
        + "Its name is __TypeId__ in Spring, Message-Type in KafkaFlow and message-type in Wolverine.";

    private const string SchemaAdvice = "For Avro or Protobuf, give the schema with --from.";
    private const string UnprefixedAdvice = "If the application uses no registry, add --value-format unprefixed.";

    /// <summary>The problem, followed by its evident reasons. Without any, it lists the usual ones.</summary>
    public static string Explain(string problem, History history, string log, CheckOptions options, bool hasLoggedId = false)
    {
        List<string> reasons = Obstacles(history.Client, log, options);

        // This is no obstacle, because one sample may be invalid on purpose.
        if (WrongFormat().IsMatch(log) && !MissingType().IsMatch(log))
        {
            reasons.Add("Its log says that it cannot decode a record. Compare the samples with real records. "
                + FormatAdvice(history, options));
        }

        if (reasons.Count == 0 && history is { Problem: null, FatalExits: 0, Sightings: [], State: null })
        {
            reasons.Add(UsualReasons(history, options, hasLoggedId));
        }

        return string.Join(' ', [problem, .. history.SampleWarnings, .. reasons]);
    }

    /// <summary>What evidently hinders the application, each with its remedy.</summary>
    public static List<string> Obstacles(ClientFacts client, string log, CheckOptions options)
    {
        List<string> found = [.. client.Refusals];
        if (client.MissingTopics is [var first, ..] missing)
        {
            string asOutput = options.IgnoredTopics.Contains(first) ? "" : $", or for an output, add --output {first}";
            found.Add($"It asked for {Wording.List(missing)}, which the broker does not have and was not asked to create. "
                + $"Add --create-topic {first}{asOutput}.");
        }

        if (MissingType().IsMatch(log))
        {
            found.Add($"Its log says that a record has no type header. {TypeHeaderAdvice}");
        }

        return found;
    }

    /// <summary>How to send the inputs as requests, as the end of a sentence. Some options need an input topic.</summary>
    public static string RequestOptions(CheckOptions options)
    {
        string?[] given =
        [
            options.IsOrdered ? "--ordered" : null,
            options.ValueFormat == PayloadFormat.Auto ? null : "--value-format",
            options.ValueMessage is null ? null : "--value-message",
        ];
        List<string> refused = [.. given.OfType<string>()];
        return "add --post URL or --send COMMAND" + (refused.Count == 0 ? "" : $", and remove {Wording.List(refused)}");
    }

    private static string FormatAdvice(History history, CheckOptions options)
    {
        // --value-format needs an input topic.
        if (options.HasRequests)
        {
            return SchemaAdvice;
        }

        // A warning shows that the check has a schema already.
        return history.SampleWarnings.Count > 0 ? UnprefixedAdvice : $"{SchemaAdvice} {UnprefixedAdvice}";
    }

    private static string UsualReasons(History history, CheckOptions options, bool hasLoggedId)
    {
        if (history.Client.Writes.Count > 0)
        {
            return $"Put the placeholder into a field that the application copies to its output. {FormatAdvice(history, options)}";
        }

        if (history.InputTopic == History.Requests)
        {
            return "Check that it takes the broker's address from KAFKA_BOOTSTRAP_SERVERS or --env. For late outputs, raise --settle.";
        }

        string outputs = options is { Results: null, Http: null }
            ? "For outputs outside Kafka, use --results, --state or {http}."
            : "Each line of --results, or request to {http}, must contain the field with the placeholder.";
        int committed = history.Inputs.Count(input => input.State == InputState.Committed);
        string decoding = hasLoggedId
            ? "Its log has the ids of inputs, so read what it says about them."
            : $"A framework may skip records without a type header. {TypeHeaderAdvice} {FormatAdvice(history, options)}";
        return $"It committed {committed} of {history.Inputs.Count} inputs. {PrepareAdvice} {outputs} "
            + $"{decoding} For late outputs, raise --settle.";
    }

    [GeneratedRegex("No type information in headers|no Message or MessageType name")]
    private static partial Regex MissingType();

    [GeneratedRegex(
        "magic byte|InvalidProtocolBufferException|invalid wire[- ](type|format)|Error parsing message|Error deserializing",
        RegexOptions.IgnoreCase)]
    private static partial Regex WrongFormat();
}
