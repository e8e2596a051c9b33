using System.Collections.Immutable;
using Compat.Log;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>How the leader tracks its followers' fetches, and which of them are in sync.</summary>
internal sealed partial class LeaderRole
{
    /// <summary>Whether a broker is one of the replicas.</summary>
    public bool HasFollower(int brokerId)
    {
        lock (_lock)
        {
            return Find(brokerId) is not null;
        }
    }

    /// <summary>The followers in sync whose logs end before an offset.</summary>
    public List<int> FindFollowersBelow(long offset)
    {
        lock (_lock)
        {
            List<int> behind = [];
            foreach (int id in _isr.Committed)
            {
                if (id != _environment.BrokerId && !(Find(id)?.LogEndOffset >= offset))
                {
                    behind.Add(id);
                }
            }

            return behind;
        }
    }

    /// <summary>
    /// Records a fetch, advances the high watermark, and checks whether the follower joins or leaves the ISR.
    /// NOT_LEADER_OR_FOLLOWER if the broker is not a replica, or if its broker epoch is stale (KIP-903).
    /// </summary>
    /// <param name="partition">The partition, for the proposal.</param>
    /// <param name="fetch">The fetch.</param>
    /// <param name="leaderEndOffset">The end of the log when the fetch was read.</param>
    /// <param name="hasMoved">Whether the waiters must be notified, for example because a watermark may have moved.</param>
    /// <param name="proposal">The ISR change to submit after all locks are released; null for none.</param>
    public ErrorCode OnFetch(Partition partition, in FollowerFetch fetch, long leaderEndOffset, out bool hasMoved, out IsrProposal? proposal)
    {
        lock (_lock)
        {
            hasMoved = false;
            proposal = null;
            FollowerProgress? follower = Find(fetch.ReplicaId);
            if (follower is null || (fetch.ReplicaEpoch != -1 && fetch.ReplicaEpoch < _environment.BrokerEpochOf(fetch.ReplicaId)))
            {
                return ErrorCode.NotLeaderOrFollower;
            }
            bool hasDeleted = follower.LogStartOffset < fetch.LogStartOffset;

            // A late fetch from outside the session overwrites the progress. The session must then read the partition again to correct it.
            bool replacesSession = follower.Skipped is not null && follower.Skipped != fetch.Skipped;
            follower.OnFetch(fetch, leaderEndOffset);
            hasMoved = AdvanceLocked(partition.Log) || hasDeleted || replacesSession;
            bool isInSync = _isr.Committed.Contains(fetch.ReplicaId);
            proposal = isInSync && follower.IsStuck ? FindLaggards(partition)
                : !isInSync && !_isr.IsPending && MayJoin(follower, partition.Log) ? Propose(partition, _isr.Committed.Add(fetch.ReplicaId))
                : null;
            return ErrorCode.None;
        }
    }

    /// <summary>The change that removes followers from the ISR that have not caught up for too long; null if there are none.</summary>
    public IsrProposal? FindLaggards(Partition partition)
    {
        lock (_lock)
        {
            if (_isr.IsPending || _isr.Committed.Length <= 1)
            {
                return null;
            }
            long end = partition.Log.LogEndOffset;
            long now = _environment.NowMs;
            ImmutableArray<int> inTime = _isr.Committed.RemoveAll(id => id != _environment.BrokerId
                && !(Find(id)?.IsCaughtUp(end, now, _environment.ReplicaLagTimeMaxMs) ?? false));
            return inTime.Length == _isr.Committed.Length ? null : Propose(partition, inTime);
        }
    }

    /// <summary>Applies the controller's response to a proposal; true if the proposal must be sent again.</summary>
    public bool OnIsrChangeResult(IsrProposal proposal, in IsrChangeResult answer)
    {
        lock (_lock)
        {
            if (!_isr.IsPending || proposal.PartitionEpoch != _isr.PartitionEpoch)
            {
                // The metadata image has already delivered a newer state.
                return false;
            }
            switch (answer.ErrorCode)
            {
                case ErrorCode.None:
                    if (answer.LeaderEpoch == Registration.LeaderEpoch && answer.PartitionEpoch >= _isr.PartitionEpoch)
                    {
                        _isr = new IsrState(answer.Isr, answer.PartitionEpoch);
                    }
                    return false;
                case ErrorCode.OperationNotAttempted or ErrorCode.IneligibleReplica:
                    // The controller certainly did not apply the change.
                    _isr = _isr.Withdraw();
                    return false;
                case ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.FencedLeaderEpoch
                    or ErrorCode.InvalidUpdateVersion or ErrorCode.InvalidRequest or ErrorCode.NewLeaderElected:
                    // The controller has a newer state, which the image will deliver. Until then both sets count.
                    return false;
                default:
                    return true;
            }
        }
    }

    /// <summary>The in-sync followers that can serve a read at an offset, as candidates for the preferred replica (KIP-392).</summary>
    public IReadOnlyList<(int BrokerId, long LogEndOffset, long LastCaughtUpMs)> ReadableFollowers(long offset)
    {
        lock (_lock)
        {
            return
            [
                .. _followers
                    .Where(each => _isr.Committed.Contains(each.BrokerId) && each.LogEndOffset >= offset && each.LogStartOffset <= offset)
                    .Select(each => (each.BrokerId, each.LogEndOffset, each.LastCaughtUpMs)),
            ];
        }
    }

    /// <summary>
    /// A follower may join when it has all committed records and has reached this leader's epoch. Before that, the high watermark
    /// may be below records that the previous leader acknowledged. It must also have stored every confirmed deletion, because it may then lead.
    /// </summary>
    private bool MayJoin(FollowerProgress follower, PartitionLog log) =>
        _mayGrowIsr
        && !follower.IsStuck
        && follower.LogEndOffset >= log.HighWatermark
        && follower.LogEndOffset >= StartOffset
        && follower.LogStartOffset >= _requiredStartOffset
        && _environment.Cluster.MayJoinIsr(Registration, follower.BrokerId, follower.BrokerEpoch);

    private IsrProposal Propose(Partition partition, ImmutableArray<int> isr)
    {
        _isr = _isr.Propose(isr);
        return new IsrProposal(partition, [.. isr.Select(MemberOf)], Registration.LeaderEpoch, _isr.PartitionEpoch);
    }

    private IsrMember MemberOf(int brokerId) => new(
        brokerId, Find(brokerId) is { BrokerEpoch: >= 0 } follower ? follower.BrokerEpoch : _environment.BrokerEpochOf(brokerId));

    private FollowerProgress? Find(int brokerId) => Array.Find(_followers, follower => follower.BrokerId == brokerId);
}
