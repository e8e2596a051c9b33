using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions.Migration;

/// <summary>
/// An unfinished transaction of a single broker of release 0.11.0 or earlier, which flushed the partitions together with the coordinator's log.
/// A power failure may have left a commit marker without its decision, or the next transaction's records without this one's completion.
/// </summary>
public sealed class InterruptedCommit
{
    // For an open transaction, the log end when the partition was added. For a decided one, the log end at the decision.
    private readonly Dictionary<TopicPartition, long> _logEnds;

    private InterruptedCommit(TransactionState state, Dictionary<TopicPartition, long> logEnds)
    {
        State = state;
        _logEnds = logEnds;
    }

    /// <summary>The logged state, and after <see cref="Resolve"/> one from which an ordinary coordinator can continue.</summary>
    internal TransactionState State { get; private set; }

    /// <summary>Null for a record without log ends, which includes all records of later releases.</summary>
    public static InterruptedCommit? Of(TransactionLogValue value)
    {
        List<long> ends = value.OnlyLogEndOffset >= 0 ? [value.OnlyLogEndOffset] : value.LogEndOffsets;
        if (ends.Count == 0)
        {
            return null;
        }

        TransactionState state = TransactionRecord.StateOf(value);
        return ends.Count == state.Partitions.Count ? new(state, TransactionRecord.PartitionsOf(value).Distinct().Zip(ends).ToDictionary()) : null;
    }

    /// <summary>Whether the producer's open records belong to a committed transaction, in logs that no broker has opened.</summary>
    /// <param name="batchesOf">All batches of a partition.</param>
    /// <param name="metadata">The batches of the metadata log.</param>
    public bool IsCommitting(Func<TopicPartition, IEnumerable<RecordBatch>> batchesOf, IEnumerable<RecordBatch> metadata)
    {
        Dictionary<TopicPartition, ProducerTail> tails = _logEnds.ToDictionary(end => end.Key, end => ProducerTail.Of(batchesOf(end.Key), State.ProducerId, end.Value));
        Resolve((partition, _) => tails[partition], metadata);
        return State.Status == TransactionStatus.PrepareCommit && State.Partitions.Any(partition => tails[partition].OpenSince is not null);
    }

    /// <summary>Compares the state with the partitions.</summary>
    /// <param name="tailOf">Reads a partition, given its stored log end.</param>
    /// <param name="metadata">The batches of the metadata log.</param>
    internal void Resolve(Func<TopicPartition, long, ProducerTail> tailOf, IEnumerable<RecordBatch> metadata)
    {
        if (State.IsEnding)
        {
            // A repeated marker would commit the records of the next transaction.
            HashSet<string>? recreated = null;
            IEnumerable<TopicPartition> withNext =
                from end in _logEnds
                let openSince = tailOf(end.Key, end.Value).OpenSince
                where openSince is not null && (openSince >= end.Value || IsRecreated(end.Key.Topic))
                select end.Key;
            State = State with { Partitions = State.Partitions.Except(withNext) };
            return;

            bool IsRecreated(string topic) => (recreated ??= FindRecreatedTopics(metadata)).Contains(topic);
        }

        // In protocol version 2, a marker with the transaction's own epoch belongs to the previous transaction.
        int minEpoch = State.ClientVersion >= TransactionState.EpochBumpVersion ? State.ProducerEpoch + 1 : State.ProducerEpoch;
        short? markerEpoch = _logEnds.Max(end => tailOf(end.Key, end.Value).CommitEpoch);
        if (markerEpoch >= minEpoch && !State.IsCommitForbidden)
        {
            short clientVersion = markerEpoch > State.ProducerEpoch ? TransactionState.EpochBumpVersion : (short)0;
            State = State.Prepare(isCommitted: true, clientVersion, isFenced: false, RecordBatch.NoProducerId, State.LastUpdateMs);
        }
    }

    // A log end counts only for the topic that existed at the decision. The record has no topic ids, so the broker's clock has to tell.
    private HashSet<string> FindRecreatedTopics(IEnumerable<RecordBatch> metadata)
    {
        HashSet<string> recreated = [];
        bool hasDeleted = false;
        foreach (RecordBatch batch in metadata.Where(batch => !batch.IsControl && batch.MaxTimestamp >= State.StartMs))
        {
            foreach (Record record in batch.Records())
            {
                var change = MetadataRecordSerde.Read(record.Value.ToArray());
                hasDeleted |= change.Message is RemoveTopicRecord;
                if (hasDeleted && change.Message is TopicRecord topic && batch.MaxTimestamp > State.LastUpdateMs)
                {
                    recreated.Add(topic.Name);
                }
            }
        }

        return recreated;
    }
}
