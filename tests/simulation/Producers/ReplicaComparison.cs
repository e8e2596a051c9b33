using Compat.Log;
using Compat.Log.Producers;

namespace Compat.Simulation.Producers;

/// <summary>Compares the producers and transactions of two logs that end with the same batch. Each allowed difference has its reason here.</summary>
internal sealed class ReplicaComparison(PartitionLog leader, PartitionLog follower, ProducerHistory history)
{
    private readonly long _commonStart = Math.Max(leader.LogStartOffset, follower.LogStartOffset);

    /// <summary>The first difference that a client could notice; null for none.</summary>
    public string? FindDifference() => CompareProducers() ?? CompareStableOffsets();

    /// <summary>Reads files. Compaction drops the ranges whose records it has removed, so the checks of tables cover those logs.</summary>
    public string? CompareAbortedRanges()
    {
        if (leader.Config.CleanupCompact)
        {
            return null;
        }

        // A replica that began to copy within a transaction knows a later first offset, so only whole transactions must be known to both.
        return FindUnknownRange(leader, follower) ?? FindUnknownRange(follower, leader);
    }

    private string? FindUnknownRange(PartitionLog log, PartitionLog other)
    {
        var known = other.AbortedTransactions(_commonStart, other.LogEndOffset).ToLookup(range => (range.ProducerId, range.LastOffset), range => range.FirstOffset);
        return log.AbortedTransactions(_commonStart, log.LogEndOffset)
            .Where(range => range.FirstOffset >= _commonStart)
            .Where(range => !known[(range.ProducerId, range.LastOffset)].Any(first => first == range.FirstOffset || first < _commonStart))
            .Select(range => $"only the {(log == leader ? "leader" : "follower")} has {range}")
            .FirstOrDefault();
    }

    private string? CompareProducers()
    {
        ProducerStates led = ProducerView.Of(leader);
        ProducerStates followed = ProducerView.Of(follower);
        foreach (long id in led.Producers.Concat(followed.Producers).Select(state => state.ProducerId).Distinct())
        {
            ProducerState? first = led.Find(id);
            ProducerState? second = followed.Find(id);
            if (WasToldOfLostRecords(follower, second, first) || WasToldOfLostRecords(leader, first, second))
            {
                continue;
            }

            if (!SequencesAgree(first, second) || !TransactionsAgree(first, second))
            {
                return $"of producer {id}, the leader knows {ProducerView.Describe(first)}, and the follower {ProducerView.Describe(second)}";
            }
        }

        return null;
    }

    /// <summary>
    /// A replica that began to copy has each producer from its leader's latest state, which includes records that the next leader may lack.
    /// All remaining records of that producer are deleted.
    /// </summary>
    private bool WasToldOfLostRecords(PartitionLog copy, ProducerState? copied, ProducerState? whole) =>
        whole is not null && whole.LastOffset < copy.LogStartOffset
        && (HasEpochOfLostMarker(copied, whole) || AwaitedLostBatches(copy, copied, whole))
        && !copy.ReadBatches(copy.LogStartOffset).Any(batch => batch.ProducerId == whole.ProducerId);

    /// <summary>The coordinator has ended the earlier epoch, and writes the marker again.</summary>
    private static bool HasEpochOfLostMarker(ProducerState? copied, ProducerState whole) =>
        copied is { HasBatches: false, IsInTransaction: false } && whole.IsInTransaction && copied.Epoch > whole.Epoch;

    /// <summary>
    /// The leader had no deleted batch to tell of, so the replica was to learn the producer from the log. The producer repeats the
    /// lost batches, the first with sequence 0, which both replicas accept.
    /// </summary>
    private bool AwaitedLostBatches(PartitionLog copy, ProducerState? copied, ProducerState whole) =>
        copied is null && !whole.HasBatches && history.HadOnlyBatchesFrom(whole.ProducerId, copy.LogStartOffset);

    private static (int Epoch, int Sequence) PositionOf(ProducerState? state) => (state?.Epoch ?? -1, state?.LastSequence ?? -1);

    private bool SequencesAgree(ProducerState? first, ProducerState? second) => PositionOf(first).CompareTo(PositionOf(second)) switch
    {
        0 => true,
        < 0 => MayLag(first, second!),
        _ => MayLag(second, first!),
    };

    private bool MayLag(ProducerState? behind, ProducerState ahead)
    {
        // Compaction empties the marker that began an epoch. The first batch of that epoch has sequence 0, which both replicas accept.
        if (leader.Config.CleanupCompact && !ahead.HasBatches)
        {
            return true;
        }

        // Each replica lets a producer expire by its own clock, from the time at which it got the last batch.
        // Afterwards it knows nothing, or a later marker, or an earlier batch and that others may have followed.
        bool hasForgotten = behind is null or { MayHaveMissed: true };
        return hasForgotten && MayBeForgotten(ahead);
    }

    private bool MayBeForgotten(ProducerState state) =>
        history.MayHaveExpired(state) || (state.LastOffset < _commonStart && history.MayLackSnapshot(leader.TopicPartition));

    private bool TransactionsAgree(ProducerState? first, ProducerState? second)
    {
        long firstOffset = first?.TransactionFirstOffset ?? ProducerState.NoOffset;
        long secondOffset = second?.TransactionFirstOffset ?? ProducerState.NoOffset;
        return firstOffset == secondOffset || BeganBeforeCopy(first, follower, second) || BeganBeforeCopy(second, leader, first);
    }

    /// <summary>A replica that began to copy within a transaction knows it only from its own first batch of that transaction on.</summary>
    private bool BeganBeforeCopy(ProducerState? whole, PartitionLog copy, ProducerState? copied)
    {
        if (whole is not { IsInTransaction: true } || whole.TransactionFirstOffset >= copy.LogStartOffset)
        {
            return false;
        }

        if (copied is not { IsInTransaction: true })
        {
            // Without the transaction, nothing keeps the producer from expiring.
            bool isKnownAsIncomplete = copied is null ? MayBeForgotten(whole) : copied.MayHaveMissed;
            return isKnownAsIncomplete && whole.LastOffset < copy.LogStartOffset;
        }

        return copied.TransactionFirstOffset > whole.TransactionFirstOffset && !copy.ReadBatches(copy.LogStartOffset)
            .TakeWhile(batch => batch.BaseOffset < copied.TransactionFirstOffset)
            .Any(batch => batch.ProducerId == whole.ProducerId);
    }

    private string? CompareStableOffsets()
    {
        // The last stable offset also depends on the high watermark and the log start, which a follower learns later.
        bool isComparable = IsSettled(leader) && IsSettled(follower);
        return isComparable && leader.LastStableOffset != follower.LastStableOffset
            ? $"the last stable offset is {leader.LastStableOffset} on the leader, and {follower.LastStableOffset} on the follower"
            : null;
    }

    private bool IsSettled(PartitionLog log) => log.HighWatermark == log.LogEndOffset && !log.HasTransactionBelow(_commonStart);
}
