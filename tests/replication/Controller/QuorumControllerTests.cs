using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Tests.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

public class QuorumControllerTests
{
    private readonly InMemoryCluster _cluster = new() { Bootstrap = [Feature("metadata.version", 33), Feature("soon.version", 1)] };
    private readonly FakeTimeProvider _time = new();
    private int _incarnations;

    [Fact]
    public async Task A_new_log_begins_with_the_bootstrap_records_in_a_transaction_but_for_features_that_are_missing_here()
    {
        Node node = await StartAsync();
        Assert.Equal((short)33, node.Loader.Image.Features.LevelOf("metadata.version"));
        string[] types = [.. _cluster.Committed.SelectMany(batch => batch.Records).Select(record => record.Message.GetType().Name)];
        Assert.Equal(["BeginTransactionRecord", "FeatureLevelRecord", "EndTransactionRecord", "RegisterBrokerRecord", "BrokerRegistrationChangeRecord"], types);
    }

    [Fact]
    public async Task A_new_cluster_with_eligible_leader_replicas_has_one_minimum_in_sync_that_of_its_first_controller()
    {
        _cluster.Bootstrap = new MetadataQuorumOptions { NodeId = 1, LogDirectory = "", DirectoryId = Id(1) }.BootstrapRecords;
        Node node = await StartAsync(minInsyncReplicas: 2);
        Assert.Equal(1, node.Loader.Image.Features.LevelOf(FeatureCatalog.EligibleLeaderReplicas));
        Assert.Equal("2", node.Loader.Image.Configs.Of(ConfigResource.BrokerDefault)["min.insync.replicas"]);

        await node.Quorum.DisposeAsync();
        Node again = await StartAsync(minInsyncReplicas: 3);
        Assert.Equal("2", again.Loader.Image.Configs.Of(ConfigResource.BrokerDefault)["min.insync.replicas"]);
    }

    [Fact]
    public async Task A_new_controller_gives_stored_topics_of_three_replicas_the_default_minimum_unless_it_has_its_own()
    {
        Node earlier = await StartAsync();
        earlier.Quorum.Append(1, TopicOf("stored", Id(9), 1, 1, 2, 3));
        await earlier.Quorum.DisposeAsync();

        Node next = Make(1);
        next.Quorum.Start(next.Loader);
        await Eventually.True(() => next.Loader.Image.Configs.HasDefaultMinimum("stored"));
        await next.Quorum.DisposeAsync();

        Node configured = await StartAsync(minInsyncReplicas: 1);
        Assert.False(configured.Loader.Image.Configs.HasDefaultMinimum("stored"));
    }

    [Fact]
    public async Task A_restarted_controller_goes_on_with_the_log()
    {
        Node node = await StartAsync();
        await CreateAsync(node, "a");
        int firstEpoch = node.Loader.Image.Topics.Partition(new TopicPartition("a", 0))!.LeaderEpoch;
        await node.Quorum.DisposeAsync();

        Node again = await StartAsync();
        Assert.Single(_cluster.Committed.SelectMany(batch => batch.Records), record => record.Message is FeatureLevelRecord);
        Assert.Equal(ErrorCode.TopicAlreadyExists, await CreateAsync(again, "a"));
        PartitionRegistration partition = again.Loader.Image.Topics.Partition(new TopicPartition("a", 0))!;
        Assert.Equal((1, firstEpoch + 2), (partition.Leader, partition.LeaderEpoch));
    }

    [Fact]
    public async Task A_transaction_that_a_crash_cut_off_is_aborted_first()
    {
        Node node = await StartAsync();
        node.Quorum.Append(1, [Of(new BeginTransactionRecord { Name = "cut off" }), Topic("half", Id(9))]);
        await node.Quorum.DisposeAsync();

        Node again = await StartAsync();
        Assert.Equal(ErrorCode.None, await CreateAsync(again, "whole"));
        Assert.Equal(["whole"], again.Loader.Image.Topics.ByName.Keys);
    }

