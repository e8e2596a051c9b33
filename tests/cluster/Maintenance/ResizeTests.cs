using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Compat.Server.Tests.Hosting;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Maintenance;

/// <summary>compat cluster health, balance and remove, and readiness, beside clients that count records.</summary>
[Trait("Needs", "Time")]
public class ResizeTests
{
    private const string Topic = "orders";
    private const int Partitions = 8;

    [Fact]
    public async Task A_fourth_node_joins_and_leaves_although_a_command_is_killed()
    {
        await using var cluster = ProcessCluster.Create(count: 4, lastVoter: 3);
        await Task.WhenAll(cluster.Nodes.Take(3).Select(node => node.StartAsync()));
        var compat = new Commands("-b", cluster.Node(1).Bootstrap);
        await compat.HealthyAsync(brokers: 3);
        await using Workload workload = await StartWorkloadAsync(cluster);
        await cluster.Node(4).StartAsync();
        await compat.HealthyAsync(brokers: 4);

        string[] plan = (await compat.RunAsync("cluster", "balance", "--dry-run")).Split('\n');
        Assert.Equal(6, plan.Count(line => line.StartsWith(Topic, StringComparison.Ordinal) && line.Split("->")[1].Contains('4', StringComparison.Ordinal)));
        Assert.Equal([8, 8, 8, 0], Count(cluster, partition => partition.Replicas));
        using (ServerProcess slow = compat.Start("cluster", "balance", "--throttle", "1KB"))
        {
            await slow.UntilAsync(() => Count(cluster, partition => partition.Replicas)[3] > 0, "a reassignment");
        }

        await compat.RunAsync("cluster", "balance");
        Assert.Equal([6, 6, 6, 6], Count(cluster, partition => partition.InSyncReplicas));
        Assert.Equal([2, 2, 2, 2], Count(cluster, partition => [partition.Leader]));
        Assert.DoesNotContain("throttled", await compat.RunAsync("configs", "--describe", "--entity-type", "topics"), StringComparison.Ordinal);

        await compat.RunAsync("cluster", "remove", "--id", "4");
        cluster.Node(4).Kill();
        Assert.Equal([8, 8, 8, 0], Count(cluster, partition => partition.InSyncReplicas));
        Assert.Contains("It has 3 brokers", await compat.RunAsync("cluster", "health"), StringComparison.Ordinal);
        Assert.Contains("too few brokers remain", await compat.RefuseAsync("cluster", "remove", "--id", "3"), StringComparison.Ordinal);
        await workload.ProgressAsync();
        Assert.Empty(await workload.FinishAsync());
    }

    [Fact]
    public async Task A_node_with_a_new_disk_is_ready_only_with_its_replicas_and_then_leads_again()
    {
        using var ports = new HeldPorts(3);
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settingsOf: id => new Dictionary<string, string> { ["metrics.port"] = $"{ports[id - 1]}" });
        var compat = new Commands("-b", cluster.Node(1).Bootstrap);
        await compat.HealthyAsync(brokers: 3);
        await using Workload workload = await StartWorkloadAsync(cluster);
        int[] leaders = Count(cluster, partition => [partition.Leader]);

        await cluster.Node(3).StopAsync();
        await Wait.UntilAsync(() => Count(cluster, partition => partition.InSyncReplicas)[2] == 0, "the node has left the in-sync replicas");
        string verdict = await compat.RefuseAsync("cluster", "health");
        Assert.Contains("broker 3 is down", verdict, StringComparison.Ordinal);
        Assert.Contains("broker 3 is down", await compat.RunAsync("status"), StringComparison.Ordinal);
        Assert.Contains("broker 3 is down", await compat.RunAsync("look"), StringComparison.Ordinal);
        Assert.Contains("\"is_healthy\": false", await GetAsync(ports[0], "/v1/cluster/health_overview"), StringComparison.Ordinal);
        Assert.StartsWith("200", await GetAsync(ports[0], "/health/ready"), StringComparison.Ordinal);

        await SetCopyRateAsync(compat, "1");
        await compat.RunAsync("configs", "--alter", "--topic", Topic, "--add-config", "leader.replication.throttled.replicas=*");
        Directory.Delete(cluster.Node(3).DataDirectory, recursive: true);
        await cluster.Node(3).StartAsync();
        await Wait.UntilAsync(async () => (await GetAsync(ports[2], "/health/ready")).Contains("still catching up", StringComparison.Ordinal), () => Task.FromResult(cluster.Output));

        await SetCopyRateAsync(compat, "100000000");
        await Wait.UntilAsync(async () => (await GetAsync(ports[2], "/health/ready")).StartsWith("200", StringComparison.Ordinal), () => Task.FromResult(cluster.Output));
        Assert.Equal(Partitions, Count(cluster, partition => partition.InSyncReplicas, askedNode: 3)[2]);
        await Wait.UntilAsync(() => Count(cluster, partition => [partition.Leader]).SequenceEqual(leaders), "the node leads again");
        Assert.Empty(await workload.FinishAsync());
    }

    private static Task<string> SetCopyRateAsync(Commands compat, string rate) =>
        compat.RunAsync("configs", "--alter", "--entity-type", "brokers", "--entity-default", "--add-config", $"leader.replication.throttled.rate={rate}");

    private static async Task<string> GetAsync(int port, string path)
    {
        using var http = new HttpClient();
        using HttpResponseMessage response = await http.GetAsync(new Uri($"http://127.0.0.1:{port}{path}"));
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    private static async Task<Workload> StartWorkloadAsync(ProcessCluster cluster)
    {
        var workload = new Workload(() => cluster.Node(1).Bootstrap, Topic, Partitions) { ReplicationFactor = 3 };
        await workload.CreateTopicAsync();
        workload.Start();
        await workload.ProgressAsync(writes: 400);
        return workload;
    }

    /// <summary>For each node, the number of partitions that name it.</summary>
    private static int[] Count(ProcessCluster cluster, Func<PartitionMetadata, int[]> brokersOf, int askedNode = 1)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Node(askedNode).Bootstrap }).SetLogHandler((_, _) => { }).Build();
        List<PartitionMetadata> partitions = admin.GetMetadata(Topic, Wait.Limit).Topics[0].Partitions;
        return [.. cluster.Nodes.Select(node => partitions.Count(partition => brokersOf(partition).Contains(node.Id)))];
    }
}
