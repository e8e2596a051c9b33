using Confluent.Kafka;

namespace Compat.LoadTesting;

/// <summary>The topic that the application reads, and the records to send there.</summary>
/// <param name="name">An existing topic.</param>
/// <param name="create">Makes the record for an id. Concurrent steps call it concurrently.</param>
public sealed class InputTopic<TKey, TValue>(string name, Func<string, Message<TKey, TValue>> create)
{
    /// <summary>Sets serializers or handlers on the producer.</summary>
    public Action<ProducerBuilder<TKey, TValue>>? Configure { get; init; }

    /// <summary>Makes an id that no other input has, in this run or an earlier one. The default is a random UUID.</summary>
#pragma warning disable RS0030 // The package does not contain the platform layer.
    public Func<string> NewId { get; init; } = () => Guid.NewGuid().ToString();
#pragma warning restore RS0030

    /// <summary>The partition for an id. By default, the producer's partitioner chooses.</summary>
    public Func<string, Partition> PartitionOf { get; init; } = _ => Partition.Any;

    internal string Name => name;

    internal Message<TKey, TValue> Create(string id) => create(id);
}
