using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Testing.Records;

/// <summary>
/// The last 1,000 end offsets that the test has taken to ignore old records. After a restore or a deletion, new records can get lower
/// offsets. So a range that begins at such offsets begins where the restored or new topic did.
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

            _entries.Add(new Entry(topic, offsets, Starts: offsets));
        }
    }

    /// <summary>The range with the offsets that mean "from then on" now.</summary>
    public TopicRange Correct(TopicRange range)
    {
        lock (_lock)
        {
            return range.Until is null && _entries.Find(entry => entry.Is(range.Topic, range.From)) is { } taken ? range with { From = taken.Starts } : range;
        }
    }

    public void NoteRestore(TestKafka kafka) => Lower((topic, partition) => EndOf(kafka, topic, partition));

    public void NoteDeletion(string deleted) => Lower((topic, _) => topic == deleted ? 0 : long.MaxValue);

    // It asks all replicas, because a restored partition may have no leader yet.
    private static long EndOf(TestKafka kafka, string topic, int partition) => kafka.Brokers.Max(broker =>
        broker.Awake is { Parts: var parts }
        && parts.Image.Topics.TryGet(topic, out TopicImage? image)
        && parts.Partitions.TryGet(image.Id, partition, out Partition? replica) ? replica.Log.LogEndOffset : 0);

    private void Lower(Func<string, int, long> endOf)
    {
        lock (_lock)
        {
            _entries = _entries.ConvertAll(entry => entry with { Starts = [.. entry.Starts.Select((start, partition) => Math.Min(start, endOf(entry.Topic, partition)))] });
        }
    }

    private sealed record Entry(string Topic, IReadOnlyList<long> Offsets, IReadOnlyList<long> Starts)
    {
        public bool Is(string topic, IReadOnlyList<long> offsets) => topic == Topic && offsets.SequenceEqual(Offsets);
    }
}
