using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Tests.Quorum;

/// <summary>Voters that come and go while the quorum runs (KIP-853), over the wire and on disks.</summary>
[Trait("Needs", "Time")]
public sealed class KRaftVotersTests
{
    [Fact]
    public async Task Controllers_join_a_quorum_of_one_and_go_on_without_the_first()
    {
        await using var cluster = new KRaftCluster(1) { IsFormattedWithVoters = true, Controllers = 3 };
        cluster.Start(1);
        await cluster.AppendAsync("a");
        cluster.Start(2, 3);
        await cluster.AddVoterAsync(2);
        await cluster.AddVoterAsync(3);
        await cluster.VotersAre(1, 2, 3);
        await cluster.KillAsync(1);
        await cluster.AppendAsync("b");
        await cluster.TopicsAre(2, "a", "b");
        await cluster.RemoveVoterAsync(1, cluster.DirectoryOf(1));
        await cluster.AppendAsync("c");

        // It does not know yet that it votes no more, and finds out.
        cluster.Start(1);
        await cluster.VotersAre(2, 3);
        await cluster.TopicsAre(1, "a", "b", "c");
        Assert.NotEqual(1, await cluster.LeaderAsync());
        QuorumDescription described = cluster[await cluster.LeaderAsync()].Describe();
        Assert.Equal(cluster.DirectoryOf(1), Assert.Single(described.Observers).DirectoryId);
        Assert.All(described.Voters, voter => Assert.Equal((cluster.DirectoryOf(voter.NodeId), $"node{voter.NodeId}"), (voter.DirectoryId, voter.Endpoints[0].Host)));
    }

    [Fact]
    public async Task A_leader_that_is_removed_is_followed_by_another()
    {
        await using var cluster = new KRaftCluster(3) { IsFormattedWithVoters = true };
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();
        await cluster.RemoveVoterAsync(leader, cluster.DirectoryOf(leader));
        await cluster.VotersAre([.. new[] { 1, 2, 3 }.Except([leader])]);
        await cluster.AppendAsync("b");
        Assert.NotEqual(leader, await cluster.LeaderAsync());
        await cluster.TopicsAre(leader, "a", "b");
    }

    [Fact]
    public async Task The_last_voter_confirms_the_removal_of_its_leader()
    {
        await using var cluster = new KRaftCluster(2) { IsFormattedWithVoters = true };
        cluster.Start(1, 2);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();
        var request = new RemoveRaftVoterRequest { ClusterId = null, VoterId = leader, VoterDirectoryId = cluster.DirectoryOf(leader) };

        Assert.Equal(ErrorCode.None, (await cluster[leader].RemoveRaftVoterAsync(request, 0)).ErrorCode);

        await cluster.AppendAsync("b");
        await cluster.TopicsAre(leader, "a", "b");
    }

    [Fact]
    public async Task A_follower_that_becomes_the_only_voter_stores_the_fetched_records_of_earlier_epochs()
    {
        await using var cluster = new KRaftCluster(2) { IsFormattedWithVoters = true };
        cluster.Start(1, 2);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();
        int follower = 3 - leader;
        await cluster.KillAsync(follower);
        var request = new RemoveRaftVoterRequest { ClusterId = null, VoterId = leader, VoterDirectoryId = cluster.DirectoryOf(leader) };
        Assert.NotEqual(ErrorCode.None, (await cluster[leader].RemoveRaftVoterAsync(request, 0)).ErrorCode);
        await cluster.VotersAre(follower);

        // The former leader is elected again, and one response brings its removal and its new epoch.
        cluster.Start(follower);
        await Eventually.True(() => cluster[leader].Leader.LeaderId == follower, "the only voter leads");
        await cluster.AppendAsync("b");
        await cluster.TopicsAre(follower, "a", "b");
    }

    [Fact]
    public async Task Controllers_that_join_by_themselves_do_so_again_with_a_new_disk()
    {
        await using var cluster = new KRaftCluster(1) { IsFormattedWithVoters = true, Controllers = 3, JoinByThemselves = true };
        cluster.Start(1, 2, 3);
        await cluster.VotersAre(1, 2, 3);
        await cluster.AppendAsync("a");
        await cluster.StopAsync(3);
        cluster.Wipe(3);
        cluster.Start(3);
        await Eventually.True(
            () => cluster[1].Describe().Voters.Any(voter => (voter.NodeId, voter.DirectoryId) == (3, cluster.DirectoryOf(3))), "controller 3 votes with its new disk");
        await cluster.TopicsAre(3, "a");
    }

    [Fact]
    public async Task Voters_of_the_settings_go_over_to_the_log_and_change_from_then_on()
    {
        await using var cluster = new KRaftCluster(3) { Controllers = 4 };
        cluster.Start(1, 2, 3, 4);
        await cluster.AppendAsync("a");
        Assert.All(cluster.Running.Values, node => Assert.Equal(0, node.Quorum.KRaftVersion));
        await Eventually.True(
            () => cluster.Running.Values.Any(node => node.Quorum.UpgradeKRaftVersion(node.Quorum.Leader.Epoch, 1, validateOnly: false) is null), "all voters have introduced themselves");
        await cluster.AppendAsync("b");
        await Eventually.True(() => cluster.Running.Values.All(node => node.Quorum.KRaftVersion == 1), "kraft.version 1 everywhere");
        await cluster.AddVoterAsync(4);
        await cluster.VotersAre(1, 2, 3, 4);
        foreach (int id in new[] { 1, 2, 3, 4 })
        {
            await cluster.StopAsync(id);
        }

        // The settings still name the first three.
        cluster.Start(1, 2, 4);
        await cluster.AppendAsync("c");
        await cluster.VotersAre(1, 2, 3, 4);
    }

    [Fact]
    public async Task Requests_for_another_cluster_or_to_another_node_are_refused()
    {
        await using var cluster = new KRaftCluster(3) { IsFormattedWithVoters = true };
        cluster.Start(1, 2, 3);
        int leader = await cluster.LeaderAsync();
        int other = (leader % 3) + 1;
        AddRaftVoterResponse strange = await cluster[leader].AddRaftVoterAsync(new AddRaftVoterRequest { ClusterId = "another" }, 1);
        Assert.Equal((ErrorCode.InconsistentClusterId, "The given id \"another\" doesn't match the cluster id \"cluster\""), (strange.ErrorCode, strange.ErrorMessage));
        RemoveRaftVoterResponse misled = await cluster[other].RemoveRaftVoterAsync(new RemoveRaftVoterRequest { ClusterId = null, VoterId = other, VoterDirectoryId = cluster.DirectoryOf(other) }, 0);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, misled.ErrorCode);
        Assert.NotNull(misled.ErrorMessage);
        UpdateRaftVoterResponse old = await cluster[leader].UpdateRaftVoterAsync(new UpdateRaftVoterRequest { ClusterId = null, CurrentLeaderEpoch = 0, VoterId = other }, 0);
        Assert.Equal((ErrorCode.FencedLeaderEpoch, leader, $"node{leader}"), (old.ErrorCode, old.CurrentLeader.LeaderId, old.CurrentLeader.Host));
    }
}
