using System.Collections.Immutable;
using Compat.Wire;

namespace Compat.Replication.Metadata;

/// <summary>A topic and its partitions. Immutable.</summary>
public sealed class TopicImage(string name, Uuid id, ImmutableArray<PartitionRegistration> partitions)
{
    /// <summary>The topic's name.</summary>
    public string Name { get; } = name;

    /// <summary>The topic's id. A topic recreated under the same name has another one.</summary>
    public Uuid Id { get; } = id;

    /// <summary>The partitions by index.</summary>
    public ImmutableArray<PartitionRegistration> Partitions { get; } = partitions;

    /// <summary>The time at which seed data was loaded, in ms since 1970, or 0. Such records keep their timestamps, so retention counts from it.</summary>
    public long LoadedAtMs { get; init; }

    /// <summary>True for the topics of coordinators.</summary>
    public bool IsInternal { get; } = TopicName.IsInternal(name);

    /// <summary>The partition of an index, or null if there is none.</summary>
    public PartitionRegistration? Partition(int index) =>
        (uint)index < (uint)Partitions.Length ? Partitions[index] : null;
}
