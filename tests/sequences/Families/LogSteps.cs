using Compat.Wire.Records;

namespace Compat.Sequences.Tests;

/// <summary>Plain and idempotent writes, reads and searches.</summary>
internal sealed class LogSteps(ClientContext context) : SequenceClient(context)
{
    private const int FirstVersionWithLogStart = 5;
    private const int FirstVersionWithZstd = 7;

    private readonly Dictionary<string, ProducerSession> _producers = [];
    private readonly List<(string Producer, int Partition, byte[] Batch)> _accepted = [];

    [Step("produce")]
    public async Task<object?> ProduceAsync(string topic, int partition, RecordShape[] records, CompressionType codec, int version, string? producer = null, int gap = 0)
    {
        version = codec == CompressionType.Zstd ? Math.Max(version, FirstVersionWithZstd) : version;
        if (producer is null)
        {
            return Outcome(await SendAsync(topic, partition, NewBatch(records, codec), version), version);
        }

        ProducerSession session = await SessionOfAsync(producer);
        int sequence = session[topic, partition] + gap;
        byte[] batch = NewBatch(records, codec, session, sequence);
        var result = await SendAsync(topic, partition, batch, version);
        if (result.ErrorCode == ErrorCode.None)
        {
            session[topic, partition] = sequence + records.Length;
            _accepted.Add((producer, partition, batch));
        }

        var answer = Outcome(result, version);
        answer["sequence"] = sequence;
        return answer;
    }

    [Step("retry")]
    public async Task<object?> RetryAsync(string topic, int partition, string producer, int back)
    {
        const int Version = 12;
        var sent = _accepted.FindAll(each => each.Producer == producer && each.Partition == partition);
        if (sent.Count < back)
        {
            return null;
        }

        long end = await OffsetAtAsync(topic, partition, 100);
        var answer = Outcome(await SendAsync(topic, partition, sent[^back].Batch, Version), Version);
        answer["written"] = await OffsetAtAsync(topic, partition, 100) - end;
        return answer;
    }

    [Step("bump_epoch")]
    public async Task BumpEpochAsync(string producer)
    {
        ProducerSession session = await SessionOfAsync(producer);
        _producers[producer] = new(null, session.Id, (short)(session.Epoch + 1));
    }

    /// <summary>One batch as it is stored.</summary>
    [Step("fetch", IsQuery = true)]
    public async Task<object?> FetchAsync(string topic, int partition, int percent, int version, sbyte isolation)
    {
        var part = await FetchOneAsync(topic, await OneBatchAtAsync(topic, partition, percent), isolation, version);
        if (part.ErrorCode != ErrorCode.None)
        {
            return new { Error = part.ErrorCode };
        }

        var batches = part.Records.Batches().ConvertAll(batch => new
        {
            Producer = new[] { NameOf(batch.ProducerId), batch.ProducerEpoch, batch.BaseSequence },
            Flags = (int)batch.Attributes,
            Newest = HourOf(batch.MaxTimestamp),
            Records = Show(batch.Decode()),
        });
        long? start = version >= FirstVersionWithLogStart ? part.LogStartOffset : null;
        return new { Error = part.ErrorCode, Start = start, Stable = part.LastStableOffset, End = part.HighWatermark, Batches = batches };
    }

    /// <summary>Whether a consumer that has read a record would suspect a truncation, by either of the two ways to ask.</summary>
    [Step("check_position", IsQuery = true)]
    public async Task<object?> CheckPositionAsync(string topic, int partition, int percent)
    {
        var read = await FetchOneAsync(topic, await OneBatchAtAsync(topic, partition, percent));
        if (read.Records.Batches() is not [var batch, ..])
        {
            return null;
        }

        int epoch = batch.PartitionLeaderEpoch;
        OffsetForLeaderEpochRequest request = new() { ReplicaId = -1, Topics = [new() { Topic = Prefix + topic, Partitions = [new() { Partition = partition, LeaderEpoch = epoch }] }] };
        var found = (await AskAsync(request, 4)).Topics[0].Partitions[0];
        var next = await FetchOneAsync(topic, new() { Partition = partition, FetchOffset = batch.NextOffset, PartitionMaxBytes = Megabyte, LastFetchedEpoch = epoch });
        return new
        {
            Errors = new[] { found.ErrorCode, next.ErrorCode },
            Truncated = found.EndOffset < batch.NextOffset,
            Diverges = next.DivergingEpoch is not { Epoch: -1, EndOffset: -1 },
        };
    }

    [Step("describe_producers", IsQuery = true)]
    public async Task<object?> DescribeProducersAsync(string topic, int partition)
    {
        var found = await ProducersOfAsync(topic, partition);
        var answer = found.ActiveProducers.ToDictionary(each => $"{NameOf(each.ProducerId)}", each => (object)new[] { each.ProducerEpoch, each.LastSequence });
        answer["error"] = found.ErrorCode;
        return answer;
    }

    private async Task<FetchRequest.FetchPartition> OneBatchAtAsync(string topic, int partition, int percent) =>
        new() { Partition = partition, FetchOffset = await OffsetAtAsync(topic, partition, percent), PartitionMaxBytes = 1 };

    private async Task<ProducerSession> SessionOfAsync(string producer)
    {
        if (!_producers.ContainsKey(producer))
        {
            var response = await AskAsync(new InitProducerIdRequest { TransactionalId = null }, 4);
            _producers[producer] = new(null, response.ProducerId, 0);
        }

        return _producers[producer];
    }

    private object NameOf(long producerId) => _producers.Keys.FirstOrDefault(name => _producers[name].Id == producerId) ?? (object)producerId;

    private Dictionary<string, object?> Outcome(ProduceResponse.PartitionProduceResponse result, int version)
    {
        if (result.ErrorCode != ErrorCode.None)
        {
            return new() { ["error"] = result.ErrorCode, ["culprits"] = result.RecordErrors.ConvertAll(culprit => culprit.BatchIndex) };
        }

        long? start = version >= FirstVersionWithLogStart ? result.LogStartOffset : null;
        return new() { ["error"] = result.ErrorCode, ["offset"] = result.BaseOffset, ["start"] = start, ["appended"] = HourOf(result.LogAppendTimeMs) };
    }
}
