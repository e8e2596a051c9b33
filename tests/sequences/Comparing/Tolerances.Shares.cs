namespace Compat.Sequences.Tests;

internal static partial class Tolerances
{
    private const int OffsetColumn = 0;
    private const int DeliveryCountColumn = 2;

    private static bool LatestSkipsNoLaterRecord(Difference d) =>
        d.Earlier("configure_group").FirstOrDefault().Arguments["settings"]["share.auto.offset.reset"].Text == "latest"
        && d.Kafka.Has("records") && d.Kafka["records"].Items is []
        && d.Ours["records"].Items is [_, ..] records && records.All(record => record[DeliveryCountColumn].Number == 1)
        && d.Follows("take", "stall", "drain", "reset", "move") && d.Follows("restart", "close", "replace_topic");

    private static bool DeletedRecordIsNotDelivered(Difference d)
    {
        double start = d.Earlier("delete_records").Max(step => step.Answer["start"].Number) ?? 0;
        Json[] delivered = d.Kafka["records"].Items;
        Json[] kept = [.. delivered.Where(record => record[OffsetColumn].Number >= start)];
        return d.Fields.Contains("records") && kept.Length < delivered.Length && d.Ours["records"].Items.Take(kept.Length).SequenceEqual(kept);
    }

    private static bool ByDurationAlwaysFindsAStart(Difference d) => d.Kafka["errors"].Items is [{ Text: "OFFSET_NOT_AVAILABLE" }] && d.Ours["errors"].Items is [];

    private static bool ProgressIsStoredAtOtherMoments(Difference d) => d.Fields.All(name => name is "start" or "lag")
        && (d.Fields is ["start"] || d.Kafka["start"].Number == -1 || d.Follows("finish", "delete_records", "clean"));

    private static bool DrainedQueueHasLessLag(Difference d)
    {
        (double? kafka, double? ours) = (d.Kafka["lag"].Number, d.Ours["lag"].Number);
        return d.Fields is ["lag"] && (kafka == -1 || (ours >= 0 && ours < kafka && d.Follows("delete_records", "clean")));
    }

    private static bool AcknowledgementBelowTheStartIsIgnored(Difference d) =>
        d.Kafka["errors"].Items is [{ Text: "INVALID_RECORD_STATE" }] && d.Ours["errors"].Items is [] && d.Follows("delete_records") && d.Follows("acknowledge_again");

    private static bool DeletingAbsentOffsetsSucceeds(Difference d) => d.Errors is ("UNKNOWN_TOPIC_OR_PARTITION", None) && !d.Arguments["whole_group"].IsTrue;
}
