namespace Compat.Sequences.Tests;

internal static class SharePlan
{
    public static IEnumerable<Step> Steps(Random random)
    {
        (string topic, int partition) = (CleanupSteps.Topic, 0);
        string?[] writers = random.OneIn(2) ? [null] : [null, "v", "w"];
        bool compacts = random.OneIn(3);
        Dictionary<string, object?> topicSettings = new(CleanupSteps.Idle) { ["internal.segment.bytes"] = compacts ? 400 : null };
        Dictionary<string, object?> compaction = new() { ["cleanup.policy"] = "compact" };
        Dictionary<string, object?> groupSettings = new(DeliveryLimit(random))
        {
            ["share.auto.offset.reset"] = random.Weighted((4, "earliest"), (1, "latest"), (1, "by_duration:PT5H30M")),
            ["share.isolation.level"] = random.Pick("read_committed", "read_uncommitted"),
        };
        yield return Step.Of("create", new { topic, partitions = 1, settings = topicSettings });
        yield return Step.Of("configure_group", new { settings = groupSettings });
        yield return Step.Of("append", new { topic, partition, records = new RecordShape[] { new("k", 30, -9), new("l", 30, -1) } });
        while (true)
        {
            string worker = random.Letter("xxy");
            RecordShape[] records = RandomChoices.Repeat(random.Pick(1, 2, 4), () => new RecordShape(random.Letter("klmn"), 30, -random.Next(1, 10)));
            Verdict?[] verdicts = RandomChoices.Repeat(
                random.Pick(1, 1, 2, 3), () => random.Weighted<Verdict?>((5, Verdict.Accept), (5, Verdict.Release), (1, Verdict.Reject), (1, Verdict.Renew), (2, null)));
            yield return random.Weighted(
                (26, Step.Of("append", new { topic, partition, records, writer = random.Pick(writers) })),
                (writers.Length > 1 ? 9 : 0, Step.Of("finish", new { writer = random.Letter("vw"), commit = random.OneIn(2) })),
                (24, Step.Of("take", new { worker, most = random.Pick<int?>(null, null, 1, 3) })),
                (20, Step.Of("acknowledge", new { worker, verdicts, inFetch = random.OneIn(2) })),
                (1, Step.Of("acknowledge_again", new { worker })),
                (3, Step.Of("close", new { worker, crash = random.OneIn(2) })),
                (1.5, Step.Of("stall", new { worker })),
                (0.4, Step.Of("replace_topic")),
                (0.7, Step.Of("configure_group", new { settings = DeliveryLimit(random) })),
                (3, Step.Of("drain", new { worker })),
                (5, Step.Of("progress")),
                (2, Step.Of("reset", new { percent = random.Pick(0, 50, 100) })),
                (1, Step.Of("erase", new { wholeGroup = random.OneIn(2) })),
                (0.5, Step.Of("move", new { percent = 0 })),
                (2, Step.Of("delete_records", new { topic, partition, percent = random.Next(101) })),
                (compacts ? 3 : 0, Step.Of("clean", new { settings = compaction })),
                (1.5, Step.Restart));
        }
    }

    private static Dictionary<string, object?> DeliveryLimit(Random random) => new() { ["share.delivery.count.limit"] = random.Pick(2, 3, 5) };
}
