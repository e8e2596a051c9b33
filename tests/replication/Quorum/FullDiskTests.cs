using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum;

/// <summary>Devices without room: what cannot be written is refused or waits, no process ends, and all goes on with the room.</summary>
public sealed class FullDiskTests
{
    [Fact]
    public async Task An_only_voter_refuses_what_it_cannot_append_and_nothing_of_it_stays()
    {
        await using var fixture = new KRaftFixture();
        fixture.Start();
        Assert.Equal(ProposalOutcome.Committed, await fixture.Quorum.WaitAsync(fixture.Quorum.Append(1, [Topic("a", Id(1))])));
        long end = fixture.Quorum.HighWatermark;

        fixture.Storage.IsFull = true;
        Proposal refused = fixture.Quorum.Append(1, [Topic("refused", Id(2))]);
        Assert.Equal(ProposalStatus.NoSpace, refused.Status);
        Assert.Equal(ProposalOutcome.NotLeader, await fixture.Quorum.WaitAsync(refused));
        Assert.Throws<StorageFullException>(() => fixture.Quorum.CreateSnapshot(new OffsetAndEpoch(end, 1), 0));
        Assert.DoesNotContain(
            fixture.Storage.List($"{KRaftFixture.LogDirectory}/__cluster_metadata-0"), entry => entry.Name.EndsWith(".part", StringComparison.Ordinal));

        fixture.Storage.IsFull = false;
        Proposal next = fixture.Quorum.Append(1, [Topic("b", Id(3))]);
        Assert.Equal(end, next.LastOffset);
        Assert.Equal(ProposalOutcome.Committed, await fixture.Quorum.WaitAsync(next));
        await fixture.RestartAsync();
        Assert.Equal(["a", "b"], fixture.Listener.Topics);
        Assert.Null(fixture.Listener.Fatal);
    }

    [Fact]
    public async Task A_controller_that_goes_on_with_the_room_knows_what_was_appended_before()
    {
        await using var fixture = new KRaftFixture();
        fixture.Options = fixture.Options with { Voters = [new Voter(1, Uuid.Zero, [])] };
        fixture.ReopenOn(new MemoryStorage(fixture.Time));
        IReadOnlyList<string>? known = null;
        fixture.Listener.OnLeader = leader => known = leader.HasLeader ? fixture.Listener.Topics : known;
        fixture.HoldCommits();
        fixture.Quorum.Append(1, [Topic("a", Id(1))]);

        fixture.Storage.IsFull = true;
        Assert.Null(fixture.Quorum.UpgradeKRaftVersion(1, 1, validateOnly: false));
        Assert.False(fixture.Quorum.Leader.HasLeader);
        fixture.Storage.IsFull = false;
        fixture.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(fixture.Quorum.Leader.HasLeader);
        await QueuedWorkAsync();
        fixture.ReleaseCommits();

        await Eventually.True(() => known is not null, "the controller is told that it leads");
        Assert.Equal(["a"], known);
    }

    [Fact]
    public async Task A_leader_without_room_leaves_the_lead_to_another_and_follows_once_it_has_some()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        int full = await cluster.LeaderAsync();
        int epoch = cluster[full].Leader.Epoch;

        cluster.Storages[full].IsFull = true;
        Assert.Equal(ProposalStatus.NotLeader, cluster[full].Append(epoch, [Topic("refused", Id(2))]).Status);
        int[] others = [.. cluster.Running.Keys.Where(id => id != full)];
        await Eventually.True(() => others.Any(id => cluster[id].Leader.IsLeader(id)), "another leads");
        KRaftQuorum next = cluster[others.Single(id => cluster[id].Leader.IsLeader(id))];
        Assert.Equal(ProposalOutcome.Committed, await next.WaitAsync(next.Append(next.Leader.Epoch, [Topic("b", Id(3))])));
        await Eventually.True(() => cluster[full].IsSuspended && !cluster[full].Leader.HasLeader, "the full node is suspended and has no leader");
        Assert.Equal(long.MaxValue, cluster[full].MetadataStaleUntil);
        Assert.False(cluster[full].IsCurrent);
        Assert.Equal(others, others.Select(_ => cluster[full].GuessLeader().LeaderId).Order());

        cluster.Storages[full].IsFull = false;
        await cluster.TopicsAre(full, "a", "b");
        Assert.InRange(cluster[full].MetadataStaleUntil, 1, long.MaxValue - 1);
        Assert.Null(cluster.Running[full].Listener.Fatal);
    }

    [Fact]
    public async Task Without_room_anywhere_all_wait_and_lead_and_follow_again_with_it()
    {
        await using var cluster = new KRaftCluster(3);
        cluster.Start(1, 2, 3);
        await cluster.AppendAsync("a");
        int leader = await cluster.LeaderAsync();

        foreach (LeverStorage storage in cluster.Storages.Values)
        {
            storage.IsFull = true;
        }
        cluster[leader].Append(cluster[leader].Leader.Epoch, [Topic("refused", Id(2))]);
        await Eventually.True(() => cluster.Running.Values.Count(node => !node.Quorum.Leader.HasLeader) > 1, "there is no majority to elect one");

        foreach (LeverStorage storage in cluster.Storages.Values)
        {
            storage.IsFull = false;
        }
        await cluster.AppendAsync("b");
        foreach (int id in cluster.Running.Keys)
        {
            await cluster.TopicsAre(id, "a", "b");
            Assert.Null(cluster.Running[id].Listener.Fatal);
        }
    }

    /// <summary>What the pool was given before has begun.</summary>
    private static Task QueuedWorkAsync()
    {
        var begun = new TaskCompletionSource();
        ThreadPool.UnsafeQueueUserWorkItem(static begun => begun.SetResult(), begun, preferLocal: false);
        return begun.Task;
    }
}
