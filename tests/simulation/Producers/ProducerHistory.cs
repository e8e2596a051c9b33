using Compat.Log.Producers;
using Compat.Replication.Partitions;
using Compat.Simulation.Time;
using Compat.Wire;

namespace Compat.Simulation.Producers;

/// <summary>What any replica of one partition has ever known about its producers. It outlasts expiry, retention and compaction.</summary>
internal sealed class ProducerHistory(SimulationContext context)
{
    // A replica that copies a batch or reads a snapshot replaces its time with a later one, so the earliest is kept.
    private readonly Dictionary<(long Producer, short Epoch, int Sequence), long> _writtenMs = [];
    private readonly Dictionary<long, (short Epoch, ProducerBatch Batch)> _lastCommitted = [];
    private readonly Dictionary<long, short> _latestEpochs = [];
    private readonly Dictionary<long, long> _retainedFrom = [];

    public void Note(Partition replica)
    {
        foreach (ProducerState state in ProducerView.Of(replica.Log).Producers)
        {
            _writtenMs[KeyOf(state)] = WrittenMs(state);
            _latestEpochs[state.ProducerId] = Math.Max(state.Epoch, _latestEpochs.GetValueOrDefault(state.ProducerId));
            if (state.HasBatches)
            {
                _retainedFrom[state.ProducerId] = Math.Max(state.Batch(0).LastOffset, _retainedFrom.GetValueOrDefault(state.ProducerId));
            }

            if (state.LastBatch is not { IsExact: true } batch || batch.LastOffset >= replica.Log.HighWatermark)
            {
                continue;
            }

            if (!_lastCommitted.TryGetValue(state.ProducerId, out (short Epoch, ProducerBatch Batch) known) || known.Batch.LastOffset < batch.LastOffset)
            {
                _lastCommitted[state.ProducerId] = (state.Epoch, batch);
            }
        }
    }

    /// <summary>Whether a replica has once remembered batches of a producer, and none of them before an offset.</summary>
    public bool HadOnlyBatchesFrom(long producerId, long offset) => _retainedFrom.TryGetValue(producerId, out long first) && first >= offset;

    /// <summary>Whether another replica may have let this state expire.</summary>
    public bool MayHaveExpired(ProducerState state)
    {
        if (context.Plan.ExpiryMs is not { } expiryMs)
        {
            return false;
        }

        long nowMs = (Timeline.Beginning + context.Timeline.Elapsed).ToUnixTimeMilliseconds();
        return context.HasMovedClocks || nowMs - WrittenMs(state) >= expiryMs;
    }

    /// <summary>Whether a replica may have deleted records without a snapshot of their producers, which a full disk needs. A crash then forgets them.</summary>
    public bool MayLackSnapshot(TopicPartition partition) => context.Brokers.Exists(broker => broker.LogsWithRefusedSnapshot.Contains($"{partition}"));

    /// <summary>A committed batch that a replica has passed without knowing it, so that it would refuse the producer's next one; null for none.</summary>
    public ProducerBatch? FindMissed(Partition replica, ProducerState state)
    {
        if (state.MayHaveMissed || !_lastCommitted.TryGetValue(state.ProducerId, out (short Epoch, ProducerBatch Batch) last))
        {
            return null;
        }

        // Compaction keeps no batch of an epoch that a marker has ended, and a leader tells a new replica no deleted one.
        // The producer's next batch has sequence 0.
        bool mayBeRemoved = replica.Log.Config.CleanupCompact || last.Batch.LastOffset < replica.Log.LogStartOffset;
        if (mayBeRemoved && _latestEpochs[state.ProducerId] > last.Epoch)
        {
            return null;
        }

        bool isMissed = last.Batch.LastOffset < replica.Log.HighWatermark && state.Epoch <= last.Epoch && state.LastOffset < last.Batch.LastOffset;
        return isMissed ? last.Batch : null;
    }

    private static (long, short, int) KeyOf(ProducerState state) => (state.ProducerId, state.Epoch, state.LastSequence);

    private long WrittenMs(ProducerState state) => Math.Min(state.LastTimestamp, _writtenMs.GetValueOrDefault(KeyOf(state), long.MaxValue));
}
