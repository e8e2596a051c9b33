using Confluent.Kafka;

namespace Compat.LoadTesting;

/// <summary>The topic that the application writes, and how its records refer to inputs.</summary>
/// <param name="name">An existing topic.</param>
/// <param name="findIds">The ids of the inputs that a record answers. Null and unknown ids are ignored.</param>
public sealed class OutputTopic<TKey, TValue>(string name, Func<Message<TKey, TValue>, IEnumerable<string?>> findIds)
{
    /// <summary>Sets deserializers or handlers on the consumer.</summary>
    public Action<ConsumerBuilder<TKey, TValue>>? Configure { get; init; }

    internal string Name => name;

    internal IEnumerable<string> FindIds(Message<TKey, TValue> record) => findIds(record).OfType<string>().Distinct();
}
