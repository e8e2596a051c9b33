using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Health;
using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Cluster.Tests;

/// <summary>All three nodes end at once, and only two return.</summary>
[Trait("Needs", "Time")]
public class TotalOutageTests
{
    private const string UnflushedLine = "acknowledged without flushing for orders";

    [Fact]
    public async Task A_majority_that_has_flushed_goes_on_and_loses_nothing()
    {
        await using ProcessCluster cluster = await StartAsync(flushMessages: 1);
        await using Workload workload = new(() => cluster.Bootstrap, "orders", partitions: 3) { ReplicationFactor = 3 };
        await workload.CreateTopicAsync(("min.insync.replicas", "2"));
        workload.Start();
        await workload.ProgressAsync();

        await LoseThirdNodeInOutageAsync(cluster);

        await workload.ProgressAsync();
        Assert.Empty(await workload.FinishAsync());
        Assert.DoesNotContain(UnflushedLine, cluster.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_majority_that_has_not_flushed_says_why_it_waits()
    {
        await using ProcessCluster cluster = await StartAsync(flushMessages: long.MaxValue);
        await using Workload workload = new(() => cluster.Bootstrap, "orders", partitions: 3) { ReplicationFactor = 3 };
        await workload.CreateTopicAsync(("min.insync.replicas", "2"));
        workload.Start();
        await workload.ProgressAsync();

        await LoseThirdNodeInOutageAsync(cluster);

        await Wait.UntilAsync(() => cluster.Output.Contains("and broker 3 does not run. To elect a running replica", StringComparison.Ordinal), () => cluster.Output);
        Assert.Single(cluster.Node(1).Lines, line => line.Contains(UnflushedLine, StringComparison.Ordinal));
        Assert.Matches("^ready, but [0-9]+ partitions have no leader", await StatusAsync(cluster.Node(1)));
        await cluster.StartAllAsync();
        await workload.ProgressAsync();
        Assert.Empty(await workload.FinishAsync());
    }

    [Fact]
    public async Task No_seed_elects_a_replica_that_lacks_records_or_lets_a_flushed_one_wait()
    {
        int[] seeds = TestSeeds.Select(quick: 6, all: FaultScale.Rounds(60), first: 1);

        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", "scenario=total-outages", "--seed", $"{seeds[0]}", "--seeds", $"{seeds.Length}"]);

        Assert.True(exitCode == 0, text);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task A_replica_that_wrongly_claims_to_have_flushed_is_found()
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(
            ["--set", "scenario=total-outages", "--mutant", "false-flush-claim", "--seeds", "200", "--until-failure"]);

        Assert.True(exitCode == 1, text);
        Assert.Matches("FAILED seed .*(that were written|has a leader, although|had not flushed)", text);
    }

    private static Task<ProcessCluster> StartAsync(long flushMessages) =>
        ProcessCluster.StartAsync(settings: new Dictionary<string, string> { ["log.flush.interval.messages"] = $"{flushMessages}" });

    private static async Task LoseThirdNodeInOutageAsync(ProcessCluster cluster)
    {
        await Wait.UntilAsync(() => cluster.Nodes.All(node => File.Exists(Path.Combine(node.DataDirectory, "last-run"))), () => "each node has recorded its run");

        // Suspended nodes cannot react to each other's end.
        foreach (ClusterNode node in cluster.Nodes)
        {
            node.Suspend();
        }

        foreach (ClusterNode node in cluster.Nodes)
        {
            node.Kill();
        }

        await Task.WhenAll(cluster.Node(1).StartAsync(), cluster.Node(2).StartAsync());
    }

    private static async Task<string> StatusAsync(ClusterNode node)
    {
        var address = new Uri($"tcp://{node.Bootstrap}");
        using StringWriter output = new();
        await HealthCommand.RunAsync([new ListenerEndpoint("PLAINTEXT", SecurityProtocol.Plaintext, address.Host, address.Port)], output, HostMachine.Time);
        return output.ToString();
    }
}
