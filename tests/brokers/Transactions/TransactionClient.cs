using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>A producer with a transactional id, by hand.</summary>
internal sealed class TransactionClient(TestClient client, string transactionalId = "t")
{
    private readonly Dictionary<int, int> _sequences = [];

    public long ProducerId { get; set; }

    public short Epoch { get; set; }

    public async Task<ErrorCode> InitAsync(short version = 5, int timeoutMs = 60_000)
    {
        // The first who looks for the coordinator has its topic created.
        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = transactionalId, KeyType = 1 }, 2);
        InitProducerIdResponse response = await client.AskAsync<InitProducerIdRequest, InitProducerIdResponse>(
            new() { TransactionalId = transactionalId, TransactionTimeoutMs = timeoutMs }, version);
        (ProducerId, Epoch) = (response.ProducerId, response.ProducerEpoch);
        _sequences.Clear();
        return response.ErrorCode;
    }

    public async Task<ErrorCode[]> AddAsync(short version, params (string Topic, int Partition)[] partitions)
    {
        List<AddPartitionsToTxnRequest.AddPartitionsToTxnTopic> topics =
            [.. partitions.Select(each => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic { Name = each.Topic, Partitions = [each.Partition] })];
        AddPartitionsToTxnRequest request = version < 4
            ? new()
            {
                V3AndBelowTransactionalId = transactionalId,
                V3AndBelowProducerId = ProducerId,
                V3AndBelowProducerEpoch = Epoch,
                V3AndBelowTopics = topics,
            }
            : new() { Transactions = [new() { TransactionalId = transactionalId, ProducerId = ProducerId, ProducerEpoch = Epoch, Topics = topics }] };
        AddPartitionsToTxnResponse response = await client.AskAsync<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(request, version);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return
        [
            .. (version < 4 ? response.ResultsByTopicV3AndBelow : Assert.Single(response.ResultsByTransaction).TopicResults)
                .SelectMany(topic => topic.ResultsByPartition).Select(partition => partition.PartitionErrorCode),
        ];
    }

    public async Task<ErrorCode> ProduceAsync(short version, int partition, string value, Uuid topicId = default)
    {
        int sequence = _sequences.GetValueOrDefault(partition);
        using var builder = new RecordBatchBuilder { ProducerId = ProducerId, ProducerEpoch = Epoch, BaseSequence = sequence, IsTransactional = true };
        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(
            new()
            {
                TransactionalId = transactionalId,
                Acks = -1,
                TimeoutMs = 30_000,
                TopicData =
                [
                    new()
                    {
                        Name = version >= 13 ? "" : MemoryBroker.Topic,
                        TopicId = version >= 13 ? topicId : default,
                        PartitionData = [new() { Index = partition, Records = DataFixture.BatchOf(builder, value) }],
                    },
                ],
            },
            version);
        ErrorCode code = response.Responses[0].PartitionResponses[0].ErrorCode;
        _sequences[partition] = sequence + (code == ErrorCode.None ? 1 : 0);
        return code;
    }

    public async Task<ErrorCode> EndAsync(short version, bool commits)
    {
        EndTxnResponse response = await client.AskAsync<EndTxnRequest, EndTxnResponse>(
            new() { TransactionalId = transactionalId, ProducerId = ProducerId, ProducerEpoch = Epoch, Committed = commits }, version);
        if (version >= 5 && response.ErrorCode == ErrorCode.None)
        {
            (ProducerId, Epoch) = (response.ProducerId, response.ProducerEpoch);
            _sequences.Clear();
        }

        return response.ErrorCode;
    }

    public async Task<ErrorCode> AddOffsetsAsync(short version, string group) => (await client.AskAsync<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(
        new() { TransactionalId = transactionalId, ProducerId = ProducerId, ProducerEpoch = Epoch, GroupId = group }, version)).ErrorCode;

    public Task<ErrorCode[]> CommitOffsetsAsync(short version, string group, Uuid topicId, long offset, params int[] partitions) =>
        CommitOffsetsAsync(version, group, topicId, offset, partitions, generation: -1);

    public async Task<ErrorCode[]> CommitOffsetsAsync(short version, string group, Uuid topicId, long offset, int[] partitions, int generation)
    {
        TxnOffsetCommitResponse response = await client.AskAsync<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(
            new()
            {
                TransactionalId = transactionalId,
                GroupId = group,
                ProducerId = ProducerId,
                ProducerEpoch = Epoch,
                GenerationIdOrMemberEpoch = generation,
                Topics =
                [
                    new()
                    {
                        Name = version >= 6 ? "" : MemoryBroker.Topic,
                        TopicId = version >= 6 ? topicId : default,
                        Partitions = [.. partitions.Select(partition => new TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition { PartitionIndex = partition, CommittedOffset = offset })],
                    },
                ],
            },
            version);
        return [.. response.Topics[0].Partitions.Select(partition => partition.ErrorCode)];
    }
}
