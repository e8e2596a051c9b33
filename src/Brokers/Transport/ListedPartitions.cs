using Compat.Wire;

namespace Compat.Brokers.Transport;

/// <summary>
/// The partitions in which a connection has looked up an offset that has records, and which it has not fetched yet. librdkafka fetches each
/// partition as soon as it knows the offset, and the others must then wait for that fetch. So the next few waits are short.
/// </summary>
/// <remarks>ListOffsets and Fetch never run concurrently on one connection, so this needs no lock.</remarks>
internal sealed class ListedPartitions
{
    // Any one of them shortens a wait, so more are not needed.
    private const int MaxPartitions = 1_000;

    // A client may never fetch them. The wait doubles, so that costs it six empty responses.
    private const int FirstWaitMs = 5;
    private const int LastWaitMs = 160;

    private readonly HashSet<TopicPartition> _partitions = [];
    private int _waitMs = FirstWaitMs;

    public void Add(TopicPartition partition, bool hasRecords)
    {
        _waitMs = FirstWaitMs;
        if (hasRecords && _partitions.Count < MaxPartitions)
        {
            _partitions.Add(partition);
        }
    }

    /// <summary>The longest wait of a fetch of some partitions, ms; null if this and all later fetches may wait as long as they ask.</summary>
    public int? LimitWait(IEnumerable<TopicPartition> fetched)
    {
        _partitions.ExceptWith(fetched);
        if (_partitions.Count == 0 || _waitMs > LastWaitMs)
        {
            return null;
        }

        int waitMs = _waitMs;
        _waitMs *= 2;
        return waitMs;
    }
}
