using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Platform.Background;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Sharing;

/// <summary>The delivery state of each share group for the partitions that this broker leads.</summary>
/// <param name="environment">Their shared dependencies.</param>
/// <param name="findStart">Finds a group's start offset in a partition that it has never read.</param>
internal sealed class SharePartitions(SharePartitionEnvironment environment, Func<string, Partition, long> findStart) : IPartitionListener, IDisposable
{
    private readonly SharePartitionTable _partitions = new();

    public TimeProvider Time => environment.Time;

    /// <summary>All share partitions in memory.</summary>
    public IReadOnlyList<SharePartition> All => _partitions.All();

    /// <summary>A group's delivery limits.</summary>
    public DeliveryLimits LimitsOf(string groupId) => environment.LimitsOf(groupId);

    /// <summary>A group's share partition. The first call loads the state that the previous leader stored.</summary>
    public SharePartition Get(string groupId, Partition partition)
    {
        var id = new SharePartitionId(groupId, partition.TopicId, partition.TopicPartition.Partition);
        while (true)
        {
            SharePartition? known = _partitions.Find(id);
            if (known is { IsFenced: false })
            {
                return known;
            }

            if (known is not null)
            {
                Remove(known);
            }

            int leaderEpoch = partition.LeaderEpoch;
            var made = new SharePartition(id, leaderEpoch, () => findStart(groupId, partition), () => (partition.LeaderStartOffset, partition.Log.LogEndOffset), partition.NotifyWaiters, environment)
            {
                FindEpochEnd = epoch => partition.Log.EndOffsetForEpoch(epoch).EndOffset,
                IsLeading = () => partition.HighWatermarkIn(leaderEpoch) >= 0,
            };
            if (_partitions.TryAdd(made))
            {
                Time.StartWork("share partition load", OnFailure.Continue, made.LoadAsync);
                return made;
            }

            made.Dispose();
        }
    }

    /// <summary>A group's share partition; null if no member has read it since this broker became the leader.</summary>
    public SharePartition? Find(string groupId, Partition partition) =>
        _partitions.Find(new SharePartitionId(groupId, partition.TopicId, partition.TopicPartition.Partition));

    /// <summary>A record's delivery state in a group; null if the group's state is unavailable. It activates no partition and writes nothing.</summary>
    public async Task<RecordDelivery?> FindDeliveryAsync(string groupId, Partition partition, long offset) =>
        Find(groupId, partition)?.Find(offset)
        ?? await RecordDelivery.ReadStoredAsync(environment, new SharePartitionId(groupId, partition.TopicId, partition.TopicPartition.Partition), partition.LeaderEpoch, offset).ConfigureAwait(false);

    /// <summary>Makes partitions that stayed in memory without members check whether the group was reset meanwhile.</summary>
    public void Confirm(string groupId)
    {
        foreach (SharePartition partition in _partitions.OfGroup(groupId))
        {
            Time.StartWork("share state confirmation", OnFailure.Continue, partition.ConfirmAsync);
        }
    }

    /// <summary>Unloads a share partition if its stored state was reset or deleted. False if that is still unknown.</summary>
    public async Task<bool> ConfirmAsync(SharePartitionId id)
    {
        if (_partitions.Find(id) is not { } partition)
        {
            return true;
        }

        bool isChecked = await partition.CheckStoredStateAsync().ConfigureAwait(false);
        if (partition.IsFenced)
        {
            Remove(partition);
        }

        return isChecked;
    }

    /// <summary>Releases a member's records to the other members.</summary>
    /// <param name="groupId">The group.</param>
    /// <param name="memberId">The member.</param>
    /// <param name="isLast">Whether it was the group's last session here. The partitions are then unloaded, unless a member has joined meanwhile.</param>
    public async Task ReleaseAsync(string groupId, string memberId, bool isLast)
    {
        SharePartition[] partitions = _partitions.OfGroup(groupId);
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

    /// <summary>Stops all share partitions.</summary>
    public void Dispose()
    {
        foreach (SharePartition partition in _partitions.All())
        {
            partition.Dispose();
        }
    }

    // The state of one leader epoch is invalid in another.
    private void Forget(Partition partition)
    {
        foreach (SharePartition known in _partitions.OfPartition(partition.TopicId, partition.TopicPartition.Partition))
        {
            Remove(known);
        }
    }

    private void Remove(SharePartition partition)
    {
        _partitions.Remove(partition);
        partition.Dispose();
    }
}
