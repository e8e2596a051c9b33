using Compat.Brokers.Fetching;
using Compat.Log;
using Compat.Replication.Partitions;
using PartitionData = Compat.Wire.Messages.ShareFetchResponse.PartitionData;

namespace Compat.Brokers.Sharing;

/// <summary>The result of one pass over the partitions of a ShareFetch. The records stay in their files until the response is encoded.</summary>
internal sealed class ShareRead : IDisposable
{
    private readonly List<(Partition Partition, LogReadResult Read, int SentBytes)> _open = [];

    /// <summary>The results, in the order of the targets. A partition without records or an error is omitted.</summary>
    public List<(ShareTarget Target, PartitionData Data)> Results { get; } = [];

    /// <summary>How many bytes of records were found.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of acquired records.</summary>
    public long Records { get; private set; }

    /// <summary>Whether the result has an error other than damage, so that the response must not wait.</summary>
    public bool IsUrgent { get; private set; }

    /// <summary>The partitions that have failed with <see cref="LastingDamage"/>; usually null.</summary>
    public HashSet<Partition>? Damaged { get; private set; }

    /// <summary>Adds a partition that cannot be read.</summary>
    public void Fail(ShareTarget target, PartitionData data)
    {
        IsUrgent = true;
        Results.Add((target, data));
    }

    /// <summary>Adds a partition that has failed with <see cref="LastingDamage"/>.</summary>
    public void FailWithDamage(ShareTarget target, PartitionData data, Partition partition)
    {
        Damaged ??= [];
        Damaged.Add(partition);
        Results.Add((target, data));
    }

    /// <summary>Adds records, and keeps their file open until they are sent.</summary>
    public void Add(ShareTarget target, PartitionData data, Partition partition, in LogReadResult read)
    {
        Results.Add((target, data));
        _open.Add((partition, read, data.Records.Size));
        Bytes += data.Records.Size;
        Records += data.AcquiredRecords.Sum(acquired => acquired.LastOffset - acquired.FirstOffset + 1);
    }

    /// <summary>Adds the bytes of the response to each partition's counters. A read may cover many more batches than the member acquired.</summary>
    public void CountBytesOut()
    {
        foreach ((Partition partition, _, int sentBytes) in _open)
        {
            partition.Counters.CountBytesOut(sentBytes);
        }
    }

    public void Dispose()
    {
        foreach ((_, LogReadResult read, _) in _open)
        {
            read.Dispose();
        }

        _open.Clear();
    }
}
