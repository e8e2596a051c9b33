using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Testing.Records;

/// <summary>
/// The last 1,000 end offsets that the test has taken to ignore old records. After a restore or a deletion, new records can get lower
/// offsets, and would be ignored too.
/// </summary>
internal sealed class StartOffsets
{
    private const int Limit = 1000;

    private readonly Lock _lock = new();
    private List<Entry> _entries = [];

    public void Add(string topic, long[] offsets)
    {
        lock (_lock)
        {
            _entries.RemoveAll(entry => entry.Is(topic, offsets));
            if (_entries.Count == Limit)
            {
                _entries.RemoveAt(0);
            }

            _entries.Add(new Entry(topic, offsets, IsStale: false));
        }
    }

    public bool AreStale(TopicRange range)
    {
        lock (_lock)
        {
            return _entries.Exists(entry => entry.IsStale && entry.Is(range.Topic, range.From));
        }
    }

    public void NoteRestore(TestKafka kafka) =>
        Mark(entry => entry.Offsets.Where((offset, partition) => offset > EndOf(kafka, entry.Topic, partition)).Any());

    public void NoteDeletion(string topic) => Mark(entry => entry.Topic == topic ? entry.Offsets.Any(offset => offset > 0) : entry.IsStale);

    // It asks all replicas, because a restored partition may have no leader yet.
    private static long EndOf(TestKafka kafka, string topic, int partition) => kafka.Brokers.Max(broker =>
        broker.Awake is { Parts: var parts }
        && parts.Image.Topics.TryGet(topic, out TopicImage? image)
        && parts.Partitions.TryGet(image.Id, partition, out Partition? replica) ? replica.Log.LogEndOffset : 0);

    private void Mark(Func<Entry, bool> isStale)
    {
        lock (_lock)
        {
            _entries = _entries.ConvertAll(entry => entry with { IsStale = isStale(entry) });
        }
    }

    private sealed record Entry(string Topic, IReadOnlyList<long> Offsets, bool IsStale)
    {
        public bool Is(string topic, IReadOnlyList<long> offsets) => topic == Topic && offsets.SequenceEqual(Offsets);
    }
}
