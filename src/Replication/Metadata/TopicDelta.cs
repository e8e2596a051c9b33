using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The changes of a series of records to one topic.</summary>
public sealed class TopicDelta(string name, Uuid id, TopicImage? before)
{
    private readonly SortedDictionary<int, PartitionRegistration> _changed = [];

    /// <summary>The topic's name.</summary>
    public string Name { get; } = name;

    /// <summary>The topic's id.</summary>
    public Uuid Id { get; } = id;

    /// <summary>The topic before; null if it is new.</summary>
    public TopicImage? Before { get; } = before;

    /// <summary>The new and changed partitions, as they are now, by index.</summary>
    public IReadOnlyDictionary<int, PartitionRegistration> ChangedPartitions => _changed;

    /// <inheritdoc cref="TopicImage.LoadedAtMs"/>
    internal long LoadedAtMs { get; init; } = before?.LoadedAtMs ?? 0;

    internal int PartitionCount
    {
        get
        {
            int before = Before?.Partitions.Length ?? 0;
            return _changed.Count == 0 ? before : Math.Max(before, _changed.Last().Key + 1);
        }
    }

    /// <summary>The highest leader epoch of its partitions; -1 without any.</summary>
    internal int HighestLeaderEpoch => _changed.Values.Concat(Before?.Partitions ?? []).Select(partition => partition.LeaderEpoch).Append(-1).Max();

    internal void Replay(PartitionRecord record) => _changed[record.PartitionId] = PartitionRegistration.From(record);

    internal void Replay(PartitionChangeRecord record)
    {
        if (Partition(record.PartitionId) is not { } current)
        {
            throw new MetadataException($"A record changes partition {Name}-{record.PartitionId}, which does not exist.");
        }
        _changed[record.PartitionId] = current.Apply(record);
    }

    /// <summary>The partition as it is now, or null if there is none.</summary>
    internal PartitionRegistration? Partition(int index) => _changed.GetValueOrDefault(index) ?? Before?.Partition(index);

    internal void Set(int partition, PartitionRegistration registration) => _changed[partition] = registration;

    internal TopicImage Apply()
    {
        ImmutableArray<PartitionRegistration> before = Before?.Partitions ?? [];
        if (_changed.Count == 0 && Before is not null)
        {
            return Before;
        }
        var partitions = new PartitionRegistration[PartitionCount];
        before.CopyTo(partitions);
        foreach ((int index, PartitionRegistration registration) in _changed)
        {
            partitions[index] = registration;
        }
        int missing = Array.IndexOf(partitions, null);
        if (missing >= 0)
        {
            throw new MetadataException($"Partition {Name}-{missing} is missing, although a higher partition exists.");
        }
        return new TopicImage(Name, Id, ImmutableCollectionsMarshal.AsImmutableArray(partitions)) { LoadedAtMs = LoadedAtMs };
    }
}
