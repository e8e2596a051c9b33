using Compat.Brokers.Fetching;
using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Log;
using Compat.Platform.Background;
using Compat.Replication.Partitions;
using Compat.Wire;
using PartitionData = Compat.Wire.Messages.ShareFetchResponse.PartitionData;

namespace Compat.Brokers.Sharing;

/// <summary>Reads the partitions of a ShareFetch, and acquires their records for the member.</summary>
internal sealed class ShareReader(ShareSupport support)
{
    /// <summary>Finds the partition of a target, if the client may read it.</summary>
    public ErrorCode Find(ShareFetchPlan plan, ShareTarget target, out Partition? partition) => support.Find(target, plan.MayRead, out partition);

    /// <summary>Whether this broker leads a partition and has yet to load the group's state for it.</summary>
    public bool NeedsLoading(string groupId, ShareTarget target) =>
        support.Find(target, mayRead: null, out Partition? partition) == ErrorCode.None && support.Partitions.Find(groupId, partition!) is not { IsLoaded: true };

    /// <summary>Reads until the request's limits are reached.</summary>
    public ShareRead Read(ShareFetchPlan plan)
    {
        var read = new ShareRead();
        foreach (ShareTarget target in plan.Targets)
        {
            if (read.Records >= plan.Wanted.MaxRecords || (read.Bytes > 0 && (plan.ReadsOnePartition || read.Bytes >= plan.MaxBytes)) || !plan.Session.MayAcquire(plan))
            {
                break;
            }

            ErrorCode error = Find(plan, target, out Partition? partition);
            if (partition is null)
            {
                read.Fail(target, WithoutRecords(target, error));
                continue;
            }

            try
            {
                Read(plan, target, partition, read);
            }
            catch (IOException)
            {
                // Only this partition fails: the same response confirms acknowledgements that are already stored.
                read.FailWithDamage(target, WithoutRecords(target, ErrorCode.KafkaStorageError), partition);
            }
            catch (ObjectDisposedException)
            {
                read.Fail(target, WithoutRecords(target, ErrorCode.NotLeaderOrFollower));
            }
        }

        return read;
    }

    /// <summary>Whether a partition may have records for a waiting member.</summary>
    public bool HasNews(ShareFetchPlan plan, Partition partition) =>
        support.Partitions.Get(plan.Session.GroupId, partition).HasNews(partition.Log.EndFor(plan.Isolation));

    /// <summary>The partition of a target if the group has finished all its records, so that locks, delays and limits have no effect; otherwise null.</summary>
    public Partition? FindSettled(ShareFetchPlan plan, ShareTarget target)
    {
        if (Find(plan, target, out Partition? partition) != ErrorCode.None)
        {
            return null;
        }

        return support.Partitions.Find(plan.Session.GroupId, partition!)?.HasFinished(partition!.Log.LogEndOffset) == true ? partition : null;
    }

    /// <summary>The response entry for a partition without records.</summary>
    public static PartitionData WithoutRecords(ShareTarget target, ErrorCode error = ErrorCode.None) =>
        new() { PartitionIndex = target.Partition, ErrorCode = error, ErrorMessage = error == ErrorCode.None ? null : error.Message(), Records = RecordsPayload.Empty };

    private void Read(ShareFetchPlan plan, ShareTarget target, Partition partition, ShareRead read)
    {
        partition.Counters.CountFetch();
        SharePartition share = support.Partitions.Get(plan.Session.GroupId, partition);
        share.RemoveBefore(partition.Log.LogStartOffset);
        LogReadResult result = default;
        ReadBatches? batches = null;
        IReadOnlyList<DeliveredBatch> acquired = [];
        try
        {
            acquired = share.Deliver(
                plan.Wanted with { MaxRecords = (int)(plan.Wanted.MaxRecords - read.Records) },
                (offset, lastOffset) =>
                {
                    result.Dispose();
                    result = default;
                    result = partition.Log.Read(offset, (int)Math.Max(0, plan.MaxBytes - read.Bytes), plan.Isolation, minOneBatch: read.Bytes == 0);
                    batches = result.Records.Source is { } source ? ReadBatches.Of(source, result.AbortedTransactions, lastOffset) : null;
                    return batches?.All ?? [];
                });
        }
        finally
        {
            if (acquired.Count == 0)
            {
                result.Dispose();
            }
        }

        if (acquired.Count == 0)
        {
            if (LastingDamage.IsCauseOf(result))
            {
                read.FailWithDamage(target, WithoutRecords(target, result.ErrorCode), partition);
            }
            else if (result.ErrorCode is not (ErrorCode.None or ErrorCode.OffsetOutOfRange))
            {
                read.Fail(target, WithoutRecords(target, result.ErrorCode));
            }

            return;
        }

        if (!plan.Session.MayAcquire(plan))
        {
            // The session or the read has ended meanwhile. Only these records are released, because the member may hold others through a new session.
            result.Dispose();
            Release(share, plan.Session.MemberId, acquired);
            return;
        }

        var data = new PartitionData
        {
            PartitionIndex = target.Partition,
            Records = batches!.Slice(acquired[0].FirstOffset, acquired[^1].LastOffset),
            AcquiredRecords = [.. acquired.Select(batch => new Wire.Messages.ShareFetchResponse.AcquiredRecords
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryCount = batch.DeliveryCount,
            })],
        };
        read.Add(target, data, partition, result);
    }

    // A separate method, because its closure would cost every read an allocation.
    private void Release(SharePartition share, string memberId, IReadOnlyList<DeliveredBatch> acquired) =>
        support.Partitions.Time.StartWork("share record release", OnFailure.Continue, () => share.ReleaseAsync(memberId, acquired));
}
