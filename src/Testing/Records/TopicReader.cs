using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Testing.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>
/// Reads a topic as a consumer with <c>isolation.level=read_committed</c> does, 1 MB at a time. Each call continues where the previous one
/// ended. A run is valid until the next one.
/// </summary>
internal sealed class TopicReader(TestKafka kafka, TopicRange range)
{
    private static readonly ReaderOptions Committed = new() { ReadCommitted = true, MaxWaitMs = 0 };
    private static readonly ReaderOptions Uncommitted = Committed with { ReadCommitted = false };

    private readonly List<long> _positions = [];
    private Uuid _topicId;

    /// <summary>Why the last read may have missed records; null if it reached the end of every partition.</summary>
    public string? Problem { get; private set; }

    /// <summary>The part of the topic that it has read.</summary>
    public TopicRange Covered => range with { Until = [.. _positions] };

    /// <summary>Repeats a read until it has reached every partition, as after an election.</summary>
    /// <exception cref="InvalidOperationException">No broker is running.</exception>
    /// <exception cref="TimeoutException">A partition stays unreadable.</exception>
    public Task RepeatUntilCompleteAsync(Func<Task> read) => Patience.RetryAsync(async () =>
    {
        // This throws at once if no broker is running.
        _ = kafka.Client.Image;
        await read();
        return Problem;
    });

    /// <summary>The new records since the last call; none if the topic does not exist or no broker is running.</summary>
    public async IAsyncEnumerable<RecordRun> ReadAsync()
    {
        Problem = null;
        foreach (Source source in FindSources())
        {
            await foreach (Page page in FetchAsync(source, Committed, source.Replica.Log.LastStableOffset))
            {
                foreach (RecordBatch batch in page.Records.Batches)
                {
                    yield return new RecordRun(source.Index, batch, page.From, range.EndOf(source.Index));
                }

                _positions[source.Index] = Math.Min(page.Records.NextOffset, range.EndOf(source.Index));
            }
        }
    }

    /// <summary>The committed records that an open transaction keeps from consumers. It leaves the positions unchanged.</summary>
    public async IAsyncEnumerable<RecordRun> ReadHiddenAsync()
    {
        foreach (Source source in FindSources())
        {
            long end = source.Replica.HighWatermark;
            if (source.Replica.Log.LastStableOffset >= end)
            {
                continue;
            }

            var transactions = new CommittedTransactions();
            await foreach (Page page in FetchAsync(source, Uncommitted, end))
            {
                transactions.Note(page.Bytes);
            }

            await foreach (Page page in FetchAsync(source, Uncommitted, end))
            {
                foreach (RecordBatch batch in page.Records.Batches.Where(transactions.IsCommitted))
                {
                    yield return new RecordRun(source.Index, batch, page.From, range.EndOf(source.Index));
                }
            }
        }
    }

    private List<Source> FindSources()
    {
        if (kafka.Client.LatestImage is not { } metadata)
        {
            Problem = $"{range.Topic} cannot be read: no broker is running";
            return [];
        }

        if (!metadata.Topics.TryGet(range.Topic, out TopicImage? image))
        {
            return [];
        }

        if (range.Partition is { } only && only >= image.Partitions.Length)
        {
            throw new ArgumentException(Report.NoPartition(metadata.Topics, range.Topic, only));
        }

        if (image.Id != _topicId)
        {
            _topicId = image.Id;
            _positions.Clear();
        }

        while (_positions.Count < image.Partitions.Length)
        {
            _positions.Add(range.StartOf(_positions.Count));
        }

        return [.. Enumerable.Range(0, image.Partitions.Length).Where(range.Includes).Select(index => FindSource(image, index)).OfType<Source>()];
    }

    private Source? FindSource(TopicImage image, int index)
    {
        if (kafka.LeaderReplicaOf(image, index) is not { IsLeader: true } replica)
        {
            Problem = $"{range.Topic}-{index} cannot be read: it has no running leader";
            return null;
        }

        // A new leader's high watermark lags until its followers fetch.
        if (replica.IsHighWatermarkStale)
        {
            Problem = $"{range.Topic}-{index} cannot be read to its end: its new leader has too few replicas in sync";
        }

        if (range.StartOf(index) > replica.Log.LogEndOffset)
        {
            throw new InvalidOperationException(
                $"{range.Topic}-{index} ends before offset {range.StartOf(index)}. Take the start offsets again after a restore or a deletion.");
        }

        return new Source(index, image.Partitions[index].Leader, replica);
    }

    private async IAsyncEnumerable<Page> FetchAsync(Source source, ReaderOptions options, long end)
    {
        var place = new TopicPartition(range.Topic, source.Index);
        long position = Math.Max(_positions[source.Index], source.Replica.Log.LogStartOffset);
        while (position < Math.Min(end, range.EndOf(source.Index)))
        {
            kafka.Memory.MakeRoom();
            using PeerResult<FetchResponse> answer =
                await kafka.Client.Requests.TrySendAsync(source.Leader, options.RequestFor(kafka.Client.Requests, place, position));
            if (!answer.IsAnswered || answer.Response.Responses is not [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }])
            {
                // The broker was stopped or has lost the leadership meanwhile.
                Problem = $"{place} cannot be read: a fetch from broker {source.Leader} has failed";
                yield break;
            }

            var fetched = new FetchedRecords(place, position, data);
            if (fetched.NextOffset == position)
            {
                yield break;
            }

            yield return new Page(position, fetched, data.Records.Memory);
            position = fetched.NextOffset;
        }
    }

    private sealed record Source(int Index, int Leader, Partition Replica);

    private sealed record Page(long From, FetchedRecords Records, ReadOnlyMemory<byte> Bytes);
}
