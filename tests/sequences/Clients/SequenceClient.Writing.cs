using System.Text;
using Compat.Wire.Records;

namespace Compat.Sequences.Tests;

internal abstract partial class SequenceClient
{
    public const int LongTransactionMs = 900_000;

    private readonly Dictionary<string, ProducerSession> _writers = [];
    private int _nextValue;

    /// <summary>A plain write, or a write in the transaction of a producer that makes no mistakes.</summary>
    [Step("append")]
    public async Task<object?> AppendAsync(string topic, int partition, RecordShape[] records, CompressionType codec = CompressionType.None, string? writer = null)
    {
        if (writer is not null && partition >= PartitionCounts.GetValueOrDefault(topic))
        {
            return null;
        }

        ProducerSession? session = writer is null ? null : _writers.GetValueOrDefault(writer) ?? await StartWriterAsync(writer);
        byte[] batch = NewBatch(records, codec, session, session?[topic, partition] ?? RecordBatch.NoSequence);
        var result = await SendAsync(topic, partition, batch, transactionalId: session?.TransactionalId);
        if (session is not null)
        {
            session.IsInTransaction = true;
            session[topic, partition] += result.ErrorCode == ErrorCode.None ? records.Length : 0;
        }

        return new { Error = result.ErrorCode, Offset = result.BaseOffset };
    }

    [Step("finish")]
    public async Task<object?> FinishAsync(string writer, bool commit)
    {
        if (_writers.GetValueOrDefault(writer) is not { IsInTransaction: true } session)
        {
            return null;
        }

        var response = await AskAsync(session.End(commit), 5);
        _writers[writer] = new(session.TransactionalId, response.ProducerId, response.ProducerEpoch);
        await TransactionAtRestAsync(Prefix + writer);
        return response.ErrorCode;
    }

    [Step("delete_records")]
    public async Task<object?> DeleteRecordsAsync(string topic, int partition, int? percent)
    {
        long offset = percent is null ? Latest : await OffsetAtAsync(topic, partition, percent.Value);
        DeleteRecordsRequest request = new()
        {
            Topics = [new() { Name = Prefix + topic, Partitions = [new() { PartitionIndex = partition, Offset = offset }] }],
            TimeoutMs = Polling.PatienceMs,
        };
        var result = (await AskAsync(request, 2)).Topics[0].Partitions[0];
        return new { Error = result.ErrorCode, Start = result.LowWatermark };
    }

    protected async Task<ProducerSession> StartWriterAsync(string writer)
    {
        var response = await AskAsync(new InitProducerIdRequest { TransactionalId = Prefix + writer, TransactionTimeoutMs = LongTransactionMs }, 5);
        _writers[writer] = new(Prefix + writer, response.ProducerId, response.ProducerEpoch);
        return _writers[writer];
    }

    /// <summary>A batch whose values continue the numbering of the sequence's records.</summary>
    protected byte[] NewBatch(IEnumerable<RecordShape> records, CompressionType codec, ProducerSession? session = null, int sequence = RecordBatch.NoSequence)
    {
        using RecordBatchBuilder builder = new()
        {
            ProducerId = session?.Id ?? RecordBatch.NoProducerId,
            ProducerEpoch = session?.Epoch ?? RecordBatch.NoProducerEpoch,
            BaseSequence = sequence,
            IsTransactional = session?.TransactionalId is not null,
        };
        long now = NowMs;
        foreach (RecordShape record in records)
        {
            byte[]? key = record.Key is null ? null : Encoding.ASCII.GetBytes(record.Key);
            byte[]? value = record.Size is { } size ? Encoding.ASCII.GetBytes($"{_nextValue}".PadRight(size)) : null;
            builder.Append(record.Hour == 0 ? now : TimestampOf(record.Hour), key, value);
            _nextValue++;
        }

        return StoredCodecs.Apply(codec, builder.Build());
    }

    protected async Task<ProduceResponse.PartitionProduceResponse> SendAsync(string topic, int partition, byte[] batch, int version = 12, string? transactionalId = null)
    {
        ProduceRequest request = new()
        {
            TransactionalId = transactionalId,
            Acks = -1,
            TimeoutMs = Polling.PatienceMs,
            TopicData = [new() { Name = Prefix + topic, TopicId = IdOf(topic), PartitionData = [new() { Index = partition, Records = batch }] }],
        };
        return (await AskAsync(request, version)).Responses[0].PartitionResponses[0];
    }

    protected async Task<DescribeProducersResponse.PartitionResponse> ProducersOfAsync(string topic, int partition) =>
        (await AskAsync(new DescribeProducersRequest { Topics = [new() { Name = Prefix + topic, PartitionIndexes = [partition] }] }, 0)).Topics[0].Partitions[0];

    /// <summary>The transaction's description, once its markers are written and a short timeout has passed.</summary>
    protected Task<DescribeTransactionsResponse.TransactionStateData> TransactionAtRestAsync(string id) => Polling.UntilAsync(
        async () => (await AskAsync(new DescribeTransactionsRequest { TransactionalIds = [id] }, 0)).TransactionStates[0],
        found => !found.TransactionState.StartsWith("Prepare", StringComparison.Ordinal)
            && found is not { TransactionState: "Ongoing", TransactionTimeoutMs: < LongTransactionMs });
}
