using System.Collections.Concurrent;
using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Sharing;

/// <summary>The partitions that this broker leads, as share groups read them.</summary>
/// <param name="environment">What they have in common.</param>
/// <param name="findStart">Where a group begins in a partition that it has never read.</param>
internal sealed class SharePartitions(SharePartitionEnvironment environment, Func<string, Partition, long> findStart) : IPartitionListener, IDisposable
{
    private readonly ConcurrentDictionary<SharePartitionId, SharePartition> _partitions = new();

    /// <summary>All of them.</summary>
    public ICollection<SharePartition> All => _partitions.Values;

    /// <summary>What a group may do.</summary>
    public DeliveryLimits LimitsOf(string groupId) => environment.LimitsOf(groupId);

    /// <summary>A partition for a group; taken over from the leader before if it is asked for the first time.</summary>
    public SharePartition Get(string groupId, Partition partition)
    {
        var id = new SharePartitionId(groupId, partition.TopicId, partition.TopicPartition.Partition);
        while (true)
        {
            if (_partitions.TryGetValue(id, out SharePartition? known) && !known.IsFenced)
            {
                return known;
            }

            if (known is not null)
            {
                Remove(known);
            }

            var made = new SharePartition(id, partition.LeaderEpoch, () => findStart(groupId, partition), () => (partition.LeaderStartOffset, partition.Log.LogEndOffset), partition.NotifyWaiters, environment);
            if (_partitions.TryAdd(id, made))
            {
                _ = made.LoadAsync();
                return made;
            }

            made.Dispose();
        }
    }

    /// <summary>A partition that members of a group have read since this broker leads it; null if none has.</summary>
    public SharePartition? Find(string groupId, Partition partition) =>
        _partitions.GetValueOrDefault(new SharePartitionId(groupId, partition.TopicId, partition.TopicPartition.Partition));

    /// <summary>What has become of a record in a group; null if the group's state is unavailable. It starts no service and writes nothing.</summary>
    public async Task<RecordDelivery?> FindDeliveryAsync(string groupId, Partition partition, long offset) =>
        Find(groupId, partition)?.Find(offset)
        ?? await RecordDelivery.ReadStoredAsync(environment, new SharePartitionId(groupId, partition.TopicId, partition.TopicPartition.Partition), partition.LeaderEpoch, offset).ConfigureAwait(false);

    /// <summary>Has partitions that were kept in service without members find out whether the group has begun anew meanwhile.</summary>
    public void Confirm(string groupId)
    {
        foreach (SharePartition partition in _partitions.Values.Where(partition => partition.Id.GroupId == groupId))
        {
            _ = partition.ConfirmAsync();
        }
    }

    /// <summary>Gives what a member has to others.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="memberId">The member.</param>
    /// <param name="isLast">Whether nobody of the group is left here. Then it takes no more memory, unless somebody has come meanwhile.</param>
    public async Task ReleaseAsync(string groupId, string memberId, bool isLast)
    {
        SharePartition[] partitions = [.. _partitions.Values.Where(partition => partition.Id.GroupId == groupId)];
        await Task.WhenAll(partitions.Select(partition => partition.ReleaseAsync(memberId))).ConfigureAwait(false);
        foreach (SharePartition partition in partitions.Where(partition => isLast && partition.TryRetire()))
        {
            Remove(partition);
        }
    }

    /// <inheritdoc/>
    public void OnLeading(Partition partition) => Forget(partition);

    /// <inheritdoc/>
    public void OnNotLeading(Partition partition) => Forget(partition);

    /// <summary>Ends the service of all.</summary>
    public void Dispose()
    {
        foreach (SharePartition partition in _partitions.Values)
        {
            partition.Dispose();
        }
    }

    // What was known in one leader epoch is worth nothing in another.
    private void Forget(Partition partition)
    {
        foreach (SharePartition known in _partitions.Values.Where(each => each.Id.TopicId == partition.TopicId && each.Id.Partition == partition.TopicPartition.Partition))
        {
            Remove(known);
        }
    }

    private void Remove(SharePartition partition)
    {
        _partitions.TryRemove(new(partition.Id, partition));
        partition.Dispose();
    }
}
