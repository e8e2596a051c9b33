using System.Collections.Immutable;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>
/// The leader epoch at which new partitions start: 0, or above all epochs of a deleted topic of the same name. Clients ignore a leader with
/// a lower epoch than they remember (KIP-320), and only a higher one makes a consumer validate its position. Immutable.
/// </summary>
public sealed class FirstLeaderEpochs
{
    /// <summary>The limit of remembered names. Beyond it, one epoch replaces them for all names.</summary>
    internal const int MaxNames = 10_000;

    // Leaves half of the range for elections.
    private const int MaxEpoch = 1 << 30;

    private readonly int _ofAnyName;
    private readonly ImmutableSortedDictionary<string, int>? _byName;

    private FirstLeaderEpochs(long ofAnyName, ImmutableSortedDictionary<string, int>? byName = null) =>
        (_ofAnyName, _byName) = ((int)Math.Min(ofAnyName, MaxEpoch), byName);

    /// <summary>No topic was ever deleted.</summary>
    public static FirstLeaderEpochs None { get; } = new(0);

    /// <summary>
    /// The epochs at the start of a snapshot. Snapshots of Kafka and of older releases do not name deleted topics. Each election takes a
    /// record of the metadata log, so no leader epoch has passed the snapshot's offset.
    /// </summary>
    internal static FirstLeaderEpochs UnknownBefore(long offset) => new(offset);

    /// <summary>The first leader epoch of a new partition of a topic.</summary>
    public int Of(string topic) => Math.Max(_ofAnyName, _byName?.GetValueOrDefault(topic) ?? 0);

    /// <summary>Whether a record's epoch is that of a deleted topic. Kafka's controller starts each topic at 0, so the partition must have passed it.</summary>
    internal bool IsOfDeleted(string topic, int recordEpoch, int currentEpoch) =>
        _byName is not null && _byName.TryGetValue(topic, out int first) && recordEpoch < first && first <= currentEpoch;

    /// <summary>The epochs after the deletion of a topic.</summary>
    internal FirstLeaderEpochs AfterDeletion(string topic, int highestLeaderEpoch) =>
        With(topic, (int)Math.Min(highestLeaderEpoch + 1L, MaxEpoch));

    /// <summary>The epochs after a record of <see cref="ToRecords"/>. Any other no-op record changes nothing.</summary>
    internal FirstLeaderEpochs Apply(NoOpRecord record) =>
        record.FirstLeaderEpoch < 0 ? this
        : record.TopicName is { } topic ? With(topic, record.FirstLeaderEpoch)
        : new FirstLeaderEpochs(record.FirstLeaderEpoch);

    /// <summary>The records of a snapshot. They are no-op records with tagged fields, which Kafka ignores.</summary>
    internal IEnumerable<MetadataRecord> ToRecords()
    {
        yield return new MetadataRecord(new NoOpRecord { FirstLeaderEpoch = _ofAnyName }, 0);
        foreach ((string topic, int epoch) in _byName ?? ImmutableSortedDictionary<string, int>.Empty)
        {
            yield return new MetadataRecord(new NoOpRecord { FirstLeaderEpoch = epoch, TopicName = topic }, 0);
        }
    }

    private FirstLeaderEpochs With(string topic, int epoch)
    {
        ImmutableSortedDictionary<string, int> byName = (_byName ?? ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal))
            .SetItem(topic, Math.Max(epoch, Of(topic)));
        return byName.Count <= MaxNames ? new FirstLeaderEpochs(_ofAnyName, byName) : new FirstLeaderEpochs(byName.Values.Max());
    }
}
