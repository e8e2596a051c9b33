using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum;

[Trait("Needs", "Time")]
public sealed class KRaftClusterTests
{
    [Fact]
    public async Task Three_nodes_elect_one_and_replicate_what_it_appends()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        await cluster.AppendAsync("b");
        foreach (int id in cluster.Running.Keys)
        {
            await cluster.TopicsAre(id, "a", "b");
        }
        QuorumDescription described = cluster[await cluster.LeaderAsync()].Describe();
        Assert.Equal([1, 2, 3], described.Voters.Select(voter => voter.NodeId).Order());

        // The leader learns a follower's offset only from its next fetch.
        await Eventually.True(async () => cluster[await cluster.LeaderAsync()].Describe().Voters.Count(voter => voter.LogEndOffset > 0) == 3);
    }

    [Fact]
    public async Task Nodes_whose_directories_have_the_voters_need_no_setting_for_them()
    {
        await using var cluster = new KRaftCluster(3) { IsFormattedWithVoters = true };
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();
        await cluster.KillAsync(leader);
        await cluster.AppendAsync("b");
        cluster.Start(leader);
        await cluster.TopicsAre(leader, "a", "b");
        Assert.All(cluster.Running.Values, node => Assert.Equal(1, node.Quorum.KRaftVersion));
    }

    [Fact]
    public async Task A_leader_that_stops_in_good_order_or_at_once_is_replaced_and_nothing_is_lost()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        var topics = new List<string>();
        for (int round = 0; round < 4; round++)
        {
            topics.Add($"topic-{round}");
            await cluster.AppendAsync(topics[^1]);
            int leader = await cluster.LeaderAsync();
            await (round % 2 == 0 ? cluster.StopAsync(leader) : cluster.KillAsync(leader));
            topics.Add($"without-{leader}-{round}");
            await cluster.AppendAsync(topics[^1]);
            cluster.Start(leader);
            await cluster.TopicsAre(leader, [.. topics]);
        }
    }

    [Fact]
    public async Task An_observer_follows_and_is_described()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3, 4);
        await cluster.AppendAsync("a");
        await cluster.TopicsAre(4, "a");
        QuorumDescription described = cluster[await cluster.LeaderAsync()].Describe();
        Assert.Equal([4], described.Observers.Select(observer => observer.NodeId));
    }

    [Fact]
    public async Task A_node_with_an_empty_disk_begins_with_the_leaders_snapshot()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        await cluster.AppendAsync("b");
        int leader = await cluster.LeaderAsync();
        KRaftQuorum quorum = cluster[leader];
        var id = new OffsetAndEpoch(quorum.HighWatermark, quorum.Leader.Epoch);
        using (IMetadataSnapshotWriter writer = quorum.CreateSnapshot(id, 5_000)!)
        {
            writer.Append([Topic("a", Id(1)), Topic("b", Id(2))]);
            writer.Freeze();
        }
        int other = cluster.Running.Keys.First(each => each != leader);
        await cluster.StopAsync(other);
        cluster.Wipe(other);
        cluster.Start(other);
        await cluster.AppendAsync("c");
        await cluster.TopicsAre(other, "a", "b", "c");
        Assert.Contains($"snapshot {id}", cluster.Running[other].Listener.Events);
        await cluster.StopAsync(other);
        cluster.Start(other);
        await cluster.TopicsAre(other, "a", "b", "c");
    }

    [Fact]
    public async Task After_a_restart_a_snapshot_counts_only_together_with_the_log_behind_it()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        await cluster.TopicsAre(1, "a");
        KRaftQuorum quorum = cluster[1];
        using (IMetadataSnapshotWriter writer = quorum.CreateSnapshot(new OffsetAndEpoch(quorum.HighWatermark, quorum.Leader.Epoch), 5_000)!)
        {
            writer.Append([Topic("a", Id(1))]);
            writer.Freeze();
        }
        await cluster.AppendAsync("b");
        await cluster.TopicsAre(1, "a", "b");
        foreach (int id in new[] { 1, 2, 3 })
        {
            await cluster.StopAsync(id);
        }

        // Alone it cannot know whether "b" was committed, only that it may have been.
        cluster.Start(1);
        Assert.Null(cluster.Running[1].Listener.TopicsAtStart);

        cluster.Start(2, 3);
        await cluster.TopicsAre(1, "a", "b");
        await Eventually.True(() => cluster.Running[1].Listener.TopicsAtStart is not null, "node 1 knows what is committed");
        Assert.Equal(["a", "b"], cluster.Running[1].Listener.TopicsAtStart);
    }

    [Fact]
    public async Task A_node_that_is_busy_with_the_past_leaves_the_lead_to_one_that_can_decide()
    {
        using var isDone = new ManualResetEventSlim();
        await using var cluster = new KRaftCluster(3) { OnBatch = _ => isDone.Wait(TimeSpan.FromMinutes(2)) };
        cluster.Start(1, 2);
        await cluster.LeaderAsync();

        cluster.OnBatch = null;
        cluster.Start(3);

        await Eventually.True(() => cluster.Running[3].Listener.Events.Any(told => told.StartsWith("leader 3 ", StringComparison.Ordinal)), "node 3 leads and knows it");
        isDone.Set();
        await cluster.AppendAsync("a");
        await cluster.TopicsAre(1, "a");
    }

    [Fact]
    public async Task A_leader_that_is_cut_off_commits_nothing_and_is_replaced()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();
        int[] others = [.. cluster.Running.Keys.Where(id => id != leader)];
        foreach (int other in others)
        {
            cluster.Network.Cut($"node{leader}", $"node{other}");
            cluster.Network.Cut($"node{other}", $"node{leader}");
        }
        Proposal lost = cluster[leader].Append(cluster[leader].Leader.Epoch, [Topic("lost", Id(7))]);
        Assert.Equal(ProposalOutcome.OutcomeUnknown, await cluster[leader].WaitAsync(lost));
        await Eventually.True(() => others.Any(id => cluster[id].Leader.IsLeader(id)), "a new leader");
        cluster.Network.Heal();
        await cluster.AppendAsync("b");
        await cluster.TopicsAre(leader, "a", "b");
    }
}
