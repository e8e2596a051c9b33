using System.Buffers.Binary;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire.Records;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum;

/// <summary>A running controller whose log or snapshot is damaged while another node has yet to fetch it.</summary>
public sealed class MetadataHealingTests
{
    private const int Observer = 4;

    private static string Folder => $"{KRaftFixture.LogDirectory}/{MetadataLog.TopicPartition}";

    public static TheoryData<string> LogDamage => ["record", "length", "magic", "lower offset", "higher offset", "epoch", "zeros", "cut"];

    [Theory]
    [MemberData(nameof(LogDamage))]
    public async Task A_leader_with_a_damaged_log_resigns_and_heals_and_the_observer_gets_every_record(string kind)
    {
        await using KRaftCluster cluster = WithStableLeader(3);
        Start(cluster, 1, 2, 3);
        await AppendAsync(cluster, "first", "marked", "last");
        int leader = await cluster.LeaderAsync();
        int epoch = cluster[leader].Leader.Epoch;
        Damage(cluster.Storages[leader], ".log", kind);

        cluster.Start(Observer);

        await cluster.TopicsAre(Observer, "first", "marked", "last");
        await HealedAsync(cluster, leader);
        Assert.True(cluster[Observer].Leader.Epoch > epoch);
        Assert.Single(cluster.Logs[leader].Lines, line => line.Contains($"{MetadataLog.TopicPartition} is damaged at offset", StringComparison.Ordinal));
        Assert.Single(cluster.Logs[Observer].Lines, line => line.Contains($"the copy of controller {leader} is damaged", StringComparison.Ordinal));
        await RestartsWholeAsync(cluster, leader);
    }

    [Theory]
    [MemberData(nameof(LogDamage))]
    public async Task The_only_voter_keeps_leading_and_heals_its_log(string kind)
    {
        await using KRaftCluster cluster = WithStableLeader(1);
        Start(cluster, 1);
        await AppendAsync(cluster, "first", "marked", "last");
        LeaderAndEpoch leader = cluster[1].Leader;
        Damage(cluster.Storages[1], ".log", kind);

        cluster.Start(Observer);

        await HasAllTopicsAsync(cluster, Observer);
        await HealedAsync(cluster, 1);
        Assert.Equal(leader, cluster[1].Leader);
        await RestartsWholeAsync(cluster, 1);
    }

    [Theory]
    [InlineData(1, "record")]
    [InlineData(1, "cut")]
    [InlineData(1, "removed")]
    [InlineData(3, "record")]
    [InlineData(3, "length")]
    [InlineData(3, "removed")]
    public async Task A_damaged_snapshot_is_written_again(int voters, string kind)
    {
        await using KRaftCluster cluster = WithStableLeader(voters);
        Start(cluster, [.. Enumerable.Range(1, voters)]);
        await AppendAsync(cluster, "first", "marked", "last");
        int leader = await cluster.LeaderAsync();
        using (IMetadataSnapshotWriter writer = cluster[leader].CreateSnapshot(new OffsetAndEpoch(cluster[leader].HighWatermark, cluster[leader].Leader.Epoch), 0)!)
        {
            writer.Append([Topic("first", Id(1)), Topic("marked", Id(2)), Topic("last", Id(3))]);
            writer.Freeze();
        }
        Damage(cluster.Storages[leader], ".checkpoint", kind);

        cluster.Start(Observer);

        await HasAllTopicsAsync(cluster, Observer);
        await HealedAsync(cluster, leader);
        Assert.Single(cluster.Logs[leader].Lines, line => line.StartsWith("The snapshot", StringComparison.Ordinal));
        Assert.Single(cluster.Logs[Observer].Lines, line => line.Contains("cannot read its snapshot", StringComparison.Ordinal));
        await RestartsWholeAsync(cluster, leader);
    }

    [Theory]
    [InlineData("record")]
    [InlineData("magic")]
    public async Task The_only_voter_that_runs_and_has_the_records_heals_and_is_elected_by_one_that_lags(string kind)
    {
        await using KRaftCluster cluster = WithStableLeader(3);
        Start(cluster, 1, 2, 3);
        await AppendAsync(cluster, "first");
        int lagging = (await cluster.LeaderAsync() % 3) + 1;
        await cluster.StopAsync(lagging);
        await AppendAsync(cluster, "marked", "last");
        int leader = await cluster.LeaderAsync();
        await cluster.StopAsync(6 - leader - lagging);
        Damage(cluster.Storages[leader], ".log", kind);

        cluster.Start(lagging);

        await HasAllTopicsAsync(cluster, lagging);
        await HealedAsync(cluster, leader);
        Assert.Null(cluster.Running[leader].Listener.Fatal);
    }

    [Fact]
    public async Task A_controller_that_cannot_write_the_snapshot_keeps_its_log_and_heals_when_it_has_space()
    {
        await using KRaftCluster cluster = WithStableLeader(1);
        Start(cluster, 1);
        await AppendAsync(cluster, "first", "marked", "last");
        Damage(cluster.Storages[1], ".log", "record");
        cluster.Storages[1].IsFull = true;

        cluster.Start(Observer);
        await Eventually.True(() => cluster.Logs[1].Lines.Any(line => line.StartsWith("Writing metadata snapshot", StringComparison.Ordinal)), "a failed snapshot");
        Assert.Contains("00000000000000000000.log", Names(cluster.Storages[1], ".log"));
        cluster.Storages[1].IsFull = false;

        await HasAllTopicsAsync(cluster, Observer);
        await HealedAsync(cluster, 1);
    }

