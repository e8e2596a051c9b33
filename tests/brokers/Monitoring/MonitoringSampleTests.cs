using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Runs samples/monitoring in a real Prometheus against three nodes.</summary>
[Trait("Needs", "Time")]
public sealed class MonitoringSampleTests : IAsyncDisposable
{
    private const string Workers = "workers";
    private const string DeadLetters = "dlq.orders";

    private static readonly TopicPartition Orders = new("orders", 0);

    // These ids fall into the three partitions of the offsets topic, so each node coordinates one group.
    private static readonly string[] Groups = ["a", "b", "c"];

    private static readonly string[] SlowAlerts = ["KafkaDiskAlmostFull", "KafkaCertificateExpires", "KafkaLoginsFail"];

    private readonly MonitoredCluster _cluster = new();
    private readonly List<string> _fired = [];

    [Fact]
    public async Task Prometheus_shows_one_cluster_and_fires_each_alert()
    {
        Programs.Require("prometheus");
        await _cluster.StartAsync();
        using var prometheus = new SamplePrometheus([.. _cluster.Nodes.Running.Keys.Select(_cluster.MetricsAddress)]);
        await CreateWorkloadAsync();

        await CheckHealthyClusterAsync(prometheus);
        await CheckBacklogAsync(prometheus);
        await CheckOutageAsync(prometheus);

        Assert.Empty(SamplePrometheus.Alerts.Except(_fired).Except(SlowAlerts));
    }

    [Fact]
    public async Task The_alerts_with_a_slow_cause_fire_for_simulated_series()
    {
        Programs.Require("promtool");
        string file = Path.Combine(Paths.Repository, "samples", "monitoring", "alerts.test.yaml");

        (int exitCode, string output, string error) = (await ChildProcess.RunAsync("promtool", ["test", "rules", file]))!.Value;

        Assert.True(exitCode == 0, output + error);
        Assert.All(SlowAlerts, alert => Assert.Contains(alert, File.ReadAllText(file), StringComparison.Ordinal));
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private async Task CreateWorkloadAsync()
    {
        await _cluster.CreateTopicAsync(Orders.Topic, [1, 2], [2, 3], [3, 1]);
        await _cluster.CreateTopicAsync("unreplicated", [[3]]);
        await _cluster.CreateTopicAsync(DeadLetters, [[1]]);
        await _cluster.ConfigureAsync(ConfigResourceType.Topic, Orders.Topic, "min.insync.replicas", "2");
        await _cluster.ConfigureAsync(ConfigResourceType.Group, Workers, "errors.deadletterqueue.topic.name", DeadLetters);
        await _cluster.ProduceAsync(Orders, 100);
        foreach (string group in Groups)
        {
            await _cluster.CommitAsync(group, Orders, 40);
        }

        var start = new AlterShareGroupOffsetsRequest { GroupId = Workers, Topics = [new() { TopicName = Orders.Topic, Partitions = [new() { StartOffset = 10 }] }] };
        await Eventually.True(async () =>
            await _cluster.Client.SendAsync(Destination.Group(Workers), start) is { ErrorCode: ErrorCode.None, Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] });
    }

    private static async Task CheckHealthyClusterAsync(SamplePrometheus prometheus)
    {
        // With all nodes up, a sum would count a duplicated series three times.
        const string AllUp = " and sum(up) == 3";
        await prometheus.ExpectAsync("sum(kafka_brokers)" + AllUp, 3);
        await prometheus.ExpectAsync("sum(kafka_topic_partitions{topic='orders'})" + AllUp, 3);
        await prometheus.ExpectAsync("sum(kafka_topic_partition_in_sync_replica{topic='orders'})" + AllUp, 6);
        await prometheus.ExpectAsync("sum(kafka_topic_partition_current_offset{topic='orders'})" + AllUp, 100);
        await prometheus.ExpectAsync("sum(kafka_consumergroup_lag{instance='cluster'})", 3 * 60);
        await prometheus.ExpectAsync("kafka_sharegroup_lag_sum", 90);
        await prometheus.ExpectAsync("absent(ALERTS)", 1);

        // Each renamed family has a recording rule.
        await prometheus.ExpectAsync("count(count by (__name__) ({__name__=~'node:.*'})) - count(count by (__name__) ({__name__=~'kafka_.*', instance='cluster'}))", 0);
    }

