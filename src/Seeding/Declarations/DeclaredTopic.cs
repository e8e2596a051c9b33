using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>A topic that should exist.</summary>
/// <param name="name">Its name.</param>
/// <param name="origin">Where it is declared, such as <c>topics.yaml:12</c>.</param>
public sealed class DeclaredTopic(string name, string origin)
{
    /// <summary>The count that leaves the choice to the broker.</summary>
    public const int Default = -1;

    /// <summary>Its name.</summary>
    public string Name => name;

    /// <summary>Where it is declared.</summary>
    public string Origin => origin;

    /// <summary>The number of partitions, or <see cref="Default"/>.</summary>
    public int Partitions { get; init; } = Default;

    /// <summary>The number of replicas, or <see cref="Default"/>.</summary>
    public int Replicas { get; init; } = Default;

    /// <summary>Its own settings.</summary>
    public Dictionary<string, string> Configs { get; init; } = [];

    /// <summary>Whether a state has it.</summary>
    internal bool IsFromState { get; init; }

    /// <summary>What it inherited from the brokers of a state. A value becomes its own if these brokers have another.</summary>
    internal Dictionary<string, string> Inherited { get; init; } = [];

    /// <summary>Whether the source only needs the topic to exist, as a file of records does. Any other declaration replaces this one.</summary>
    public bool IsImplied { get; init; }

    /// <summary>The entry of a request that creates it on so many brokers. It gets its other replicas once more brokers join.</summary>
    internal CreateTopicsRequest.CreatableTopic ToCreatable(Dictionary<string, string> configs, int brokers, long loadedAtMs) => new()
    {
        Name = Name,
        NumPartitions = Partitions,
        ReplicationFactor = (short)Math.Min(Replicas, brokers),
        TargetReplicationFactor = (short)(Replicas == Default || Replicas > brokers ? Replicas : 0),
        LoadedAtMs = loadedAtMs,
        Configs = [.. configs.Select(setting => new CreateTopicsRequest.CreatableTopicConfig { Name = setting.Key, Value = setting.Value })],
    };
}