    [Theory]
    [InlineData("magic")]
    [InlineData("zeros")]
    public async Task A_replay_stops_at_a_committed_batch_that_it_cannot_read(string kind)
    {
        using var isDamaged = new ManualResetEventSlim();
        await using KRaftCluster cluster = WithStableLeader(1);
        Start(cluster, 1);
        cluster.Start(Observer);
        RecordingListener listener = cluster.Running[Observer].Listener;
        await Eventually.True(() => listener.TopicsAtStart is not null, "the observer has caught up");
        listener.OnBatch = _ => isDamaged.Wait(TimeSpan.FromSeconds(30));
        await cluster[1].WaitAsync(cluster[1].Append(1, [Topic("first", Id(1))]));
        await cluster.TopicsAre(Observer, "first");
        await cluster[1].WaitAsync(cluster[1].Append(1, [Topic("marked", Id(2))]));
        await Eventually.True(() => cluster[Observer].HighWatermark == cluster[1].HighWatermark, "the observer has the batch");

        Damage(cluster.Storages[Observer], ".log", kind);
        isDamaged.Set();

        await Eventually.True(() => listener.Fatal is not null, "the replay fails");
        Assert.Contains("is damaged at offset", listener.Fatal!.Message, StringComparison.Ordinal);
    }

    private static KRaftCluster WithStableLeader(int voters) => new(voters) { FetchTimeoutMs = 60_000 };

    /// <summary>Starts controllers that keep an image and take snapshots of it, as a node does.</summary>
    private static void Start(KRaftCluster cluster, params int[] ids)
    {
        foreach (int id in ids)
        {
            var loader = new MetadataLoader(_ => { }, _ => { });
            cluster.OnBatch = batch => loader.OnCommitted([batch]);
            cluster.Start(id);
            cluster[id].RequestSnapshot = new SnapshotGenerator(cluster[id], loader, new SnapshotOptions(), SteadyClock.Shared, cluster.Logs[id]).Request;
        }
        cluster.OnBatch = null;
    }

    private static async Task AppendAsync(KRaftCluster cluster, params string[] topics)
    {
        foreach (string topic in topics)
        {
            KRaftQuorum leader = cluster[await cluster.LeaderAsync()];
            Assert.Equal(ProposalOutcome.Committed, await leader.WaitAsync(leader.Append(leader.Leader.Epoch, [Topic(topic, Id(topic[0]))])));
        }
        await Eventually.True(
            () => cluster.Running.Values.All(node => node.Listener.Topics.Contains(topics[^1]) && !node.Quorum.IsListenerBusy), "all nodes have the topics");
    }

    // A snapshot has its own order.
    private static Task HasAllTopicsAsync(KRaftCluster cluster, int id) => Eventually.True(
        () => cluster.Running[id].Listener.Topics.Distinct().Order().SequenceEqual(["first", "last", "marked"]), $"all topics at {id}");

    private static Task HealedAsync(KRaftCluster cluster, int id) => Eventually.True(
        () => cluster.Logs[id].Lines.Any(line => line.EndsWith("is whole again", StringComparison.Ordinal)), $"node {id} has healed");

    private static async Task RestartsWholeAsync(KRaftCluster cluster, int id)
    {
        Assert.Null(cluster.Running[id].Listener.Fatal);
        await cluster.KillAsync(id);
        cluster.Start(id);
        await HasAllTopicsAsync(cluster, id);
        Assert.DoesNotContain(cluster.Logs[id].Lines, line => line.Contains("damaged", StringComparison.Ordinal));
    }

    private static string[] Names(IStorage storage, string suffix) =>
        [.. storage.List(Folder).Select(entry => entry.Name).Where(name => name.EndsWith(suffix, StringComparison.Ordinal)).Order()];

    /// <summary>Damages the batch that has the topic "marked", in the last file of a kind.</summary>
    private static void Damage(IStorage storage, string suffix, string kind)
    {
        string path = $"{Folder}/{Names(storage, suffix)[^1]}";
        if (kind == "removed")
        {
            storage.DeleteFile(path);
            return;
        }
        using IStorageFile file = storage.Open(path, StorageOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        file.Read(bytes, 0);
        int name = bytes.AsSpan().IndexOf("marked"u8);
        int start = 0;
        for (int end = 0; end <= name; end += new RecordBatch(bytes.AsMemory(end)).SizeInBytes)
        {
            start = end;
        }
        Span<byte> batch = bytes.AsSpan(start);
        switch (kind)
        {
            case "record":
                bytes[name] ^= 1;
                break;
            case "lower offset" or "higher offset":
                BinaryPrimitives.WriteInt64BigEndian(batch, BinaryPrimitives.ReadInt64BigEndian(batch) + (kind == "lower offset" ? -1 : 1));
                break;
            case "length":
                batch[9] ^= 1;
                break;
            case "epoch":
                batch[14] ^= 1;
                break;
            case "magic":
                batch[16] ^= 4;
                break;
            case "zeros":
                Array.Clear(bytes);
                break;
            case "cut":
                file.Truncate(name);
                return;
        }
        file.Write(bytes, 0);
    }
}
