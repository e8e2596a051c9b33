namespace Compat.Sequences.Tests;

internal static partial class Tolerances
{
    private static bool PartitionNamedAgainIsIncluded(Difference d)
    {
        (Json kafka, Json ours) = (d.Kafka["known"], d.Ours["known"]);
        var forgotten = d.Earlier("forget").Select(step => $"{step.Arguments["topic"].Text}{step.Arguments["partition"]}");
        return d.Fields is ["known"] && kafka.Keys.All(name => kafka[name] == ours[name]) && ours.Keys.Except(kafka.Keys).All(forgotten.Contains);
    }

    private static bool SearchByTimeContinuesInTheNextSegment(Difference d) =>
        d.Fields is ["hour", "offset"] && d.Kafka["offset"].Number == -1 && d.Ours["offset"].Number >= d.Ours["start"].Number
        && d.Arguments.Has("hour") && (d.Ours["hour"].Text == "now" || d.Ours["hour"].Number >= d.Arguments["hour"].Number)
        && d.Follows("trim", "delete_records", "clean");

    private static bool StableOffsetIsNeverBelowTheStart(Difference d)
    {
        if (d.Fields is ["known"])
        {
            return d.Ours["known"] == Json.Of(d.Kafka["known"].To<Dictionary<string, long[]>>().ToDictionary(each => each.Key, each => Corrected(each.Value)));
        }

        return d.Fields is [("stable" or "offset") and var name]
            && d.Kafka[name].Number >= 0 && d.Kafka[name].Number < d.Ours[name].Number && d.Ours[name] == d.Ours["start"];

        static long[] Corrected(long[] offsets) => offsets is [var start, var stable, var end] ? [start, Math.Max(start, stable), end] : offsets;
    }

    private static bool DeletedTopicLeavesNoSettings(Difference d)
    {
        if (!d.Follows("recreate") || d.Earlier("recreate", "restart")[^1].Name != "restart")
        {
            return false;
        }

        if (d.Fields is ["batches"])
        {
            return WithoutFlags(d.Kafka) == WithoutFlags(d.Ours);
        }

        return d.Errors is ("INVALID_TIMESTAMP" or "INVALID_RECORD", None) || (d.Fields is ["appended"] && d.Ours["appended"].IsNull);

        static Json WithoutFlags(Json answer) => Json.Of(answer["batches"].Items.Select(batch => batch.Keys.Except(["flags"]).ToDictionary(key => key, key => batch[key])));
    }

    private static bool EmptiedSegmentDelaysNoExpiry(Difference d)
    {
        const int HourColumn = 3;

        // A start that moves although no record has expired resets a consumer, which then skips keys. Only aborted records can expire unseen.
        if (d.Fields is ["start"] && d.Earlier("append").All(step => step.Arguments["writer"].IsNull))
        {
            return false;
        }

        double? retentionMs = d.Arguments["settings"]["retention.ms"].Number;
        bool wasCompacted = d.Earlier("clean").Any(step => step.Arguments["settings"]["cleanup.policy"].Text == "compact");
        var deleted = d.Kafka["records"].Items.Except(d.Ours["records"].Items);
        return retentionMs > 0 && wasCompacted && d.Ours["start"].Number > d.Kafka["start"].Number && d.Ours["end"] == d.Kafka["end"]
            && deleted.All(record => -record[HourColumn].Number * SequenceClient.HourMs > retentionMs);
    }

    private static bool StartStaysBeforeCompactedOffsets(Difference d) =>
        d.Fields is ["start"] && d.Ours["start"].Number < d.Kafka["start"].Number
        && d.Ours["start"].Number == d.Earlier("trim").Max(step => step.Answer["start"].Number);

    private static bool OtherErrorForADeletedTopic(Difference d)
    {
        (Json kafka, Json ours) = (d.Kafka["failures"], d.Ours["failures"]);
        return d.Fields is ["failures"] && kafka.Keys.Union(ours.Keys).All(name => kafka[name] == ours[name] || (IsDeleted(kafka[name]) && IsDeleted(ours[name])));

        static bool IsDeleted(Json error) => error.Text is "UNKNOWN_TOPIC_ID" or "INCONSISTENT_TOPIC_ID" or "UNKNOWN_TOPIC_OR_PARTITION";
    }
}
