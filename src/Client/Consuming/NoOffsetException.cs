using Compat.Wire;

namespace Compat.Client.Consuming;

/// <summary>Partitions have no committed offset, and <c>auto.offset.reset</c> is <c>none</c>.</summary>
public sealed class NoOffsetException(IEnumerable<TopicPartition> partitions)
    : Exception($"Undefined offset with no reset policy for partitions: [{string.Join(", ", partitions)}]");
