using Compat.Client.Admin;
using Compat.Operations.Maintenance;
using Compat.Wire;

namespace Compat.Operations.Tests;

/// <summary>The plans of compat cluster balance and remove, for generated clusters.</summary>
public class ReplicaPlanTests
{
    [Fact]
    public void Balancing_evens_out_each_topic_and_leaves_nothing_for_a_second_run() => TestSeeds.Run(quick: 300, all: 3000, seed =>
    {
        ClusterLayout layout = Generate(new Random(seed), racks: 1);
        var plan = new ReplicaPlan(layout, layout.Brokers);

        plan.Balance();

        AssertKeepsReplicas(layout, plan);
        foreach (IGrouping<string, Placement> topic in plan.Placements.GroupBy(each => each.Partition.Topic))
        {
            int[] counts = [.. layout.Brokers.Select(broker => topic.Count(each => each.Replicas.Contains(broker.Id)))];
            Assert.InRange(counts.Max() - counts.Min(), 0, 1);
        }

        var second = new ReplicaPlan(Apply(layout, plan), layout.Brokers);
        second.Balance();
        Assert.Empty(second.Changes);
    });

    [Fact]
    public void Balancing_puts_no_partition_into_fewer_racks() => TestSeeds.Run(quick: 300, all: 3000, seed =>
    {
        ClusterLayout layout = Generate(new Random(seed), racks: 3);
        var plan = new ReplicaPlan(layout, layout.Brokers);

        plan.Balance();

        AssertKeepsReplicas(layout, plan);
        Assert.All(plan.Placements, each => Assert.InRange(CountRacks(each.Replicas), CountRacks(each.Present.Replicas), int.MaxValue));

        int CountRacks(IEnumerable<int> brokers) => brokers.Select(id => layout.Brokers[id].Rack).Distinct().Count();
    });

    [Fact]
    public void Emptying_copies_only_the_replicas_of_that_broker_or_is_refused() => TestSeeds.Run(quick: 300, all: 3000, seed =>
    {
        ClusterLayout layout = Generate(new Random(seed), racks: 2);
        var plan = new ReplicaPlan(layout, layout.Brokers);
        if (layout.Partitions.Any(each => each.Replicas.Count == layout.Brokers.Count))
        {
            Assert.Throws<MaintenanceException>(() => plan.Empty([0]));
            return;
        }

        plan.Empty([0]);

        AssertKeepsReplicas(layout, plan);
        Assert.DoesNotContain(plan.Placements, each => each.Replicas.Contains(0));
        Assert.Equal(layout.Partitions.Count(each => each.Replicas.Contains(0)), plan.Placements.Sum(each => each.Added.Count()));
    });

    private static void AssertKeepsReplicas(ClusterLayout layout, ReplicaPlan plan) =>
        Assert.Equal(layout.Partitions.Select(each => each.Replicas.Count), plan.Placements.Select(each => each.Replicas.Distinct().Count()));

    private static ClusterLayout Apply(ClusterLayout layout, ReplicaPlan plan) =>
        layout with { Partitions = [.. plan.Placements.Select(each => each.Present with { Replicas = each.Replicas })] };

    /// <summary>Each topic uses only the first few brokers, as if the others had joined later.</summary>
    private static ClusterLayout Generate(Random random, int racks)
    {
        BrokerLayout[] brokers = [.. Enumerable.Range(0, random.Next(1, 8)).Select(id => new BrokerLayout(id, IsRunning: true, $"{id % racks}"))];
        List<PartitionLayout> partitions = [];
        for (int topic = random.Next(6); topic > 0; topic--)
        {
            int[] used = [.. Enumerable.Range(0, random.Next(brokers.Length) + 1)];
            int factor = random.Next(Math.Min(3, used.Length)) + 1;
            for (int index = random.Next(20); index >= 0; index--)
            {
                random.Shuffle(used);
                partitions.Add(new(new TopicPartition($"t{topic}", index), used[0], used[..factor], used[..factor]));
            }
        }

        return new ClusterLayout(brokers, partitions, Quorum: null);
    }
}
