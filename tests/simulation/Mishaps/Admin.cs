using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Mishaps;

/// <summary>An operator's requests. Each is repeated until it succeeds.</summary>
internal sealed class Admin(Application application)
{
    private const sbyte TopicResource = 2;

    public Task ConfigureAsync(string topic, string name, string value) => application.AskAsync(
        null,
        () => new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, Configs = [new() { Name = name, Value = value }] }],
        },
        response => response.Responses[0].ErrorCode == ErrorCode.None);

    public Task ReassignAsync(TopicPartition partition, List<int> replicas) => application.AskAsync(
        null,
        () => new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, Replicas = replicas }] }],
        },
        response => response is { ErrorCode: ErrorCode.None, Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] });

    /// <summary>Asks a single broker to move a log.</summary>
    public Task MoveAsync(TopicPartition partition, string directory) => application.AskAsync(
        null,
        () => new AlterReplicaLogDirsRequest { Dirs = [new() { Path = directory, Topics = [new() { Name = partition.Topic, Partitions = [partition.Partition] }] }] },
        response => response.Results[0].Partitions[0].ErrorCode == ErrorCode.None);
}
