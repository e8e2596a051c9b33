using Compat.Operations.Findings;
using Compat.Operations.Masking;
using Compat.Operations.States;

namespace Compat.Operations.Pulling;

/// <summary>Says what a topic's mask did. It prints the names of fields and never their values.</summary>
internal static class MaskReport
{
    public static string Summarize(string topic, RecordMask? mask)
    {
        if (mask is null)
        {
            return $"Not masked: {topic}, because no rule applies to it.";
        }

        List<string> results = [];
        foreach ((string part, MaskTally tally) in PartsOf(mask))
        {
            if (tally.ByField > 0)
            {
                string more = tally.Fields.Count == MaskTally.MaxFields ? ", ..." : "";
                results.Add($"{string.Join(", ", tally.Fields.Order(StringComparer.Ordinal))}{more} in {tally.ByField} {part}(s)");
            }

            if (tally.Whole > 0)
            {
                string cause = tally.Unreadable > 0 ? $", {tally.Unreadable} of them because their fields cannot be read" : "";
                string advice = tally.Unreadable > 0 && tally != mask.Values.Tally ? " (topicValuesPattern limits a rule to values)" : "";
                results.Add($"{tally.Whole} whole {part}(s){cause}{advice}");
            }

            if (tally.UnknownFields > 0)
            {
                results.Add($"{tally.UnknownFields} unknown Protobuf field(s) dropped from {part}s");
            }
        }

        return results.Count == 0
            ? $"Not masked: {topic}, because no record has a field that the rules name."
            : $"Masked in {topic}: {string.Join("; ", results)}.";
    }

    public static void Check(PullContext context, SavedTopic topic, RecordMask mask)
    {
        foreach ((string part, MaskTally tally) in PartsOf(mask))
        {
            if (tally.Repeats > 0)
            {
                context.Found(FindingKind.Unmasked, $"{tally.Repeats} record(s) of {topic.Name} still have the value of a masked field, such as "
                    + $"{tally.RepeatedField}, elsewhere in a {part}; add a rule for that place");
            }
        }

        if (mask.MayMergeKeys && topic.Settings.GetValueOrDefault("cleanup.policy", "").Contains("compact", StringComparison.Ordinal))
        {
            context.Warn($"compaction of {topic.Name} will merge the keys that the mask made equal; HASH keeps keys distinct");
        }
    }

    private static (string Name, MaskTally Tally)[] PartsOf(RecordMask mask) =>
        [("key", mask.Keys.Tally), ("value", mask.Values.Tally), ("header", mask.Headers.Tally)];
}
