using Compat.Coordination.Runtime;
using Compat.Coordination.Transactions.Migration;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>The state of a transactional id in <c>__transaction_state</c>, or its deletion when the state is null.</summary>
/// <param name="transactionalId">The id.</param>
/// <param name="state">Its state.</param>
/// <param name="valueVersion">The version to write the value in; see <see cref="ValueVersion"/>.</param>
internal sealed class TransactionRecord(string transactionalId, TransactionState? state, short valueVersion = 0) : CoordinatorRecord
{
    private const short Kind = 0;

    public string TransactionalId => transactionalId;

    public TransactionState? State => state;

    /// <summary>Null unless an earlier release has logged the record, and its partitions may be ahead of it.</summary>
    public InterruptedCommit? Interrupted { get; private init; }

    public override bool IsTombstone => state is null;

    /// <summary>
    /// The value version to write. Protocol version 2 needs the tagged fields of value version 1. Below level 1 of transaction.version, some brokers may be unable to
    /// read that version.
    /// </summary>
    public static short ValueVersion(TransactionState state, short transactionVersion) =>
        (short)(transactionVersion >= 1 || state.ClientVersion >= TransactionState.EpochBumpVersion ? 1 : 0);

    /// <summary>Reads a logged record; null if it is of another kind.</summary>
    public static TransactionRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value)
    {
        var reader = new WireReader(key);
        if (reader.ReadInt16() != Kind)
        {
            return null;
        }

        string transactionalId = TransactionLogKey.Read(ref reader, 0).TransactionalId;
        return ReadValue<TransactionLogValue>(value) is { } logged
            ? new TransactionRecord(transactionalId, StateOf(logged)) { Interrupted = InterruptedCommit.Of(logged) }
            : new TransactionRecord(transactionalId, null);
    }

    public override void WriteKey(ref WireWriter writer)
    {
        writer.WriteInt16(Kind);
        new TransactionLogKey { TransactionalId = transactionalId }.Write(ref writer, 0);
    }

    public override void WriteValue(ref WireWriter writer)
    {
        bool hasTags = valueVersion >= 1;
        short impliedEpoch = ImpliedPreviousEpoch(state!.ClientVersion, state.ProducerEpoch, state.Status);
        writer.WriteInt16(valueVersion);
        new TransactionLogValue
        {
            ProducerId = state.ProducerId,
            PreviousProducerId = hasTags ? state.PreviousProducerId : RecordBatch.NoProducerId,
            NextProducerId = hasTags ? state.NextProducerId : RecordBatch.NoProducerId,
            ProducerEpoch = state.ProducerEpoch,
            TransactionTimeoutMs = state.TimeoutMs,
            TransactionStatus = (sbyte)state.Status,
            TransactionPartitions = state.Status == TransactionStatus.Empty ? null : PartitionsOf(state),
            TransactionLastUpdateTimestampMs = state.LastUpdateMs,
            TransactionStartTimestampMs = state.StartMs,
            ClientTransactionVersion = state.ClientVersion,
            PreviousProducerEpoch = hasTags && state.PreviousEpoch != impliedEpoch ? state.PreviousEpoch : RecordBatch.NoProducerEpoch,
            IsCommitForbidden = hasTags && state.IsCommitForbidden,
        }.Write(ref writer, valueVersion);
    }

    // Every end raises the epoch by one in protocol version 2, so these records need no tag and keep Kafka's bytes.
    private static short ImpliedPreviousEpoch(short clientVersion, short epoch, TransactionStatus status) =>
        clientVersion >= TransactionState.EpochBumpVersion && status is not (TransactionStatus.Empty or TransactionStatus.Ongoing)
            ? (short)(epoch - 1)
            : RecordBatch.NoProducerEpoch;

    private static List<TransactionLogValue.PartitionsSchema> PartitionsOf(TransactionState state) =>
    [
        .. state.Partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
            .Select(topic => new TransactionLogValue.PartitionsSchema { Topic = topic.Key, PartitionIds = [.. topic] }),
    ];

    public static IEnumerable<TopicPartition> PartitionsOf(TransactionLogValue value) =>
        (value.TransactionPartitions ?? []).SelectMany(topic => topic.PartitionIds.Select(partition => new TopicPartition(topic.Topic, partition)));

    public static TransactionState StateOf(TransactionLogValue value) => new()
    {
        ProducerId = value.ProducerId,
        PreviousProducerId = value.PreviousProducerId,
        NextProducerId = value.NextProducerId,
        ProducerEpoch = value.ProducerEpoch,
        TimeoutMs = value.TransactionTimeoutMs,
        Status = (TransactionStatus)value.TransactionStatus,
        Partitions = TransactionState.NoPartitions.Union(PartitionsOf(value)),
        StartMs = value.TransactionStartTimestampMs,
        LastUpdateMs = value.TransactionLastUpdateTimestampMs,
        ClientVersion = value.ClientTransactionVersion,
        PreviousEpoch = value.PreviousProducerEpoch != RecordBatch.NoProducerEpoch
            ? value.PreviousProducerEpoch
            : ImpliedPreviousEpoch(value.ClientTransactionVersion, value.ProducerEpoch, (TransactionStatus)value.TransactionStatus),
        IsCommitForbidden = value.IsCommitForbidden,
    };
}
