using static Compat.Sequences.Tests.SequenceClient;

namespace Compat.Sequences.Tests;

internal static class LogPlan
{
    private static readonly (string Name, object?[] Values)[] TopicSettings =
    [
        ("cleanup.policy", ["delete", "compact", "compact,delete", "", null]),
        ("compression.type", ["producer", "uncompressed", "gzip", null]),
        ("index.interval.bytes", [0, 200, null]),
        ("max.message.bytes", [1000, null]),
        ("message.timestamp.after.max.ms", [5 * HourMs, null]),
        ("message.timestamp.before.max.ms", [33 * HourMs / 2, null]),
        ("message.timestamp.type", ["CreateTime", "LogAppendTime", null]),
        ("min.insync.replicas", [2, null]),
        ("segment.ms", [7 * HourMs / 2, null]),
        ("segment.index.bytes", [1024, null]),
    ];

    public static IEnumerable<Step> Steps(Random random)
    {
        string topic = "a";
        yield return Step.Of("create", new { topic, partitions = 2, settings = Settings(random, 2) });
        while (true)
        {
            int partition = random.Weighted((20, 0), (4, 1), (1, 2));
            RecordShape[] records = RandomChoices.Repeat(random.Pick(1, 1, 2, 4), () => Shape(random));
            string codec = random.OneIn(2) ? "none" : random.Pick("gzip", "snappy", "lz4", "zstd");
            int version = random.Pick(3, 7, 8, 9, 11, 12, 13, 13);
            int percent = random.Weighted((1, 0), (1, 100), (1, 120), (5, random.Next(100)));
            int isolation = random.Next(2);
            string producer = random.Letter("ppq");
            yield return random.Weighted(
                (12, Step.Of("produce", new { topic, partition, records, codec, version })),
                (24, Step.Of("produce", new { topic, partition, records, codec, version, producer, gap = random.OneIn(13) ? 2 : 0 })),
                (8, Step.Of("retry", new { topic, partition, producer, back = random.Pick(1, 1, 1, 2, 3, 5, 6) })),
                (2, Step.Of("bump_epoch", new { producer })),
                (12, Step.Of("fetch", new { topic, partition, percent, version = random.Next(4, 19), isolation })),
                (3, Step.Of("consume", new { topic, partition, isolation })),
                (8, Step.Of("list_offset", new { topic, partition, kind = random.OneIn(4) ? MaxTimestamp : -random.Next(1, 7), isolation })),
                (10, Step.Of("list_offset", new { topic, partition, hour = -random.Next(20), isolation, version = random.Next(1, 12) })),
                (3, Step.Of("check_position", new { topic, partition, percent })),
                (3, Step.Of("describe_producers", new { topic, partition })),
                (4, Step.Of("delete_records", new { topic, partition, percent = random.Weighted<int?>((4, percent), (1, null)) })),
                (4, Step.Of("configure", new { topic, settings = Settings(random, random.Pick(1, 2)) })),
                (0.7, Step.Of("recreate", new { topic, partitions = random.Pick(1, 2), settings = Settings(random, 1) })),
                (0.5, Step.Of("grow", new { topic, partitions = random.Pick(2, 3) })),
                (2, Step.Restart));
        }
    }

    private static Dictionary<string, object?> Settings(Random random, int count) =>
        TopicSettings.OrderBy(_ => random.Next()).Take(count).ToDictionary(setting => setting.Name, setting => random.Pick(setting.Values));

    private static RecordShape Shape(Random random) => new(
        random.OneIn(11) ? null : random.Letter("klmnopqrst"),
        random.Weighted<int?>((30, 5), (3, null), (1, 1200)),
        random.Weighted<int?>((40, -random.Next(1, 19)), (1, 3), (1, null)));
}
