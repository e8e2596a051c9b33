using Compat.Coordination.Groups.Offsets;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups;

public sealed class OffsetIndexTests
{
    [Fact]
    public void The_indexes_find_the_same_offsets_as_a_scan()
    {
        var random = new Random(1);
        var table = new OffsetTable();
        var open = new OpenTransactionOffsets();
        for (int step = 0; step < 1_000; step++)
        {
            table.Set(NextKey(), Offset(step));
            table.Remove(NextKey());
            open.Add(random.Next(5), NextKey(), Offset(step));
            open.Remove(NextKey());
            open.Take(random.Next(15));

            (string group, string topic, _) = NextKey();
            Assert.True(table.OfTopic(topic).ToHashSet().SetEquals(table.All.Where(entry => entry.Key.Topic == topic)));
            Assert.True(open.OfTopic(topic).ToHashSet().SetEquals(open.All.Where(entry => entry.Key.Topic == topic)));
            Assert.True(open.KeysOf(group).ToHashSet().SetEquals(open.All.Select(entry => entry.Key).Where(key => key.Group == group)));
        }

        OffsetKey NextKey() => new($"g{random.Next(3)}", $"t{random.Next(3)}", random.Next(2));
    }

    [Fact]
    public void Finding_the_offsets_of_a_topic_allocates_nothing_for_other_groups()
    {
        long few = BytesOfLookup(otherGroups: 20);
        Assert.InRange(BytesOfLookup(otherGroups: 2_000), 0, 2 * few);
    }

    private static long BytesOfLookup(int otherGroups)
    {
        var table = new OffsetTable();
        table.Set(new OffsetKey("reader", "t", 0), Offset(1));
        for (int index = 0; index < otherGroups; index++)
        {
            table.Set(new OffsetKey($"g{index}", "other", 0), Offset(1));
        }

        Assert.Single(table.OfTopic("t"));
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Single(table.OfTopic("t"));
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static CommittedOffset Offset(long offset) => new(offset, -1, "", 0, -1, Uuid.Zero, offset);
}
