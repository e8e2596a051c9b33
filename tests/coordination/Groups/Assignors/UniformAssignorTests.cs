using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Assignors;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Assignors;

public sealed class UniformAssignorTests
{
    [Fact]
    public void A_second_member_takes_half_and_the_first_keeps_the_rest()
    {
        var topics = new TestTopics();
        Uuid topic = topics.Add(6);
        GroupAssignment first = new UniformAssignor().Assign(new GroupSpec([Member("a", [topic])]), topics);
        Assert.Equal([0, 1, 2, 3, 4, 5], first.Members["a"][topic]);

        GroupAssignment second = new UniformAssignor().Assign(
            new GroupSpec([Member("b", [topic]), Member("a", [topic], first.Members["a"])]), topics);
        Assert.Equal(3, second.Members["a"].PartitionCount);
        Assert.Equal(first.Members["a"].Except(second.Members["a"]), second.Members["b"]);
    }

    [Fact]
    public void Members_keep_their_lowest_partitions_and_get_adjacent_ones()
    {
        var topics = new TestTopics();
        Uuid topic = topics.Add(6);
        IReadOnlyDictionary<string, PartitionSet<Uuid>> assigned = new Dictionary<string, PartitionSet<Uuid>>();
        string Assign(params string[] ids)
        {
            assigned = new UniformAssignor().Assign(new GroupSpec([.. ids.Select(id => Member(id, [topic], assigned.GetValueOrDefault(id)))]), topics).Members;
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
