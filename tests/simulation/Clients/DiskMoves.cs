using Compat.Replication.Metadata;
using Compat.Simulation.Compaction;
using Compat.Simulation.Nodes;
using Compat.Simulation.Trimming;
using Compat.Wire.Messages;

namespace Compat.Simulation.Clients;

/// <summary>Keeps moving replicas between the two disks of their brokers.</summary>
internal sealed class DiskMoves(SimulationContext context) : IPart
{
    private static readonly string[] Topics = [SimulationContext.Topic, TableWrites.Topic, TrimmedTopic.Name, TopicName.ConsumerOffsets];

    public async Task RunAsync()
    {
        var client = new ClusterClient(context, context.NextClient(), "mover");
        while (!context.IsEnding)
        {
            await client.PauseAsync(100, 1_500);
            string path = client.Random.Next(2) == 0 ? SimulatedBroker.FirstDisk : SimulatedBroker.SecondDisk;
            string topic = Topics[client.Random.Next(Topics.Length)];
            var move = new AlterReplicaLogDirsRequest { Dirs = [new() { Path = path, Topics = [new() { Name = topic, Partitions = [client.Random.Next(2)] }] }] };
            (await client.AskAnyAsync(ClusterClient.Request(move))).Dispose();
        }
    }

    /// <summary>The checks of the moved topics cover it.</summary>
    public Task CheckAsync(Driver driver) => Task.CompletedTask;
}
