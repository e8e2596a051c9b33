using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Assignors;

/// <summary>What holds for every assignment, over random lives of groups. A failure names the seed.</summary>
public sealed class AssignorPropertyTests
{
    private const int Seeds = 40;
    private const int Changes = 12;

    public static TheoryData<string, bool, bool> Groups => new MatrixTheoryData<string, bool, bool>(["uniform", "range"], [true, false], [true, false]);

    [Theory]
    [MemberData(nameof(Groups))]
    public void Each_partition_has_one_owner_who_reads_its_topic_and_a_second_assignment_changes_nothing(string assignor, bool equal, bool racks) =>
        ForEachSeed(assignor, equal, racks, (group, _) =>
        {
            Uuid[] read = [.. group.Members.SelectMany(member => member.SubscribedTopicIds).Distinct().Where(topic => group.Topics.PartitionCount(topic) > 0)];
            (Uuid, int)[] expected = [.. read.SelectMany(topic => Enumerable.Range(0, group.Topics.PartitionCount(topic)).Select(partition => (topic, partition)))];
            Assert.Equal(expected.Order(), group.Members.SelectMany(Partitions).Order());
            Assert.All(group.Members, member => Assert.All(member.Assigned, topic => Assert.Contains(topic.Key, member.SubscribedTopicIds)));

            var before = group.Members.ToDictionary(member => member.MemberId, member => member.Assigned);
            Dictionary<string, PartitionSet<Uuid>> again = group.Assign();
            Assert.All(before, member => Assert.Same(member.Value, again[member.Key]));
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Uniform_shares_of_members_with_equal_subscriptions_differ_by_one_at_most(bool racks) =>
        ForEachSeed("uniform", equal: true, racks, (group, _) =>
            Assert.InRange(group.Members.Max(member => member.Assigned.PartitionCount) - group.Members.Min(member => member.Assigned.PartitionCount), 0, 1));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nobody_has_two_more_than_somebody_who_could_take_one_of_them(bool racks) =>
        ForEachSeed("uniform", equal: false, racks, (group, _) =>
        {
            foreach (MemberSpec heavy in group.Members)
            {
                // Over others, too: who reads a topic of the one before it passes on what it has itself.
                var reached = new HashSet<MemberSpec> { heavy };
                var givers = new Queue<MemberSpec>([heavy]);
                while (givers.TryDequeue(out MemberSpec? giver))
                {
                    foreach (MemberSpec taker in group.Members.Where(member => giver.Assigned.Any(topic => member.SubscribedTopicIds.Contains(topic.Key))))
                    {
                        Assert.True(taker.Assigned.PartitionCount >= heavy.Assigned.PartitionCount - 1);
                        if (reached.Add(taker))
                        {
                            givers.Enqueue(taker);
                        }
                    }
                }
            }
        });

    [Fact]
    public void Only_what_a_member_has_too_much_moves() =>
        ForEachSeed("uniform", equal: true, racks: false, (group, before) =>
        {
            int partitions = group.Members.Sum(member => member.Assigned.PartitionCount);
            int kept = group.Members.Sum(member => before.TryGetValue(member.MemberId, out PartitionSet<Uuid>? had) ? had.Intersect(member.Assigned).PartitionCount : 0);
            int keepable = group.Members
                .Select(member => before.GetValueOrDefault(member.MemberId)?.Where((topic, partition) => partition < group.Topics.PartitionCount(topic)).PartitionCount ?? 0)
                .OrderDescending()
                .Select((had, place) => Math.Min(had, (partitions / group.Members.Count) + (place < partitions % group.Members.Count ? 1 : 0)))
                .Sum();
            Assert.Equal(keepable, kept);
        });

    [Fact]
    public void No_exchange_would_let_more_partitions_be_read_within_their_rack() =>
        ForEachSeed("uniform", equal: true, racks: true, (group, _) =>
        {
            int near = group.Members.Sum(member => Partitions(member).Count(partition => IsNear(group, member, partition)));
            Assert.Equal(new NearestAssignment(group).Count(), near);
        });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Ranges_are_unbroken_and_the_same_for_topics_of_one_size(bool racks) =>
        ForEachSeed("range", equal: true, racks, (group, _) =>
        {
            foreach (MemberSpec member in group.Members)
            {
                Assert.All(member.Assigned, topic => Assert.Equal(topic.Partitions.Length - 1, topic.Partitions[^1] - topic.Partitions[0]));
                foreach (IGrouping<int, Uuid> alike in group.Topics.Ids.GroupBy(group.Topics.PartitionCount))
                {
                    Assert.Single(alike.Select(topic => string.Join(' ', member.Assigned[topic])).Distinct());
                }
            }
        });

    internal static bool IsNear(RandomGroup group, MemberSpec member, (Uuid Topic, int Partition) partition) =>
        member.RackId is { } rack && group.Topics.Racks(partition.Topic, partition.Partition).Contains(rack);

    private static IEnumerable<(Uuid Topic, int Partition)> Partitions(MemberSpec member) =>
        member.Assigned.SelectMany(topic => topic.Partitions.Select(partition => (topic.Key, partition)));

    private static void ForEachSeed(string assignor, bool equal, bool racks, Action<RandomGroup, Dictionary<string, PartitionSet<Uuid>>> check)
    {
        TestSeeds.Run(quick: 8, all: Seeds, seed =>
        {
            var group = new RandomGroup(new Random(seed), assignor == "range" ? new RangeAssignor() : new UniformAssignor(), equal, racks);
            for (int change = 0; change < Changes; change++)
            {
                group.Change();
                var before = group.Members.ToDictionary(member => member.MemberId, member => member.Assigned);
                group.Assign();
                try
                {
                    check(group, before);
                }
                catch (Exception error)
                {
                    throw new InvalidOperationException($"seed {seed}, change {change}: {error.Message}", error);
                }
            }
        });
    }
}
