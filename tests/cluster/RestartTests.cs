using Compat.Clients.Tests.Broker;
using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Histories;
using Compat.Cluster.Tests.Workloads;
using Compat.Load.Failover;
using Compat.Load.Protocol;
using Compat.Wire.Messages;

namespace Compat.Cluster.Tests;

/// <summary>Restarts in quick succession under load: no start hangs, and with retries no producer sees an error.</summary>
[Trait("Needs", "Time")]
public class RestartTests
{
    [Fact]
    public async Task Ten_quick_restarts_leave_a_broker_that_serves_and_producers_without_errors()
    {
        (int unacknowledged, IReadOnlyList<Anomaly> anomalies) = await RunAsync(Mutant.None, FaultScale.Rounds(atLeast: 10));

        Assert.Empty(anomalies);
        Assert.Equal(0, unacknowledged);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_producers_that_see_errors()
    {
        // Only a record that is under way when the broker ends is missed.
        int unacknowledged = 0;
        for (int attempt = 0; attempt < 10 && unacknowledged == 0; attempt++)
        {
            (unacknowledged, _) = await RunAsync(Mutant.NoRetries, rounds: 5);
        }

        Assert.NotEqual(0, unacknowledged);
    }

    private static async Task<(int Unacknowledged, IReadOnlyList<Anomaly> Anomalies)> RunAsync(Mutant mutant, int rounds)
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync();
        await using Workload workload = new(() => broker.Bootstrap, "restarts")
        {
            Configure = config =>
            {
                config.EnableIdempotence = mutant == Mutant.None;
                config.MessageSendMaxRetries = mutant == Mutant.None ? null : 0;
            },
        };
        await workload.CreateTopicAsync();
        workload.Start();
        await workload.ProgressAsync();
        Random random = new(18);
        for (int round = 0; round < rounds; round++)
        {
            if (random.Next(2) == 0)
            {
                broker.Kill();
            }
            else
            {
                Assert.Equal(0, await broker.StopAsync());
            }

            await broker.StartAsync();
            TimeSpan life = TimeSpan.FromMilliseconds(random.Next(1000));
            await Task.Delay(life, TimeProvider.System, TestContext.Current.CancellationToken);
        }

        await workload.ProgressAsync();
        IReadOnlyList<Anomaly> anomalies = await workload.FinishAsync();
        return (workload.Recorder.Count(operation => operation.Outcome != Outcome.Acknowledged), anomalies);
    }

    [Fact]
    public async Task Stopping_and_starting_one_broker_after_the_other_is_no_error_for_producers_that_try_again()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync();
        await using Workload workload = new(() => cluster.Bootstrap, "rolling", partitions: 3) { ReplicationFactor = 3 };
        await workload.CreateTopicAsync();
        workload.Start();
        await workload.ProgressAsync();

        for (int round = 0; round < FaultScale.Rounds(atLeast: 1); round++)
        {
            foreach (ClusterNode node in cluster.Nodes)
            {
                Assert.Equal(0, await node.StopAsync());
                await node.StartAsync();
            }
        }

        await workload.ProgressAsync();
        Assert.Empty(await workload.FinishAsync());
        Assert.DoesNotContain(workload.Recorder.History, operation => operation.Outcome != Outcome.Acknowledged);
    }

    [Fact]
    public async Task After_a_kill_of_all_the_last_node_is_ready_only_when_the_partitions_have_leaders()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync();
        await using (Workload workload = new(() => cluster.Bootstrap, "killed", partitions: 3) { ReplicationFactor = 3 })
        {
            await workload.CreateTopicAsync();
            await ClusterState.WholeAsync(cluster.Node(3).Bootstrap, "killed");
        }

        foreach (ClusterNode node in cluster.Nodes)
        {
            node.Kill();
        }

        await Task.WhenAll(cluster.Node(1).StartAsync(), cluster.Node(2).StartAsync());
        await cluster.Node(3).StartAsync();

        using KafkaConnection connection = await KafkaConnection.OpenAsync(cluster.Node(3).Bootstrap, TestContext.Current.CancellationToken);
        MetadataResponse metadata = await connection.SendAsync(new MetadataRequest { Topics = [new() { Name = "killed" }] }, TestContext.Current.CancellationToken);
        Assert.Equal(3, metadata.Topics[0].Partitions.Count(partition => partition.LeaderId >= 0));
    }

    [Fact]
    public async Task A_directory_of_another_cluster_is_refused_and_left_as_it_is()
    {
        using TemporaryDirectory directory = new();
        string properties = Path.Combine(directory.Path, "meta.properties");
        await File.WriteAllTextAsync(properties, "version=1\ncluster.id=somebody-elses-cluster1\nnode.id=77\ndirectory.id=AAAAAAAAAAAAAAAAAAAAZA\n", TestContext.Current.CancellationToken);
        byte[] before = await File.ReadAllBytesAsync(properties, TestContext.Current.CancellationToken);
        (string file, string[] arguments) = BrokerBinary.Command(null);

        (int exitCode, _, string error) = (await ChildProcess.RunAsync(
            file, [.. arguments, "--override", $"log.dirs={directory.Path}", "--override", "listeners=PLAINTEXT://127.0.0.1:0"])).GetValueOrDefault();

        Assert.Equal(1, exitCode);
        Assert.Contains("belongs to the node 77", error, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllBytesAsync(properties, TestContext.Current.CancellationToken));
        Assert.DoesNotContain(Directory.GetDirectories(directory.Path), path => path.Contains("__cluster_metadata", StringComparison.Ordinal));
    }
}
