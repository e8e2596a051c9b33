using static Compat.Sequences.Tests.SequenceClient;

namespace Compat.Sequences.Tests;

internal static class TransactionPlan
{
    public static IEnumerable<Step> Steps(Random random)
    {
        int[] protocols = random.Pick<int[]>([1], [2], [1, 2]);
        (string current, string former) = ("p", "q");
        Dictionary<string, object?> settings = new() { ["internal.segment.bytes"] = random.OneIn(2) ? 400 : null };
        yield return Step.Of("create", new { topic = "a", partitions = 2, settings });
        yield return Step.Of("create", new { topic = "b", partitions = 1 });
        yield return Step.Of("start", new { producer = current, protocol = random.Pick(protocols) });
        yield return Step.Of("start", new { producer = "r", protocol = random.Pick(protocols) });
        while (true)
        {
            string producer = random.Weighted((6, current), (1, former), (3, "r"));
            (string topic, int partition) = random.Weighted((6, ("a", 0)), (2, ("a", 1)), (2, ("b", 0)));
            int percent = random.Pick(0, random.Next(100));
            Step step = random.Weighted(
                (26, Step.Of("write", new { producer, topic, partition, count = random.Pick(1, 2) })),
                (9, Step.Of("send_offset", new { producer, topic, partition, offset = random.Next(1000) })),
                (16, Step.Of("end", new { producer, commit = !random.OneIn(3) })),
                (7, Step.Of("repeat", new { producer, back = random.Pick(1, 1, 1, 1, 2, 3, 4) })),
                (4, Step.Of("start", new { producer = former, protocol = random.Pick(protocols), timeout = random.OneIn(7) ? 2000 : LongTransactionMs })),
                (3, Step.Of("recover", new { producer })),
                (3, Step.Of("append", new { topic, partition, records = new RecordShape[] { new("k", 5, 0) } })),
                (2, Step.Of("commit_plainly", new { topic, partition, offset = random.Next(1000) })),
                (12, Step.Of("consume", new { topic, partition, isolation = random.Pick(1, 1, 1, 0), percent, limit = random.Pick(1, 200, Megabyte) })),
                (2, Step.Of("list_offset", new { topic, partition, kind = Latest, isolation = 1 })),
                (8, Step.Of("committed", new { version = random.Next(7, 11), stable = random.OneIn(2), named = random.OneIn(2) })),
                (5, Step.Of("describe", new { transaction = TransactionSteps.TransactionOf(producer) })),
                (2, Step.Of("open_transactions", new { topic, partition })),
                (1.5, Step.Of("delete_records", new { topic, partition, percent = random.Next(110) })),
                (0.7, Step.Of("recreate", new { topic = "b", partitions = 1 })),
                (0.7, Step.Of("delete_group")),
                (0.7, Step.Of("delete_offset", new { topic, partition })),
                (2, Step.Restart));
            if (step.Name == "start")
            {
                (current, former) = (former, current);
            }

            yield return step;
        }
    }
}
