using Compat.Wire;

namespace Compat.Client.Reading;

/// <summary>A reader's state for one partition. A seek replaces the object, which makes responses for the old one obsolete.</summary>
internal sealed class FetchPosition(TopicPartition partition, long offset)
{
    public TopicPartition Partition => partition;

    /// <summary>The next offset to fetch, or a negative timestamp of ListOffsets that is not resolved yet.</summary>
    public long Offset { get; set; } = offset;

    /// <summary>The leader epoch of the last fetched batch. The leader uses it to detect truncation.</summary>
    public int LastEpoch { get; set; } = -1;

    /// <summary>The current leader epoch according to the metadata.</summary>
    public int LeaderEpoch { get; set; } = -1;

    public bool IsFetching { get; set; }

    /// <summary>The number of the last response with records. Lower numbers are fetched first, so no partition starves.</summary>
    public long LastServed { get; set; }

    /// <summary>The consecutive failures, and the timestamps of the first one and of the next attempt.</summary>
    public (int Count, long Since, long RetryAt) Failures { get; set; }
}
