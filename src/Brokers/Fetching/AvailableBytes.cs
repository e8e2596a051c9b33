using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Fetching;

/// <summary>
/// An upper bound of the bytes that a fetch would return while it waits for <c>fetch.min.bytes</c>. Many writes can arrive during that
/// wait, so each one updates only the count of its own partition. For Fetch v0 to v3 it counts the stored bytes, as Kafka does.
/// </summary>
internal sealed class AvailableBytes(FetchReader reader, FetchPlan plan)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Partition, long> _bytes = [];
    private HashSet<Partition> _changed = [];
    private ILookup<Partition?, FetchTarget>? _targets;
    private long _total;

    /// <summary>Notes that a partition must be counted again. Any thread may call it.</summary>
    public void Invalidate(Partition partition)
    {
        lock (_lock)
        {
            _changed.Add(partition);
        }
    }

    /// <summary>Counts the changed partitions. False means that a full read would find neither enough bytes nor an error.</summary>
    public bool MayEndWait()
    {
        HashSet<Partition> changed = TakeChanged();

        // A session adds targets when its idle partitions change.
        if (_targets is null || !changed.All(_targets.Contains))
        {
            _targets = plan.Targets.ToLookup(Find);
        }

        foreach (Partition partition in changed)
        {
            long bytes = Count(partition, [.. _targets[partition]]);
            _total += bytes - _bytes.GetValueOrDefault(partition);
            _bytes[partition] = bytes;
        }

        return _total >= plan.MinBytes;
    }

    private HashSet<Partition> TakeChanged()
    {
        lock (_lock)
        {
            HashSet<Partition> changed = _changed;
            _changed = [];
            return changed;
        }
    }

    // An error or a partition that has left the broker counts as the minimum, so that the full read decides.
    private long Count(Partition partition, FetchTarget[] targets)
    {
        if (targets.Length == 0 || Find(targets[0]) != partition)
        {
            return plan.MinBytes;
        }

        if (!Array.Exists(targets, target => FetchReader.HasNews(plan, target, partition)))
        {
            return 0;
        }

        // An older version would convert all accumulated records at each append.
        short version = Math.Max(plan.ApiVersion, LegacyFetch.FirstWithBatches);
        using FetchRead read = reader.Read(plan with { Targets = targets, ApiVersion = version }, isArrival: false);
        return read.IsUrgent || read.Damaged is not null ? plan.MinBytes : read.Bytes;
    }

    private Partition? Find(FetchTarget target) => reader.Find(plan, target, out Partition? partition) == ErrorCode.None ? partition : null;
}
