using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Values;

/// <summary>The result of reading a <see cref="StoredSample"/>.</summary>
internal enum SampleState
{
    /// <summary>The topic is missing or has no records.</summary>
    Empty,
    Read,
    Denied,
    TimedOut,
    Unreadable,
}

/// <summary>A few recent records of a topic, as evidence for its <see cref="TopicFormat"/>.</summary>
public sealed class StoredSample
{
    private const int MaxPartitions = 4;
    private const int RecordsPerPartition = 5;
    private const int MaxRecords = MaxPartitions * RecordsPerPartition;
    private const int MaxRecordBytes = 1 << 20;
    private const int MaxSeconds = 2;

    private readonly Queue<(long Timestamp, byte[] Batch)> _records = new();

    /// <summary>Each record as a batch, from the oldest to the newest.</summary>
    internal IEnumerable<byte[]> Batches => _records.OrderBy(record => record.Timestamp).Select(record => record.Batch);

    internal SampleState State { get; set; }

    /// <summary>Reads the ends of a few partitions. A failure gives a sample without records that knows the cause.</summary>
    public static Task<StoredSample> ReadAsync(KafkaClient client, string topic, TimeProvider time, CancellationToken cancellation) =>
        ReadAsync(client, topic, TimeSpan.FromSeconds(MaxSeconds), time, cancellation);

    internal static async Task<StoredSample> ReadAsync(
        KafkaClient client, string topic, TimeSpan limit, TimeProvider time, CancellationToken cancellation)
    {
        var sample = new StoredSample();
        using var deadline = new CancellationTokenSource(limit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, deadline.Token);
        try
        {
            if (await client.FindTopicAsync(topic, stop.Token) is { } found)
            {
                await sample.ReadEndsAsync(client, found.TopicPartitions(), stop.Token);
            }
        }
        catch (Exception e) when (e is KafkaException or WireFormatException or OperationCanceledException)
        {
            // A producer need not have the right to read.
            cancellation.ThrowIfCancellationRequested();
            sample.State = e switch
            {
                _ when sample._records.Count > 0 => SampleState.Read,
                KafkaException { Error: ErrorCode.TopicAuthorizationFailed } => SampleState.Denied,
                _ when deadline.IsCancellationRequested => SampleState.TimedOut,
                _ => SampleState.Unreadable,
            };
        }

        return sample;
    }

    /// <summary>Copies a record of up to 1 MB. The sample keeps the last 20.</summary>
    public void Add(in Record record)
    {
        if (record.SizeInBytes > MaxRecordBytes)
        {
            State = _records.Count > 0 ? SampleState.Read : SampleState.Unreadable;
            return;
        }

        State = SampleState.Read;
        List<RecordHeader> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(new RecordHeader(Encoding.UTF8.GetString(header.Key), header.Value.ToArray()));
        }

        // Null becomes empty, because neither says anything about the format.
        using var batch = new RecordBatchBuilder();
        batch.Append(0, record.Key.ToArray(), record.Value.ToArray(), [.. headers]);
        _records.Enqueue((record.Timestamp, batch.Build().ToArray()));
        if (_records.Count > MaxRecords)
        {
            _records.Dequeue();
        }
    }

    private async Task ReadEndsAsync(KafkaClient client, List<TopicPartition> partitions, CancellationToken cancellation)
    {
        IEnumerable<PartitionRange> tails = (await RangeReader.ListAsync(client, partitions, cancellation))
            .Where(range => range.Size > 0)
            .Take(MaxPartitions)
            .Select(range => range with { Start = Math.Max(range.Start, range.End - RecordsPerPartition) });
        await using var reader = new RangeReader(client, new ReaderOptions(), tails);
        while (await reader.ReadAsync(cancellation) is { } records)
        {
            foreach (Record record in records)
            {
                Add(record);
            }
        }
    }
}
