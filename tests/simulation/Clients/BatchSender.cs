using Compat.Client.Peers;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Clients;

/// <summary>Writes with acks=all and one batch at a time, which it sends again until it is answered. It is idempotent after <see cref="InitAsync"/>.</summary>
internal sealed class BatchSender(SimulationContext context, ClusterClient client)
{
    private readonly Dictionary<(string Topic, int Partition), int> _sequences = [];
    private long _producerId = RecordBatch.NoProducerId;
    private short _producerEpoch = RecordBatch.NoProducerEpoch;

    public async Task InitAsync()
    {
        while (true)
        {
            using PeerResult<InitProducerIdResponse> answer = await client.AskAnyAsync(ClusterClient.Request(new InitProducerIdRequest { TransactionalId = null, TransactionTimeoutMs = 60_000 }));
            if (answer.IsAnswered && answer.Response.ErrorCode == ErrorCode.None)
            {
                (_producerId, _producerEpoch) = (answer.Response.ProducerId, answer.Response.ProducerEpoch);
                return;
            }

            await client.PauseAsync(20, 100);
        }
    }

    /// <summary>Sends a batch until it is acknowledged.</summary>
    public async Task<Delivery> DeliverAsync(string topic, int partition, (byte[]? Key, byte[]? Value)[] records)
    {
        int sequence = _sequences.GetValueOrDefault((topic, partition));
        byte[] batch = Encode(sequence, records);
        TimeSpan since = context.Timeline.Elapsed;
        int leader = await client.FindLeaderAsync(topic, partition);
        while (true)
        {
            (ErrorCode error, long offset) = await AskAsync(leader, topic, partition, batch);
            if (error is ErrorCode.None or ErrorCode.DuplicateSequenceNumber)
            {
                _sequences[(topic, partition)] = RecordBatch.IncrementSequence(sequence, records.Length);
                bool isLate = (context.Timeline.Elapsed - since).TotalMilliseconds >= context.Plan.ExpiryMs;
                return new Delivery(error == ErrorCode.None && offset >= 0 ? offset : null, isLate);
            }

            if (!IsTransient(error))
            {
                throw new SimulationException($"{client.Clock} was answered {error} for {SimulationContext.NameOf(topic, partition)}, sequence {sequence}");
            }

            await client.PauseAsync(10, 100);
            leader = await client.FindLeaderAsync(topic, partition, again: true);
        }
    }

    private async Task<(ErrorCode Error, long Offset)> AskAsync(int leader, string topic, int partition, byte[] batch)
    {
        // A copy for each attempt, because a broker of this process patches what it receives.
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 3_000,
            TopicData =
            [
                new ProduceRequest.TopicProduceData
                {
                    Name = topic,
                    TopicId = client.TopicId(topic),
                    PartitionData = [new ProduceRequest.PartitionProduceData { Index = partition, Records = batch.ToArray() }],
                },
            ],
        };
        using PeerResult<ProduceResponse> answer = await client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered)
        {
            return (ErrorCode.NetworkException, -1);
        }

        ProduceResponse.PartitionProduceResponse produced = answer.Response.Responses[0].PartitionResponses[0];
        return (produced.ErrorCode, produced.BaseOffset);
    }

    private byte[] Encode(int sequence, (byte[]? Key, byte[]? Value)[] records)
    {
        using var builder = new RecordBatchBuilder
        {
            ProducerId = _producerId,
            ProducerEpoch = _producerEpoch,
            BaseSequence = _producerId == RecordBatch.NoProducerId ? RecordBatch.NoSequence : sequence,
            Compression = ClientCompression.Next(context.Choices, client.Random),
        };
        foreach ((byte[]? key, byte[]? value) in records)
        {
            builder.Append(client.Clock.GetUtcNow().ToUnixTimeMilliseconds(), key, value);
        }

        return builder.Build();
    }

    // What librdkafka and the Java client send again for.
    private static bool IsTransient(ErrorCode error) => error is
        ErrorCode.NetworkException or ErrorCode.NotLeaderOrFollower or ErrorCode.LeaderNotAvailable or ErrorCode.UnknownTopicOrPartition
        or ErrorCode.UnknownTopicId or ErrorCode.RequestTimedOut or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
        or ErrorCode.KafkaStorageError or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch;
}
