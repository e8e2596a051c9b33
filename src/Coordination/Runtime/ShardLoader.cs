using Compat.Log;
using Compat.Log.Damage;
using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Runtime;

/// <summary>
/// Applies a log to a shard. Damage fails the load while another replica may be whole. Records that no replica can read are logged and skipped,
/// so that they do not make the partition's other groups unavailable.
/// </summary>
internal sealed class ShardLoader(ICoordinatorLog log, ICoordinatorShard shard, RuntimeOptions options, int partition, ILogger logger)
{
    // Far above any batch that a coordinator writes, so a larger batch is corrupt.
    private const int MaxDecompressedBytes = 256 << 20;

    // The producers with records that no marker has ended, and whether a loss followed those records.
    private readonly Dictionary<long, bool> _openTransactions = [];

    /// <summary>Limits the log lines of a load that is retried.</summary>
    public required RepeatedFailure Failures { get; init; }

    /// <summary>Whether the load has failed at damage that another replica may not have.</summary>
    public bool HasMetDamage { get; private set; }

    /// <summary>The records applied.</summary>
    public long Records { get; private set; }

    /// <summary>Applies the log up to an offset, by default to its end.</summary>
    /// <param name="isWanted">Called for every batch; false abandons the load.</param>
    /// <param name="endOffset">The first offset that is not applied.</param>
    /// <returns>False if the load was abandoned, has to be repeated, or failed and was logged.</returns>
    public bool TryLoad(Func<bool> isWanted, long endOffset = long.MaxValue)
    {
        try
        {
            long startOffset = log.StartOffset;
            foreach (RecordBatch batch in log.ReadBatches(ApplyLoss).TakeWhile(batch => batch.BaseOffset < endOffset))
            {
                if (!isWanted())
                {
                    return false;
                }

                TryApply(batch);
            }

            AbortWithLostMarkers();
            shard.CompleteLoad();
            Failures.End();

            // A deletion during the load may have taken the tombstones of applied records. Compaction may have dropped records in favor of
            // committed ones after the end offset.
            return log.StartOffset == startOffset && log.HighWatermark <= endOffset;
        }
        catch (LogDamagedException damage)
        {
            HasMetDamage = true;
            if (Failures.ShouldLog(damage.Message))
            {
                RuntimeLog.AwaitingWholeReplica(logger, options.Name, partition, damage.Message);
            }

            return false;
        }
        catch (Exception failure)
        {
            if (Failures.ShouldLog(failure.Message))
            {
                RuntimeLog.LoadFailed(logger, failure, options.Name, partition);
            }

            return false;
        }
    }

    private void ApplyLoss(LostOffsets lost)
    {
        shard.ApplyLoss(lost.IsCertain);
        if (!lost.IsCertain)
        {
            return;
        }

        RuntimeLog.RecordsLost(logger, options.Name, partition, lost, options.EffectOfLoss);
        foreach (long producerId in _openTransactions.Keys.ToArray())
        {
            _openTransactions[producerId] = true;
        }
    }

    // No further marker will come for a transaction that the log knows to be over. Its offsets would stay unstable for good.
    private void AbortWithLostMarkers()
    {
        foreach ((long producerId, bool isBeforeLoss) in _openTransactions)
        {
            if (isBeforeLoss && !log.HasOpenTransaction(producerId))
            {
                shard.ApplyTransactionEnd(producerId, committed: false);
            }
        }
    }

    private void TrackTransaction(RecordBatch batch)
    {
        if (batch.IsControl)
        {
            _openTransactions.Remove(batch.ProducerId);
            return;
        }

        // If the loss has hidden an abort, this transaction's commit would make the group skip records.
        if (_openTransactions.GetValueOrDefault(batch.ProducerId))
        {
            shard.ApplyTransactionEnd(batch.ProducerId, committed: false);
        }

        _openTransactions[batch.ProducerId] = false;
    }

    private void TryApply(RecordBatch batch)
    {
        if (batch.IsTransactional)
        {
            TrackTransaction(batch);
        }

        try
        {
            Apply(batch);
        }
        catch (WireFormatException failure)
        {
            RuntimeLog.BatchCorrupt(logger, failure, options.Name, partition, batch.BaseOffset, batch.LastOffset);
        }
    }

    private void Apply(RecordBatch batch)
    {
        foreach (Record record in batch.Records(MaxDecompressedBytes))
        {
            if (!batch.IsControl)
            {
                ApplyOne(batch, record);
            }
            else if (ControlRecordTypes.Parse(record.Key) is (ControlRecordType.Commit or ControlRecordType.Abort) and var type)
            {
                shard.ApplyTransactionEnd(batch.ProducerId, type == ControlRecordType.Commit);
            }

            Records++;
        }
    }

    private void ApplyOne(RecordBatch batch, Record record)
    {
        try
        {
            // A plain null in this conditional would convert to an empty Memory instead of a null value.
            ReadOnlyMemory<byte>? value = record.IsValueNull ? default(ReadOnlyMemory<byte>?) : new ReadOnlyMemory<byte>(record.Value.ToArray());
            CoordinatorRecord? applied = shard.Read(record.Key.ToArray(), value);
            if (applied is not null)
            {
                // Outside of a transaction the producer, if there is one at all, does not matter.
                long producerId = batch.IsTransactional ? batch.ProducerId : RecordBatch.NoProducerId;
                shard.Apply(applied, new RecordPosition(record.Offset, producerId, batch.ProducerEpoch));
            }
        }
        catch (WireFormatException failure)
        {
            RuntimeLog.RecordUnreadable(logger, failure, options.Name, partition, record.Offset);
        }
    }
}