    [Fact]
    public async Task An_answer_comes_when_its_records_are_committed_and_applied()
    {
        Node node = await StartAsync();
        _cluster.HoldCommits();
        Task<ErrorCode> creation = CreateAsync(node, "a");
        Assert.False(creation.IsCompleted);
        Assert.Equal(0, node.Loader.Image.Topics.Count);
        _cluster.ReleaseCommits();
        Assert.Equal(ErrorCode.None, await creation);
        Assert.True(node.Loader.Image.Topics.TryGet("a", out _));
    }

    [Fact]
    public async Task A_decision_follows_what_is_not_committed_yet_and_its_answer_waits_for_it()
    {
        Node node = await StartAsync();
        _cluster.HoldCommits();
        Task<ErrorCode> first = CreateAsync(node, "a");
        Task<ErrorCode> second = CreateAsync(node, "a");
        Assert.False(second.IsCompleted);
        _cluster.ReleaseCommits();
        Assert.Equal((ErrorCode.None, ErrorCode.TopicAlreadyExists), (await first, await second));
    }

    [Fact]
    public async Task A_wait_for_a_commit_has_the_time_of_its_request()
    {
        Node node = await StartAsync();
        _cluster.HoldCommits();
        ValueTask<CreateTopicsResponse> creation = node.Controller.HandleAsync(Request("a", timeoutMs: 1_000));
        _time.Advance(TimeSpan.FromMilliseconds(1_001));
        Assert.Equal(ErrorCode.RequestTimedOut, (await creation).Topics[0].ErrorCode);
    }

    [Fact]
    public async Task Who_does_not_lead_decides_nothing()
    {
        Node leader = await StartAsync();
        Node other = Make(2);
        other.Quorum.Start(other.Loader);
        Assert.False(other.Controller.IsActive);
        Assert.Equal(ErrorCode.NotController, await CreateAsync(other, "a"));
        Assert.Equal(ErrorCode.NotController, (await other.Controller.HandleAsync(new AllocateProducerIdsRequest())).ErrorCode);
        Assert.Equal(ErrorCode.None, await CreateAsync(leader, "a"));
        Assert.True(other.Loader.Image.Topics.TryGet("a", out _));
    }

    [Fact]
    public async Task A_leader_replaced_before_its_records_commit_says_that_nothing_happened()
    {
        Node leader = await StartAsync();
        Node other = Make(2);
        other.Quorum.Start(other.Loader);
        leader.Quorum.Isolate();
        Task<ErrorCode> lost = CreateAsync(leader, "lost");
        _cluster.Elect(other.Quorum);
        leader.Quorum.Heal();
        Assert.Equal(ErrorCode.NotController, await lost);
        Assert.False(leader.Loader.Image.Topics.TryGet("lost", out _));
        Assert.True(other.Controller.IsActive);
        Assert.Equal(ErrorCode.None, await CreateAsync(other, "kept"));
        Assert.True(leader.Loader.Image.Topics.TryGet("kept", out _));
    }

    [Fact]
    public async Task A_broken_disk_leaves_the_outcome_unknown()
    {
        Node node = await StartAsync();
        _cluster.HoldCommits();
        Task<ErrorCode> creation = CreateAsync(node, "a");
        node.Quorum.Fail(new IOException());
        Assert.Equal(ErrorCode.RequestTimedOut, await creation);
    }

    [Fact]
    public async Task Producer_ids_are_never_given_twice_over_restarts()
    {
        Node node = await StartAsync();
        AllocateProducerIdsResponse first = await AllocateAsync(node);
        await node.Quorum.DisposeAsync();
        Node again = await StartAsync();
        Assert.Equal(first.ProducerIdStart + 1_000, (await AllocateAsync(again)).ProducerIdStart);
    }

