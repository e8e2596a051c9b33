using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Compat.Load.Protocol;
using Compat.Log.Tests.Faults;
using Compat.Wire.Messages;
using Confluent.Kafka;
using ErrorCode = Compat.Wire.ErrorCode;

namespace Compat.Cluster.Tests;

/// <summary>
/// One of three brokers comes back with log directories that are not what it left, while everything goes on. Each time it has to copy what it lacks,
/// and be in sync with all of its replicas again.
/// </summary>
[Trait("Needs", "Time")]
public class ChangedDirectoryTests
{
    private const int Count = 3;
    private const int Partitions = 6;
    private const string Topic = "kept";

    [Fact]
    public async Task A_broker_copies_what_its_directories_lack_and_nothing_acknowledged_is_lost()
    {
        using HeldPorts ports = new(2 * Count);
        InProcessBroker[] brokers = await StartAsync(ports);
        try
        {
            string bootstrap = string.Join(',', brokers.Select(broker => broker.Bootstrap));
            using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = bootstrap }).Build();
            await using Workload workload = new(() => bootstrap, Topic, Partitions) { ReplicationFactor = Count };
            await workload.CreateTopicAsync(("min.insync.replicas", "2"));
            workload.Start();
            await workload.ProgressAsync();
            InProcessBroker changed = brokers[^1];
            SimulatedDisk backup = changed.Disk.AfterKill();

            await AfterAsync("one directory is empty", disk => disk.DeleteDirectory("/b"));
            await AfterAsync("both are empty", disk => Array.ForEach(["/a", "/b"], disk.DeleteDirectory));
            await AfterAsync("the metadata log is missing", disk => disk.DeleteDirectory("/a/__cluster_metadata-0"));
            await AfterAsync("meta.properties is missing", disk => Array.ForEach(["/a/meta.properties", "/b/meta.properties"], path => Assert.True(disk.DeleteFile(path))));
            await changed.StopAsync(backup);
            await AfterAsync("a backup was restored", _ => { });
            await MoveAsync(changed);
            Assert.Empty(await workload.FinishAsync());

            async Task AfterAsync(string what, Action<SimulatedDisk> change)
            {
                await changed.StopAsync();
                change(changed.Disk);
                await changed.StartAsync();
                await Wait.UntilAsync(() => InSync(admin) == Partitions, () => $"all replicas are in sync after {what}\n{string.Join('\n', changed.Log.Lines.TakeLast(40))}");
                await workload.ProgressAsync();
            }
        }
        finally
        {
            await Task.WhenAll(brokers.Select(broker => broker.DisposeAsync().AsTask()));
        }
    }

    // All replicas into one directory, and all into the other, as they lead and follow.
    private static async Task MoveAsync(InProcessBroker broker)
    {
        using KafkaConnection connection = await KafkaConnection.OpenAsync(broker.Bootstrap);
        foreach (string directory in (string[])["/a", "/b"])
        {
            AlterReplicaLogDirsResponse response = await connection.SendAsync(new AlterReplicaLogDirsRequest
            {
                Dirs = [new() { Path = directory, Topics = [new() { Name = Topic, Partitions = [.. Enumerable.Range(0, Partitions)] }] }],
            });
            Assert.All(response.Results.Single().Partitions, partition => Assert.Equal(ErrorCode.None, partition.ErrorCode));
            await Wait.UntilAsync(
                () => Enumerable.Range(0, Partitions).All(partition => broker.Disk.DirectoryExists($"{directory}/{Topic}-{partition}")),
                () => $"all replicas are in {directory}\n{string.Join('\n', broker.Log.Lines.TakeLast(40))}");
        }
    }

    private static int InSync(IAdminClient admin) =>
        admin.GetMetadata(Topic, Wait.Limit).Topics.Single().Partitions.Count(partition => partition.InSyncReplicas.Length == Count);

    private static Task<InProcessBroker[]> StartAsync(HeldPorts ports)
    {
        string voters = string.Join(',', Enumerable.Range(1, Count).Select(id => $"{id}@127.0.0.1:{ports[Count + id - 1]}"));
        return Task.WhenAll(Enumerable.Range(1, Count).Select(id => InProcessBroker.StartAsync(
        [
            "cluster.id=BrokersOfOneProcess_ab",
            $"node.id={id}",
            "process.roles=broker,controller",
            $"controller.quorum.voters={voters}",
            "controller.listener.names=CONTROLLER",
            $"listeners=PLAINTEXT://127.0.0.1:{ports[id - 1]},CONTROLLER://127.0.0.1:{ports[Count + id - 1]}",
            "log.dirs=/a,/b",
        ])));
    }
}
