using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>
/// A partition's counters on this broker since it was opened, named after Kafka's BrokerTopicMetrics. They are thread-safe, and
/// each count is one atomic addition.
/// </summary>
public sealed class PartitionCounters
{
    private long _produceRequests;
    private long _failedProduceRequests;
    private long _messagesIn;
    private long _bytesIn;
    private long _fetchRequests;
    private long _failedFetchRequests;
    private long _bytesOut;
    private long _replicationBytesOut;
    private long _markers;

    /// <summary>Appends as a leader, failed ones included.</summary>
    public long ProduceRequests => Interlocked.Read(ref _produceRequests);

    /// <summary>Appends that failed. A change of leader is not a failure.</summary>
    public long FailedProduceRequests => Interlocked.Read(ref _failedProduceRequests);

    /// <summary>Records appended.</summary>
    public long MessagesIn => Interlocked.Read(ref _messagesIn);

    /// <summary>Bytes of batches appended, as they are in the log.</summary>
    public long BytesIn => Interlocked.Read(ref _bytesIn);

    /// <summary>Reads for a fetch, failed ones included.</summary>
    public long FetchRequests => Interlocked.Read(ref _fetchRequests);

    /// <summary>Reads for a fetch that failed. A change of leader or an offset out of range is not a failure.</summary>
    public long FailedFetchRequests => Interlocked.Read(ref _failedFetchRequests);

    /// <summary>Bytes of batches sent to clients.</summary>
    public long BytesOut => Interlocked.Read(ref _bytesOut);

    /// <summary>Bytes of batches sent to followers.</summary>
    public long ReplicationBytesOut => Interlocked.Read(ref _replicationBytesOut);

    /// <summary>Transaction markers appended. <see cref="MessagesIn"/> includes them.</summary>
    public long Markers => Interlocked.Read(ref _markers);

    /// <summary>Counts a read for a fetch.</summary>
    public void CountFetch() => Interlocked.Increment(ref _fetchRequests);

    /// <summary>Counts that a read was answered with an error.</summary>
    public void CountFailedFetch() => Interlocked.Increment(ref _failedFetchRequests);

    /// <summary>Counts the bytes sent to a client.</summary>
    public void CountBytesOut(long bytes) => Interlocked.Add(ref _bytesOut, bytes);

    /// <summary>Counts the bytes sent to a follower.</summary>
    public void CountReplicationBytesOut(long bytes) => Interlocked.Add(ref _replicationBytesOut, bytes);

    /// <summary>Adds the counts of a removed partition, so that totals never decrease.</summary>
    public void Add(PartitionCounters other)
    {
        Interlocked.Add(ref _produceRequests, other.ProduceRequests);
        Interlocked.Add(ref _failedProduceRequests, other.FailedProduceRequests);
        Interlocked.Add(ref _messagesIn, other.MessagesIn);
        Interlocked.Add(ref _bytesIn, other.BytesIn);
        Interlocked.Add(ref _fetchRequests, other.FetchRequests);
        Interlocked.Add(ref _failedFetchRequests, other.FailedFetchRequests);
        Interlocked.Add(ref _bytesOut, other.BytesOut);
        Interlocked.Add(ref _replicationBytesOut, other.ReplicationBytesOut);
        Interlocked.Add(ref _markers, other.Markers);
    }

    internal void CountAppend(long records, long bytes)
    {
        Interlocked.Increment(ref _produceRequests);
        Interlocked.Add(ref _messagesIn, records);
        Interlocked.Add(ref _bytesIn, bytes);
    }

    internal void CountMarker() => Interlocked.Increment(ref _markers);

    /// <summary>Counts a produce request whose records were refused.</summary>
    public void CountFailedAppend(ErrorCode error)
    {
        Interlocked.Increment(ref _produceRequests);
        if (error != ErrorCode.NotLeaderOrFollower)
        {
            Interlocked.Increment(ref _failedProduceRequests);
        }
    }
}