    [Fact]
    public async Task A_thousand_topics_of_ten_partitions_fit_one_request()
    {
        Node node = await StartAsync();
        var request = new CreateTopicsRequest();
        request.Topics.AddRange(Enumerable.Range(0, 1_000).Select(n => new CreateTopicsRequest.CreatableTopic
        {
            Name = "topic-" + n,
            NumPartitions = 10,
            ReplicationFactor = 1,
        }));
        CreateTopicsResponse response = await node.Controller.HandleAsync(request);
        Assert.All(response.Topics, topic => Assert.Equal(ErrorCode.None, topic.ErrorCode));
        Assert.Equal(10_000, node.Loader.Image.Topics.PartitionCount);
    }

    [Fact]
    public async Task Topics_asked_for_are_created_with_what_they_need()
    {
        Node node = await StartAsync();
        var creator = new AutoTopicCreator(
            new ControllerChannel(node.Controller, () => node.Quorum.Leader, _ => null, new NoPeers()), node.Loader, new AutoTopicOptions { InternalTopics = [Offsets(replicas: 1)] }, _time, NullLogger<AutoTopicCreator>.Instance);
        IReadOnlyDictionary<string, ErrorCode> results = await creator.CreateAsync(["a", "__consumer_offsets", "b ad", "__transaction_state", "a"]);

        Assert.Equal(ErrorCode.None, results["a"]);
        Assert.Equal(ErrorCode.InvalidTopicException, results["b ad"]);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, results["__transaction_state"]);
        Assert.Equal(5, node.Loader.Image.Topics.ByName.GetValueOrDefault("__consumer_offsets")!.Partitions.Length);
        Assert.Equal("compact", node.Loader.Image.Configs.Of(ConfigResource.Topic("__consumer_offsets"))["cleanup.policy"]);
        Assert.Equal(ErrorCode.None, (await creator.CreateAsync(["a"]))["a"]);
    }

    [Fact]
    public async Task A_topic_asked_for_is_what_this_broker_says_and_not_waited_for_without_end()
    {
        Node node = await StartAsync();
        var creator = new AutoTopicCreator(
            new ControllerChannel(node.Controller, () => node.Quorum.Leader, _ => null, new NoPeers()), node.Loader, new AutoTopicOptions { Partitions = 7, ReplicationFactor = 1 }, _time, NullLogger<AutoTopicCreator>.Instance);
        Assert.Equal(ErrorCode.None, (await creator.CreateAsync(["a"]))["a"]);
        Assert.Equal(7, node.Loader.Image.Topics.ByName.GetValueOrDefault("a")!.Partitions.Length);

        // The controller says that it is there, but this image never has it, as of a topic that was deleted at once.
        Node other = Make(2);
        var waiting = new AutoTopicCreator(
            new ControllerChannel(node.Controller, () => node.Quorum.Leader, _ => null, new NoPeers()), other.Loader, new AutoTopicOptions(), _time, NullLogger<AutoTopicCreator>.Instance);
        Task<IReadOnlyDictionary<string, ErrorCode>> asked = waiting.CreateAsync(["a"]).AsTask();
        Assert.False(asked.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await asked)["a"]);
    }

    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(2, 1, 2)]
    [InlineData(4, 1, 3)]
    // The other voter has not registered yet: its replicas are added when it comes.
    [InlineData(2, 3, 2)]
    [InlineData(3, 3, 3)]
    public async Task Offsets_have_as_many_replicas_as_the_cluster_has_room_for_if_nobody_says(int brokers, int voters, int replicas)
    {
        Node node = await StartAsync();
        for (int id = 2; id <= brokers; id++)
        {
            long epoch = (await node.Controller.HandleAsync(Registrations.Request(id), 4)).BrokerEpoch;
            await node.Controller.HandleAsync(new BrokerHeartbeatRequest { BrokerId = id, BrokerEpoch = epoch, CurrentMetadataOffset = epoch });
        }

        var creator = new AutoTopicCreator(
            new ControllerChannel(node.Controller, () => node.Quorum.Leader, _ => null, new NoPeers()), node.Loader, new AutoTopicOptions { Voters = voters, InternalTopics = [Offsets()] }, _time, NullLogger<AutoTopicCreator>.Instance);
        await creator.CreateAsync(["__consumer_offsets"]);

        Assert.Equal(replicas, node.Loader.Image.Topics.ByName.GetValueOrDefault("__consumer_offsets")?.Partitions[0].Replicas.Length);
    }

    [Fact]
    public async Task That_a_topic_cannot_be_created_is_said_once_however_often_clients_ask()
    {
        Node node = await StartAsync();
        var warnings = new Warnings();
        var creator = new AutoTopicCreator(
            new ControllerChannel(node.Controller, () => node.Quorum.Leader, _ => null, new NoPeers()), node.Loader, new AutoTopicOptions { InternalTopics = [Offsets(replicas: 3)] }, _time, warnings);
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await creator.CreateAsync(["__consumer_offsets"]))["__consumer_offsets"]);
        }

        Assert.Contains("__consumer_offsets", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal(ErrorCode.None, (await creator.CreateAsync(["a"]))["a"]);
        await creator.CreateAsync(["__consumer_offsets"]);
        Assert.Equal(2, warnings.Count);
    }

    private static InternalTopic Offsets(short? replicas = null) =>
        new(TopicName.ConsumerOffsets, 5, replicas, new Dictionary<string, string> { ["cleanup.policy"] = "compact" });

    private async Task<Node> StartAsync(int minInsyncReplicas = 0)
    {
        Node node = Make(1, minInsyncReplicas);
        node.Quorum.Start(node.Loader);
        BrokerRegistrationResponse registered = await node.Controller.HandleAsync(Registrations.Request(1, incarnation: ++_incarnations), 4);
        Assert.Equal(ErrorCode.None, registered.ErrorCode);
        BrokerHeartbeatResponse heartbeat = await node.Controller.HandleAsync(
            new BrokerHeartbeatRequest { BrokerId = 1, BrokerEpoch = registered.BrokerEpoch, CurrentMetadataOffset = registered.BrokerEpoch });
        Assert.False(heartbeat.IsFenced);
        return node;
    }

    private static async Task<AllocateProducerIdsResponse> AllocateAsync(Node node) =>
        await node.Controller.HandleAsync(new AllocateProducerIdsRequest { BrokerId = 1, BrokerEpoch = node.Loader.Image.Cluster.Brokers[1].Epoch });

    private Node Make(int id, int minInsyncReplicas = 0)
    {
        InMemoryQuorum quorum = _cluster.Node(id);
        QuorumController? controller = null;
        var loader = new MetadataLoader(leader => controller!.OnLeaderChange(leader), _ => { });
        var options = new ControllerOptions
        {
            NodeId = id,
            ClusterId = "cluster",
            Log = new() { MinInsyncReplicas = Math.Max(1, minInsyncReplicas) },
            StartupMinInsyncReplicas = minInsyncReplicas,
        };
        controller = new QuorumController(options, quorum, loader, new TestConfigs(), _time, new Random(id));
        return new Node(quorum, loader, controller);
    }

    private static CreateTopicsRequest Request(string name, int timeoutMs = 30_000) => new()
    {
        TimeoutMs = timeoutMs,
        Topics = [new() { Name = name, NumPartitions = 1, ReplicationFactor = 1 }],
    };

    private static async Task<ErrorCode> CreateAsync(Node node, string name) =>
        (await node.Controller.HandleAsync(Request(name))).Topics[0].ErrorCode;

    private sealed class NoPeers : IPeers
    {
        public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null) => throw new InvalidOperationException();
    }

    private sealed record Node(InMemoryQuorum Quorum, MetadataLoader Loader, QuorumController Controller);

    private sealed class Warnings : List<string>, ILogger<AutoTopicCreator>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }
}
