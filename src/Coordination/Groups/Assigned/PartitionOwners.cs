using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>The single owner of each partition in a group, and the epoch in which it got the partition.</summary>
/// <typeparam name="TKey">The key of partitions.</typeparam>
internal sealed class PartitionOwners<TKey>
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    private readonly Dictionary<(TKey Key, int Partition), Owner> _owners = [];

    /// <summary>Whether no member but this one has the partition.</summary>
    public bool IsFreeFor(string memberId, TKey key, int partition) =>
        !_owners.TryGetValue((key, partition), out Owner owner) || owner.MemberId == memberId;

    /// <summary>The epoch in which the member got the partition; null when it does not have it.</summary>
    public int? SinceOf(string memberId, TKey key, int partition) =>
        _owners.TryGetValue((key, partition), out Owner owner) && owner.MemberId == memberId ? owner.SinceEpoch : null;

    /// <summary>Changes a member's partitions. All count as assigned in <paramref name="epoch"/>, because records before Kafka 4.2 have no more detail.</summary>
    public void Set(string memberId, PartitionSet<TKey> before, PartitionSet<TKey> after, int epoch)
    {
        // After compaction, the next owner's record may precede the record that revokes the partition.
        foreach ((TKey, int) lost in before.Except(after).Pairs.Where(pair => SinceOf(memberId, pair.Key, pair.Partition) is not null))
        {
            _owners.Remove(lost);
        }

        foreach ((TKey, int) held in after.Pairs)
        {
            _owners[held] = new Owner(memberId, Math.Max(0, epoch));
        }
    }

    /// <summary>Applies the assignment epochs of a record, if it has them.</summary>
    public void SetEpochs(string memberId, TKey key, List<int> partitions, List<int>? epochs)
    {
        foreach ((int partition, int epoch) in partitions.Zip(epochs ?? []))
        {
            _owners[(key, partition)] = new Owner(memberId, epoch);
        }
    }

    /// <summary>The assignment epochs for the record of a member's next epoch. They are 0 for the partitions that are kept for a static member's successor.</summary>
    public List<int> EpochsOf(string memberId, int epoch, TKey key, List<int> partitions) =>
        partitions.ConvertAll(partition => epoch <= Holding<TKey>.JoinEpoch ? 0 : SinceOf(memberId, key, partition) ?? epoch);

    private readonly record struct Owner(string MemberId, int SinceEpoch);
}
