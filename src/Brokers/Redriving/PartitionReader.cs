using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Redriving;

/// <summary>Reads partitions as a consumer with <c>isolation.level=read_committed</c>.</summary>
internal sealed class PartitionReader(ClusterClient cluster, TimeSpan patience, TimeProvider time)
{
    public const long Latest = -1;
    public const long Earliest = -2;

    private const sbyte ReadUncommitted = 0;
    private const sbyte ReadCommitted = 1;
    private const int Consumer = -1;
    private const int MaxWaitMs = 500;
    private const int MaxBytes = 1024 * 1024;

    // Dead letters come in runs from one batch, which would otherwise be fetched once for each.
    private (TopicPartition Partition, List<StoredRecord> Records) _lastFound = (default, []);

    /// <summary>Finds an end of a partition.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="which">Which end.</param>
    /// <param name="isCommitted">Whether the latest offset is that of the first transaction that is open.</param>
    public async Task<long> FindOffsetAsync(TopicPartition partition, long which, bool isCommitted = true)
    {
        var request = new ListOffsetsRequest
        {
            ReplicaId = Consumer,
            IsolationLevel = isCommitted ? ReadCommitted : ReadUncommitted,
            Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, CurrentLeaderEpoch = -1, Timestamp = which }] }],
        };
        using PeerAnswer<ListOffsetsResponse> answer = await cluster.AskLeaderAsync(
            partition, new PeerRequest<ListOffsetsResponse>(ApiKey.ListOffsets, 2, 7, _ => request, ClusterClient.RequestTimeout), ErrorOf);
        ThrowIfFailed(partition, ErrorOf(answer.Response));
        return answer.Response.Topics[0].Partitions[0].Offset;

        static ErrorCode ErrorOf(ListOffsetsResponse response) => response.Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>Reads from one offset to another, and waits until what is between is committed or aborted. What retention takes away meanwhile is passed over.</summary>
    public async IAsyncEnumerable<StoredRecord> ReadAsync(TopicPartition partition, long from, long to)
    {
        long progress = time.GetTimestamp();
        while (from < to)
        {
            (ErrorCode error, List<StoredRecord> records, long next) = await FetchAsync(partition, from, ReadCommitted, MaxBytes, MaxWaitMs);
            if (error == ErrorCode.OffsetOutOfRange && await FindOffsetAsync(partition, Earliest) is { } earliest && earliest > from)
            {
                next = earliest;
            }
            else
            {
                ThrowIfFailed(partition, error);
            }

            foreach (StoredRecord record in records.Where(record => record.Offset < to))
            {
                yield return record;
            }

            if (next > from)
            {
                progress = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(progress) >= patience)
            {
                throw new RedriveException($"{partition}: a transaction at offset {from} does not end");
            }

            from = next;
        }
    }

    /// <summary>The record at an offset, or the next one; null if the partition has none there.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">The offset.</param>
    /// <param name="isOptional">Whether a topic that the user may not read counts as empty.</param>
    public async Task<StoredRecord?> FindAsync(TopicPartition partition, long offset, bool isOptional)
    {
        if (_lastFound.Partition == partition && _lastFound.Records.Find(record => record.Offset == offset) is { } known)
        {
            return known;
        }

        (ErrorCode error, List<StoredRecord> records, _) = await FetchAsync(partition, offset, ReadUncommitted, maxBytes: 1, maxWaitMs: 0);
        if (error == ErrorCode.OffsetOutOfRange || (isOptional && error == ErrorCode.TopicAuthorizationFailed))
        {
            return null;
        }

        ThrowIfFailed(partition, error);
        _lastFound = (partition, records);
        return records.FirstOrDefault();
    }

    private static void ThrowIfFailed(TopicPartition partition, ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new RedriveException($"{partition}: {error.Message()}");
        }
    }

    private async Task<(ErrorCode Error, List<StoredRecord> Records, long Next)> FetchAsync(TopicPartition partition, long offset, sbyte isolation, int maxBytes, int maxWaitMs)
    {
        var request = new FetchRequest
        {
            ReplicaId = Consumer,
            MaxWaitMs = maxWaitMs,
            MinBytes = 1,
            MaxBytes = maxBytes,
            IsolationLevel = isolation,
            Topics = [new() { Topic = partition.Topic, Partitions = [new() { Partition = partition.Partition, FetchOffset = offset, PartitionMaxBytes = maxBytes }] }],
        };

        // From version 13 on topics have no names.
        using PeerAnswer<FetchResponse> answer = await cluster.AskLeaderAsync(
            partition, new PeerRequest<FetchResponse>(ApiKey.Fetch, 4, 12, _ => request, ClusterClient.RequestTimeout), ErrorOf);
        ErrorCode error = ErrorOf(answer.Response);
        if (error != ErrorCode.None)
        {
            return (error, [], offset);
        }

        (List<StoredRecord> records, long next) = Decode(answer.Response.Responses[0].Partitions[0], offset);
        return (ErrorCode.None, records, next);

        static ErrorCode ErrorOf(FetchResponse response) =>
            response.ErrorCode != ErrorCode.None ? response.ErrorCode : response.Responses[0].Partitions[0].ErrorCode;
    }

    /// <summary>The records from an offset on that were not aborted, and where to go on.</summary>
    private static (List<StoredRecord> Records, long Next) Decode(FetchResponse.PartitionData data, long from)
    {
        var records = new List<StoredRecord>();
        var aborted = new HashSet<long>();
        var toCome = new PriorityQueue<long, long>((data.AbortedTransactions ?? []).Select(each => (each.ProducerId, each.FirstOffset)));
        long next = from;
        foreach (RecordBatch batch in new RecordBatches(data.Records.Memory))
        {
            while (toCome.TryPeek(out long producerId, out long firstOffset) && firstOffset <= batch.LastOffset)
            {
                toCome.Dequeue();
                aborted.Add(producerId);
            }

            next = Math.Max(next, batch.NextOffset);
            if (batch.IsControl)
            {
                aborted.Remove(batch.ProducerId);
            }
            else if (!batch.IsTransactional || !aborted.Contains(batch.ProducerId))
            {
                foreach (Record record in batch.Records())
                {
                    if (record.Offset >= from)
                    {
                        records.Add(StoredRecord.Of(record, batch.CompressionType));
                    }
                }
            }
        }

        return (records, next);
    }
}
