namespace Compat.Replication.Controller;

/// <summary>The definition of a coordinator's topic. It is created when the first client looks up the coordinator.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Partitions">Its partitions.</param>
/// <param name="ReplicationFactor">The configured replication factor; null for the number of brokers, up to <see cref="MaxDefaultReplicas"/>.</param>
/// <param name="Configs">Its settings.</param>
public sealed record InternalTopic(string Name, int Partitions, short? ReplicationFactor, IReadOnlyDictionary<string, string> Configs)
{
    /// <summary>Kafka's default replication factor for the topics of coordinators.</summary>
    public const short MaxDefaultReplicas = 3;
}
