using Compat.Wire;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Compares the metrics of three nodes with a known workload.</summary>
public sealed class ClusterMetricsTests : IAsyncDisposable
{
    private const string Replicas = "kafka_server_replicamanager_";
    private const string Controller = "kafka_controller_kafkacontroller_";
    private const string UncleanElections = "kafka_controller_controllerstats_uncleanleaderelections_total";

    private static readonly TopicPartition Staying = new("t", 0);
    private static readonly TopicPartition Moving = new("t", 1);

    private readonly MonitoredCluster _cluster = new();
    private readonly Dictionary<(int Node, string Series), double> _counters = [];

    [Fact]
    public async Task The_metrics_match_the_workload_through_a_reassignment_and_a_failover()
    {
        await _cluster.StartAsync();
        await _cluster.CreateTopicAsync("t", [1, 3], [1, 2]);
        int first = await _cluster.ProduceAsync(Staying, 100);
        int second = await _cluster.ProduceAsync(Moving, 10);
        Assert.Equal(ErrorCode.None, await _cluster.FetchAsync(Staying, 0));
        Assert.Equal(ErrorCode.OffsetOutOfRange, await _cluster.FetchAsync(Staying, 500));
        Dictionary<string, double> sums = new()
        {
            [Traffic("messagesin")] = 110,
            [Traffic("bytesin")] = first + second,
            [Traffic("bytesout")] = first,
            [Traffic("failedproducerequests")] = 0,
            [Traffic("failedfetchrequests")] = 0,
            [Replicas + "partitioncount"] = 4,
            [Replicas + "leadercount"] = 2,
            [Replicas + "underreplicatedpartitions"] = 0,
            [Replicas + "reassigningpartitions"] = 0,
            [Replicas + "offlinereplicacount"] = 0,
            [Replicas + "isrshrinks_total"] = 0,
            [Replicas + "isrexpands_total"] = 0,
            [Controller + "activecontrollercount"] = 1,
            [Controller + "offlinepartitionscount"] = 0,
            [UncleanElections] = 0,
        };
        await ExpectAsync(sums);

        // A follower may fetch a batch twice.
        Assert.True((await _cluster.ScrapeAsync(1))["kafka_server_brokertopicmetrics_replicationbytesout_total"] >= first + second);

        await _cluster.MoveAsync(Moving, [3, 2]);
        sums[Replicas + "isrexpands_total"] = 1;
        await ExpectAsync(sums);

        // A node that applied the move and the stop together would count no shrink.
        await Eventually.True(() => _cluster.Nodes.Running.Values.All(node => node.Parts.Image.Topics.Partition(Moving)?.Leader == 3));
        await _cluster.Nodes.StopAsync(3);
        int third = await _cluster.ProduceAsync(Moving, 5);
        Assert.Equal(ErrorCode.None, await _cluster.FetchAsync(Moving, 0));
        sums[Traffic("messagesin")] += 5;
        sums[Traffic("bytesin")] += third;
        sums[Traffic("bytesout")] += second + third;
        sums[Replicas + "partitioncount"] = 2;
        sums[Replicas + "underreplicatedpartitions"] = 2;
        sums[Replicas + "isrshrinks_total"] = 2;
        sums["kafka_cluster_partition_underreplicated{topic=\"t\",partition=\"1\"}"] = 1;

        // The stopped node had counted the expansion.
        sums[Replicas + "isrexpands_total"] = 0;
        await ExpectAsync(sums);

        // This move cannot finish, but the partition has all its original replicas.
        await _cluster.CreateTopicAsync("waiting", [[1]]);
        await _cluster.MoveAsync(new TopicPartition("waiting", 0), [3]);
        await ExpectAsync(new() { [Replicas + "reassigningpartitions"] = 1, [Replicas + "underreplicatedpartitions"] = 2 });
    }

    [Fact]
    public async Task A_dedicated_controller_is_not_counted_as_a_broker()
    {
        _cluster.Nodes.SetRole(3, "controller");
        await _cluster.Nodes.StartAllAsync();
        string[] ofBrokers = ["kafka_server_kafkaserver_brokerstate", Replicas + "leadercount"];

        Assert.Empty(ofBrokers.Except((await _cluster.ScrapeAsync(1)).Keys));
        Assert.Empty(ofBrokers.Intersect((await _cluster.ScrapeAsync(3)).Keys));
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private static string Traffic(string name) => $"kafka_server_brokertopicmetrics_{name}_total{{topic=\"t\"}}";

    /// <summary>Waits until each series has its sum over the running nodes.</summary>
    private Task ExpectAsync(Dictionary<string, double> sums)
    {
        string[] wrong = [];
        return Eventually.True(
            async () =>
            {
                ILookup<string, double> samples = await ScrapeAllAsync();
                wrong =
                [
                    .. sums.Where(sum => !samples.Contains(sum.Key) || samples[sum.Key].Sum() != sum.Value)
                        .Select(sum => $"{sum.Key} = {sum.Value}, not [{string.Join(" + ", samples[sum.Key])}]"),
                ];
                return wrong.Length == 0;
            },
            () => Task.FromResult(string.Join('\n', wrong)),
            Eventually.Patience,
            TimeSpan.FromMilliseconds(50));
    }

    /// <summary>Fails if a counter has decreased since the last scrape.</summary>
    private async Task<ILookup<string, double>> ScrapeAllAsync()
    {
        List<KeyValuePair<string, double>> all = [];
        foreach (int node in _cluster.Nodes.Running.Keys)
        {
            Dictionary<string, double> samples = await _cluster.ScrapeAsync(node);
            all.AddRange(samples);
            foreach (string series in samples.Keys.Where(name => name.StartsWith("kafka_", StringComparison.Ordinal) && name.Contains("_total", StringComparison.Ordinal)))
            {
                Assert.True(samples[series] >= _counters.GetValueOrDefault((node, series)), $"{series} decreased on node {node}");
                _counters[(node, series)] = samples[series];
            }
        }

        return all.ToLookup(sample => sample.Key, sample => sample.Value);
    }
}
