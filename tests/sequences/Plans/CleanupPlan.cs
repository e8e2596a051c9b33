using static Compat.Sequences.Tests.SequenceClient;

namespace Compat.Sequences.Tests;

internal static class CleanupPlan
{
    public static IEnumerable<Step> Steps(Random random)
    {
        (string topic, int partition) = (CleanupSteps.Topic, 0);
        string keys = random.Pick("kl", "klmn", "klmnopqrst");
        string?[] writers = random.Pick<string?[]>([null], [null, "v", "w"], ["v", "w"]);
        string[] policies = random.Weighted<string[]>((2, ["compact"]), (1, ["delete"]), (2, ["compact", "delete"]));
        string[] codecs = policies.Contains("delete") ? ["none"] : ["none", "gzip"];
        Dictionary<string, object?> settings = new(CleanupSteps.Idle)
        {
            ["internal.segment.bytes"] = random.Pick(400, 700),
            ["delete.retention.ms"] = random.Pick(0, 24 * HourMs),
            ["segment.ms"] = random.OneIn(3) ? 9 * HourMs / 2 : null,
        };
        yield return Step.Of("create", new { topic, partitions = 1, settings });
        int hour = -80;
        while (true)
        {
            hour = Math.Min(hour + 1, -2);
            RecordShape[] records = RandomChoices.Repeat(
                random.Pick(1, 2, 3), () => new RecordShape(random.Letter(keys), random.Pick<int?>(5, 40, 80, 80, null), hour - random.Pick(0, 0, 0, 9)));
            yield return random.Weighted(
                (50, Step.Of("append", new { topic, partition, records, writer = random.Pick(writers), codec = random.Pick(codecs) })),
                (writers.Length > 1 ? 16 : 0, Step.Of("finish", new { writer = random.Letter("vw"), commit = random.OneIn(2) })),
                (7, Step.Of("clean", new { settings = Limits(random, random.Pick(policies), hour) })),
                (6, Step.Of("consume", new { topic, partition, isolation = 1, percent = random.Next(100), limit = random.Pick(1, Megabyte) })),
                (5, Step.Of("list_offset", new { topic, partition, hour = random.Next(-85, hour + 1), isolation = random.Next(2) })),
                (2, Step.Of("list_offset", new { topic, partition, kind = random.Pick(Earliest, MaxTimestamp) })),
                (1, Step.Of("trim", new { percent = random.Next(100) })),
                (2, Step.Restart));
        }
    }

    private static Dictionary<string, object?> Limits(Random random, string policy, int hour)
    {
        // Records have whole hours, so no record crosses this age during a run.
        int age = (random.Next(-hour - 2, 86) * HourMs) + (HourMs / 2);
        (string name, int value) = policy == "compact"
            ? ("min.compaction.lag.ms", random.Pick(0, 0, age))
            : random.Weighted((2, ("retention.ms", age)), (1, ("retention.bytes", random.Pick(0, 600, 1500))));
        return new() { ["cleanup.policy"] = policy, [name] = value };
    }
}
