using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Replication.Throttling;
using Compat.Wire.Messages;

namespace Compat.Brokers.Fetching;

/// <summary>
/// The result of one pass over the partitions of a Fetch. The records stay in their files until the response is sent. A read that
/// does not become a response must be disposed.
/// </summary>
internal sealed class FetchRead : IDisposable
{
    private readonly List<(Partition Partition, LogReadResult Read)> _open = [];

    /// <summary>The results in the order of the targets.</summary>
    public List<(FetchKey Key, FetchResponse.PartitionData Data)> Results { get; } = [];

    /// <summary>How many bytes of records were found.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether the response is due at once, for example because of a diverging epoch or an error other than damage.</summary>
    public bool IsUrgent { get; set; }

    /// <summary>The partitions that have failed with <see cref="LastingDamage"/>; usually null.</summary>
    public HashSet<Partition>? Damaged { get; private set; }

    /// <summary>Whether any partition was read, rather than found not to exist.</summary>
    public bool HasRead { get; set; }

    /// <summary>The current leaders of partitions that the client fetched from the wrong broker; usually null.</summary>
    public HashSet<int>? NewLeaders { get; private set; }

    /// <summary>Records a leader that the response names.</summary>
    public void NameLeader(int brokerId) => (NewLeaders ??= []).Add(brokerId);

    /// <summary>Records a partition that has failed with <see cref="LastingDamage"/>.</summary>
    public void NoteDamage(Partition partition) => (Damaged ??= []).Add(partition);

    /// <summary>Adds the result of a partition.</summary>
    public void Add(FetchKey key, FetchResponse.PartitionData data) => Results.Add((key, data));

    /// <summary>Keeps the files of a read open until the response is sent.</summary>
    public void Keep(Partition partition, in LogReadResult read, bool countsBytes)
    {
        if (read.Records.Size > 0)
        {
            Bytes += countsBytes ? read.Records.Size : 0;
            _open.Add((partition, read));
        }
    }

    /// <summary>Adds the bytes of a client's response to each partition's counters.</summary>
    public void CountBytesOut()
    {
        foreach ((Partition partition, LogReadResult read) in _open)
        {
            partition.Counters.CountBytesOut(read.Records.Size);
        }
    }

    /// <summary>Adds the bytes of a follower's response to each partition's counters and to the throttle.</summary>
    public void CountReplicationBytesOut(ReplicationThrottle? throttle)
    {
        foreach ((Partition partition, LogReadResult read) in _open)
        {
            partition.Counters.CountReplicationBytesOut(read.Records.Size);
            throttle?.CountSent(partition, read.Records.Size);
        }
    }

    public void Dispose()
    {
        foreach ((_, LogReadResult read) in _open)
        {
            read.Dispose();
        }

        _open.Clear();
    }
}
