namespace Compat.Sequences.Tests;

internal static partial class Tolerances
{
    private static bool FiveBatchesSurviveARestart(Difference d) =>
        d.Errors is (OutOfOrder, None) && d.Follows("restart") && d.Arguments["back"].Number > 1
        && (d.Ours["written"].Number == 0 || d.Earlier("write").Any(write => write.Answer == d.Ours));

    private static bool WriteOfAnEndedTransactionIsNoDuplicate(Difference d) =>
        d.Errors is (None or OutOfOrder, "UNKNOWN_PRODUCER_ID") && d.Kafka["protocol"].Number == 1 && d.Arguments["back"].Number > 1;

    private static bool ReplacedProducerAbortsNothing(Difference d) =>
        d.Kafka["request"].Text == "InitProducerId" && d.Errors is (not None, "PRODUCER_FENCED") && d.Ours["state"].Text == "Ongoing";

    private static bool DuplicateHasNoAppendTime(Difference d) =>
        d.Fields is ["appended"] && d.Kafka["appended"].Text != "now" && d.Ours["appended"] is { IsNull: true } or { Text: "now" };

    private static bool ProducerOutlivesItsRecords(Difference d)
    {
        bool hasUntimedBatch = d.Earlier("produce").Any(step =>
            !step.Arguments["producer"].IsNull && step.Arguments["records"].To<RecordShape[]>().All(record => record.Hour is null));
        if (!d.Follows("restart") || !(hasUntimedBatch || d.Follows("delete_records", "trim", "clean")))
        {
            return false;
        }

        return d.Step.Name switch
        {
            "retry" => d.Kafka["written"].Number > 0 && d.Ours["written"].Number == 0,
            "describe_producers" => !d.Fields.Any(d.Kafka.Has),
            _ => d.Errors is (OutOfOrder, None),
        };
    }

    private static bool LateWriteBlocksNothing(Difference d) =>
        d.Errors is (OutOfOrder, None) && d.Earlier("repeat").Any(step => step.Answer["error"].Text == "INVALID_TXN_STATE");

    private static bool PreviousEpochSurvivesARestart(Difference d)
    {
        string? producer = d.Arguments["producer"].Text;
        string? owner = d.Earlier("start").Select(start => start.Arguments["producer"].Text)
            .LastOrDefault(rival => TransactionSteps.TransactionOf(rival) == TransactionSteps.TransactionOf(producer));
        return d.Kafka["request"].Text == "InitProducerId" && d.Errors is ("PRODUCER_FENCED", None) && d.Follows("restart") && owner == producer;
    }

    private static bool ProducerContinuesInARecreatedTopic(Difference d) =>
        d.Errors is (OutOfOrder, None) && d.Kafka["protocol"].Number == 2 && d.Follows("recreate");
}
