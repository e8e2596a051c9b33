namespace Compat.Replication.Tests.Quorum;

/// <summary>Whether a node knows that it has the latest metadata.</summary>
[Trait("Needs", "Time")]
public sealed class CurrentMetadataTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_is_current_only_while_it_is_part_of_a_majority(bool survivorLeads)
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();
        await Eventually.True(() => cluster.Running.Keys.All(id => cluster[id].IsCurrent), "all nodes are current");

        int survivor = cluster.Running.Keys.First(id => id == leader == survivorLeads);
        foreach (int id in cluster.Running.Keys.Where(id => id != survivor).ToArray())
        {
            await cluster.KillAsync(id);
        }

        await Eventually.True(() => !cluster[survivor].IsCurrent, "the last node is not current");
    }
}
