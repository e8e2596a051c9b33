namespace Compat.Sequences.Tests;

internal static class GroupPlan
{
    public static IEnumerable<Step> Steps(Random random, params string[] protocols)
    {
        string[] members = random.OneIn(3) ? ["m", "n", "o"] : ["m", "n"];
        double staticShare = random.Pick(0, 0.5, 1);
        yield return Step.Of("create", new { topic = "a", partitions = 3 });
        yield return Step.Of("create", new { topic = "b", partitions = 1 });
        foreach (string member in members)
        {
            yield return Start(member);
        }

        foreach (string member in Enumerable.Repeat(members, random.Pick(0, 3, 5)).SelectMany(round => round))
        {
            yield return Step.Of("advance", new { member });
        }

        while (true)
        {
            string member = random.Pick(members);
            (string topic, int partition) = (random.Letter("aab"), random.Pick(0, 0, 1, 2));
            int offset = random.Next(1000);
            int? metadata = random.Weighted<int?>((8, 0), (3, 3), (1, null), (0.5, 5000));
            yield return random.Weighted(
                (45, Step.Of("advance", new { member })),
                (3, Step.Of("advance", new { member, lost = true })),
                (3, Step.Of("advance", new { member, busy = true })),
                (4, Start(member)),
                (3, Step.Of("subscribe", new { member, topics = random.Pick("a", "ab", "b") })),
                (4, Step.Of("leave", new { member, returns = random.OneIn(2) })),
                (1, Step.Of("expel", new { instance = member.ToUpperInvariant() })),
                (10, Step.Of("commit", new { member, topic, partition, offset, metadata, version = random.Pick(2, 5, 7, 8, 9, 10), stale = random.OneIn(3) })),
                (3, Step.Of("commit_in_transaction", new { member, topic, partition, offset, metadata, version = random.Pick(5, 6), stale = random.OneIn(2) })),
                (3, Step.Of("commit", new { member = (string?)null, topic, partition, offset, metadata, version = random.Next(2, 11) })),
                (6, Step.Of("committed", new { version = random.Next(1, 11), named = random.OneIn(2) })),
                (2, Step.Of("resume", new { member, stale = random.OneIn(2) })),
                (7, Step.Of("describe")),
                (2, Step.Of("delete_offset", new { topic, partition })),
                (1.5, Step.Of("delete_group")),
                (0.7, Step.Of("recreate", new { topic, partitions = random.Pick(1, 3) })),
                (0.7, Step.Of("grow", new { topic, partitions = 4 })),
                (1.5, Step.Restart));
        }

        Step Start(string member)
        {
            // In a mixed group, the ranges of several dynamic members would follow their random ids.
            bool mustBeStatic = protocols.Length > 1 && member != members[^1];
            string ownInstance = member.ToUpperInvariant();
            return Step.Of("start", new
            {
                member,
                classic = random.Pick(protocols) == "classic",
                topics = random.Pick("a", "a", "ab"),
                instance = mustBeStatic ? ownInstance : random.Weighted<string?>((1 - staticShare, null), (staticShare, ownInstance), (staticShare / 8, "M")),
                version = random.Pick(2, 5, 5, 7, 9, 9),
                assignors = random.Weighted<string[]>((8, ["range"]), (3, ["range", "sticky"]), (1, ["sticky"])),
            });
        }
    }
}