    private async Task CheckBacklogAsync(SamplePrometheus prometheus)
    {
        await _cluster.ProduceAsync(Orders, 2000);
        await RejectOneRecordAsync();
        await ExpectAlertAsync(prometheus, "KafkaConsumerGroupLag", "consumergroup='a', topic='orders'");
        await ExpectAlertAsync(prometheus, "KafkaShareGroupLag", "consumergroup='workers', topic='orders'");

        // The topic does not accept dead letters yet.
        await ExpectAlertAsync(prometheus, "KafkaDeadLetterWritesFail");
        await _cluster.ConfigureAsync(ConfigResourceType.Topic, DeadLetters, "errors.deadletterqueue.group.enable", "true");
        await ExpectAlertAsync(prometheus, "KafkaDeadLetters");
    }

    private async Task CheckOutageAsync(SamplePrometheus prometheus)
    {
        string stopped = _cluster.MetricsAddress(3);
        await _cluster.Nodes.StopAsync(3);
        await ExpectAlertAsync(prometheus, "KafkaNodeDown", $"instance='{stopped}'");
        await ExpectAlertAsync(prometheus, "KafkaPartitionsOffline", "topic='unreplicated'");
        await ExpectAlertAsync(prometheus, "KafkaPartitionsBelowMinIsr", "topic='orders'");
        await ExpectAlertAsync(prometheus, "KafkaPartitionsUnderReplicated");
        await prometheus.ExpectAsync("kafka_brokers", 2);
        await prometheus.ExpectAsync("kafka_topic_partitions{topic='orders'}", 3);
        await prometheus.ExpectAsync("sum(kafka_consumergroup_lag)", 3 * 2060);

        await _cluster.Nodes.EndAsync(await _cluster.Nodes.LeaderAsync());
        await ExpectAlertAsync(prometheus, "KafkaNoActiveController");
    }

    private async Task ExpectAlertAsync(SamplePrometheus prometheus, string name, string labels = "")
    {
        await prometheus.ExpectAsync($"ALERTS{{alertname='{name}', alertstate='firing', {labels}}}", 1);
        _fired.Add(name);
    }

    private async Task RejectOneRecordAsync()
    {
        const sbyte Reject = 3;
        Assert.True(_cluster.Nodes.Running[1].Parts.Image.Topics.TryGet(Orders.Topic, out TopicImage? topic));
        var leader = new Destination.Leader(Orders);
        var fetch = new ShareFetchRequest
        {
            GroupId = Workers,
            MemberId = "worker",
            MaxWaitMs = 500,
            MinBytes = 1,
            MaxRecords = 1,
            BatchSize = 1,
            Topics = [new() { TopicId = topic.Id, Partitions = [new() { PartitionIndex = Orders.Partition }] }],
        };
        await Eventually.True(async () => await _cluster.Client.SendAsync(leader, fetch) is { Responses: [{ Partitions: [{ AcquiredRecords: [{ FirstOffset: 10 }, ..] }] }] });
        ShareAcknowledgeResponse response = await _cluster.Client.SendAsync(leader, new ShareAcknowledgeRequest
        {
            GroupId = Workers,
            MemberId = fetch.MemberId,
            ShareSessionEpoch = 1,
            Topics = [new() { TopicId = topic.Id, Partitions = [new() { AcknowledgementBatches = [new() { FirstOffset = 10, LastOffset = 10, AcknowledgeTypes = [Reject] }] }] }],
        });
        Assert.Equal(ErrorCode.None, response.Responses[0].Partitions[0].ErrorCode);
    }
}
