using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.Records;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>Reads ranges and single records. It uses single fetches, because prefetching beyond a range would only wait.</summary>
public sealed class RecordSource(KafkaClient client, CancellationToken cancellation)
{
    private const int NearbyBytes = 32 << 10;
    private const int MaxCachedBytes = 32 << 20;

    /// <summary>The memory of a cached record besides its content.</summary>
    private const int RecordOverhead = 200;

    private static readonly ReaderOptions Committed = new() { ReadCommitted = true };
    private static readonly ReaderOptions Uncommitted = new() { ReadCommitted = false };
    private static readonly ReaderOptions Nearby = new() { MaxWaitMs = 0, MaxBytes = NearbyBytes, MaxPartitionBytes = NearbyBytes };

    // Dead letters come in runs from neighbouring records of each partition, which would otherwise be fetched once for each.
    private readonly Dictionary<(TopicPartition Partition, long Offset), StoredRecord> _found = [];
    private long _foundBytes;

    /// <summary>Leaves out the records that do not match.</summary>
    internal LetterSearch? Search { get; init; }

    /// <summary>Reads the committed records between two offsets, and waits for open transactions among them. It skips what retention deletes meanwhile.</summary>
    public IAsyncEnumerable<StoredRecord> ReadAsync(TopicPartition partition, long from, long to) =>
        ReadAsync(Committed, partition, from, to);

    /// <summary>Also reads the records of open and aborted transactions.</summary>
    public IAsyncEnumerable<StoredRecord> ReadUncommittedAsync(TopicPartition partition, long from, long to) =>
        ReadAsync(Uncommitted, partition, from, to);

    private async IAsyncEnumerable<StoredRecord> ReadAsync(ReaderOptions options, TopicPartition partition, long from, long to)
    {
        long progress = client.Time.GetTimestamp();
        while (from < to)
        {
            (ErrorCode error, List<StoredRecord> records, long next) = await FetchAsync(options, partition, from);
            if (error == ErrorCode.OffsetOutOfRange)
            {
                next = await client.ListOffsetAsync(partition, OffsetRequests.Earliest, cancellation: cancellation);
                if (next > from)
                {
                    error = ErrorCode.None;
                }
            }

            KafkaException.ThrowIfError(error, partition.ToString());
            foreach (StoredRecord record in records.Where(record => record.Offset < to))
            {
                yield return record;
            }

            if (next > from)
            {
                from = next;
                progress = client.Time.GetTimestamp();
            }
            else if (client.Time.GetElapsedTime(progress) >= client.Options.Timeout)
            {
                throw new RedriveException($"{partition}: a transaction at offset {from} does not end");
            }
        }
    }

    /// <summary>The record at an offset, or the next one; null if the partition has none there.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">The offset.</param>
    /// <param name="isOptional">Whether a topic that the user may not read counts as empty.</param>
    public async Task<StoredRecord?> FindAsync(TopicPartition partition, long offset, bool isOptional)
    {
        if (_found.TryGetValue((partition, offset), out StoredRecord? known))
        {
            return known;
        }

        (ErrorCode error, List<StoredRecord> records, _) = await FetchAsync(Nearby, partition, offset);
        if (error == ErrorCode.OffsetOutOfRange || (isOptional && error == ErrorCode.TopicAuthorizationFailed))
        {
            return null;
        }

        KafkaException.ThrowIfError(error, partition.ToString());
        if (_foundBytes > MaxCachedBytes)
        {
            _found.Clear();
            _foundBytes = 0;
        }

        foreach (StoredRecord record in records)
        {
            _found[(partition, record.Offset)] = record;
            _foundBytes += record.Size + RecordOverhead;
        }

        return records.FirstOrDefault();
    }

    private async Task<(ErrorCode Error, List<StoredRecord> Records, long Next)> FetchAsync(
        ReaderOptions options, TopicPartition partition, long offset)
    {
        FetchResponse response = await client.SendAsync(
            new Destination.Leader(partition), options.RequestFor(client, partition, offset), ErrorOf, cancellation);
        if (ErrorOf(response) is not ErrorCode.None and var error)
        {
            return (error, [], offset);
        }

        var fetched = new FetchedRecords(partition, offset, response.Responses[0].Partitions[0]);
        List<StoredRecord> records = [];
        if (Search is null)
        {
            Copy(fetched, offset, records);
        }
        else
        {
            // A search may wait for a registry, which must not hold a thread of the broker's pool.
            await LineReader.RunOnThread(() => Copy(fetched, offset, records));
        }

        return (ErrorCode.None, records, fetched.NextOffset);
    }

    private void Copy(FetchedRecords fetched, long offset, List<StoredRecord> records)
    {
        foreach (RecordBatch batch in fetched.Batches)
        {
            bool isLocal = batch.IsTransactional && batch.ProducerId < LoadedPartition.LoadedProducers;
            foreach (Record record in batch.Records())
            {
                if (record.Offset >= offset && Search?.Matches(fetched.Partition.Partition, record) != false)
                {
                    var stored = StoredRecord.Of(record, batch.CompressionType);
                    records.Add(stored with { IsFromLocalTransaction = isLocal, SearchProblem = Search?.FindProblem(record) });
                }
            }
        }
    }

    private static ErrorCode ErrorOf(FetchResponse response) =>
        response.ErrorCode != ErrorCode.None ? response.ErrorCode : response.Responses[0].Partitions[0].ErrorCode;
}
