using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Compaction;
using Compat.Simulation.Invariants;
using Compat.Simulation.Time;

namespace Compat.Simulation.Trimming;

/// <summary>The log start of the trimmed topic passes only what age, size or a request allows. Expired records go.</summary>
internal sealed class RetentionBounds(SimulationContext context, CommittedRecordsNeverChange committed, TrimmedWrites writes, Deleter deleter)
{
    private const int Unlimited = -1;

    // Retention by size also counts uncommitted records, which may be truncated later.
    private const int UncommittedBytes = 1_000;

    private static readonly Choice RetentionMs = new("retention.ms", 50, "1", "1000", "5000");
    private static readonly Choice RetentionBytes = new("retention.bytes", 40, "0", "3000");
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ExpiryPatience = TimeSpan.FromSeconds(15);

    private readonly int? _retentionMs = context.Choices.Number(RetentionMs);
    private readonly int? _retentionBytes = context.Choices.Number(RetentionBytes);
    private readonly long[] _highestStart = new long[TrimmedTopic.Partitions];

    public (string, string)[] Configs => [("retention.ms", $"{_retentionMs ?? Unlimited}"), ("retention.bytes", $"{_retentionBytes ?? Unlimited}")];

    /// <summary>The highest start offset that any replica has had.</summary>
    public long HighestStart(int partition) => _highestStart[partition];

    /// <summary>Describes what a replica has deleted too early; null for nothing.</summary>
    public string? FindLoss(Partition replica)
    {
        int partition = replica.TopicPartition.Partition;
        long start = replica.Log.LogStartOffset;
        long allowed = Math.Max(_highestStart[partition], deleter.RequestedBelow(partition));
        _highestStart[partition] = Math.Max(_highestStart[partition], start);
        if (start <= allowed || IsLargeEnough(replica, start))
        {
            return null;
        }

        if (_retentionMs is not { } retentionMs)
        {
            return $"neither a request nor the size allows a start above {allowed}";
        }

        if (context.HasMovedClocks)
        {
            return null;
        }

        long expiredMs = (Timeline.Beginning + context.Timeline.Elapsed).ToUnixTimeMilliseconds() - retentionMs;
        StoredBatch[] history = [.. committed.Originals(replica).Where(batch => batch.LastOffset >= allowed)];
        return history
            .SelectMany(batch => batch.Records, (batch, record) => (Batch: batch, Record: record))
            .Where(each => each.Record.Offset >= allowed && each.Record.Offset < start && each.Record.Timestamp > expiredMs)
            .Where(each => !(replica.Log.Config.CleanupCompact && MayBeCompactedAway(each.Batch, each.Record, history)))
            .Select(each => $"offset {each.Record.Offset} is deleted {each.Record.Timestamp - expiredMs} ms before it expires")
            .FirstOrDefault();
    }

    /// <summary>Waits until retention by age has emptied every replica. Nobody may write any more.</summary>
    public async Task AwaitExpiryAsync(Driver driver)
    {
        // A clock that was ahead has left timestamps in the future.
        if (_retentionMs is null || context.HasMovedClocks)
        {
            return;
        }

        TimeSpan deadline = context.Timeline.Elapsed + ExpiryPatience;
        while (FindReplicaWithRecords() is { } replica)
        {
            if (context.Timeline.Elapsed >= deadline)
            {
                throw new SimulationException($"retention keeps {replica}");
            }

            await driver.PassAsync(BetweenLooks);
        }
    }

    private static bool HasBatches(PartitionLog log) => log.ReadBatches(log.LogStartOffset).Any();

    private string? FindReplicaWithRecords() => TrimmedTopic.ReplicasIn(context)
        .Where(each => HasBatches(each.Partition.Log))
        .Select(each => $"{each.Partition.Log} of node {each.Broker.Id}")
        .FirstOrDefault();

    // A follower that is still copying adopts the start of a larger log.
    private bool IsLargeEnough(Partition replica, long start) => TrimmedTopic.ReplicasIn(context)
        .Select(each => each.Partition)
        .Any(each => each.TopicPartition == replica.TopicPartition && each.Log.LogStartOffset >= start && each.Log.Size + UncommittedBytes >= _retentionBytes);

    // The age of a segment comes from the records that compaction has left in it.
    private bool MayBeCompactedAway(StoredBatch batch, StoredRecord record, StoredBatch[] history) =>
        batch.IsControl
        || record.Value is null
        || writes.BatchOf(record.Value).Fate != Fate.Committed
        || history.SelectMany(later => later.Records).Any(later => later.Offset > record.Offset && later.Key == record.Key);
}
