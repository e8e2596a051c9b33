using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Assignors;

public sealed class UniformAssignorTests
{
    [Fact]
    public void A_second_member_takes_half_and_the_first_keeps_the_rest()
    {
        var topics = new TestTopics();
        Uuid topic = topics.Add(6);
        Dictionary<string, PartitionSet<Uuid>> first = new UniformAssignor().Assign([Member("a", [topic])], topics);
        Assert.Equal([0, 1, 2, 3, 4, 5], first["a"][topic]);

        Dictionary<string, PartitionSet<Uuid>> second = new UniformAssignor().Assign(
            [Member("b", [topic]), Member("a", [topic], first["a"])], topics);
        Assert.Equal(3, second["a"].PartitionCount);
        Assert.Equal(first["a"].Except(second["a"]), second["b"]);
    }

    [Fact]
    public void Members_keep_their_lowest_partitions_and_get_adjacent_ones()
    {
        var topics = new TestTopics();
        Uuid topic = topics.Add(6);
        IReadOnlyDictionary<string, PartitionSet<Uuid>> assigned = new Dictionary<string, PartitionSet<Uuid>>();
        string Assign(params string[] ids)
        {
            assigned = new UniformAssignor().Assign([.. ids.Select(id => Member(id, [topic], assigned.GetValueOrDefault(id)))], topics);
            return string.Join(" | ", ids.Select(id => string.Join(' ', assigned[id][topic])));
        }

        Assert.Equal("0 1 2 3 4 5", Assign("a"));
        Assert.Equal("0 1 2 | 3 4 5", Assign("a", "b"));
        Assert.Equal("0 1 | 3 4 | 2 5", Assign("a", "b", "c"));
        Assert.Equal("0 1 2 | 3 4 5", Assign("x", "y"));
    }

    private static MemberSpec Member(string id, Uuid[] topics, PartitionSet<Uuid>? assigned = null) =>
        new(id, null, null, topics, assigned ?? PartitionSet<Uuid>.Empty);
}
