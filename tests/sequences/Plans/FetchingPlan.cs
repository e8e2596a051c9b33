using static Compat.Sequences.Tests.SequenceClient;

namespace Compat.Sequences.Tests;

internal static class FetchingPlan
{
    public static IEnumerable<Step> Steps(Random random)
    {
        yield return Step.Of("create", new { topic = "a", partitions = 2 });
        yield return Step.Of("create", new { topic = "b", partitions = 2 });
        foreach (char consumer in "cd")
        {
            yield return Step.Of("open", new { consumer, version = random.Pick(7, 10, 11, 12, 13, 16, 17, 18), isolation = random.Next(2) });
            foreach ((string topic, int partition) in RandomChoices.Repeat(3, () => Place(random)))
            {
                yield return Step.Of("seek", new { consumer, topic, partition, percent = 0, limit = Megabyte });
            }
        }

        while (true)
        {
            string consumer = random.Letter("cccd");
            (string topic, int partition) = Place(random);
            var records = Enumerable.Repeat(new RecordShape("k", random.Pick(5, 100), -1), random.Pick(1, 2));
            yield return random.Weighted(
                (38, Step.Of("poll", new { consumer, limit = random.Pick(1, 200, 500, Megabyte, Megabyte), keep = !random.OneIn(8) })),
                (26, Step.Of("append", new { topic, partition, records, writer = random.Pick<string?>(null, null, null, "v", "w") })),
                (8, Step.Of("finish", new { writer = random.Letter("vw"), commit = random.OneIn(2) })),
                (9, Step.Of("seek", new { consumer, topic, partition, percent = random.Pick(0, 0, 50, 100, 150), limit = random.Pick(1, 200, Megabyte, Megabyte) })),
                (4, Step.Of("forget", new { consumer, topic, partition })),
                (3, Step.Of("wake", new { consumer, topic, partition })),
                (4, Step.Of("delete_records", new { topic, partition, percent = random.Pick(30, 60, 100) })),
                (1, Step.Of("lose_response", new { consumer })),
                (1, Step.Of("reconnect", new { consumer, resume = random.OneIn(2) })),
                (3, Step.Of("refresh", new { consumer })),
                (1, Step.Of("recreate", new { topic, partitions = random.Pick(1, 2, 3) })),
                (0.4, Step.Of("delete", new { topic = "b" })),
                (1, Step.Of("grow", new { topic, partitions = 3 })),
                (0.5, Step.Restart));
        }
    }

    private static (string Topic, int Partition) Place(Random random) => (random.Letter("aab"), random.Weighted((8, 0), (6, 1), (1, 2)));
}
