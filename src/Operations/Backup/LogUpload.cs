using System.Buffers;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Operations.Maintenance;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Operations.Backup;

/// <summary>
/// Loads a state's batches into a running cluster, at their own offsets. It only appends. A partition may be empty, or have the beginning
/// of its saved log, as an interrupted restore leaves it.
/// </summary>
internal sealed class LogUpload(MaintenanceContext context, StateReader reader)
{
    private const int BytesPerRequest = 4 << 20;
    private const int PartitionsPerFetch = 8;

    // The end of each partition in the cluster. Those that are missing are empty.
    private readonly Dictionary<TopicPartition, long> _ends = [];
    private readonly ArrayBufferWriter<byte> _pending = new();
    private TopicPartition _pendingPartition;
    private long _pendingEnd;
    private long _bytes;

    private KafkaClient Client => context.Client;

    /// <summary>Compares the existing partitions with the state, and returns the topics that have other records.</summary>
    public async Task<List<string>> FindConflictsAsync(IEnumerable<TopicPartition> existing)
    {
        Dictionary<string, SavedTopic> topics = reader.State.Topics.ToDictionary(topic => topic.Name);
        List<TopicPartition> partitions = [.. existing.Where(partition => topics.ContainsKey(partition.Topic))];
        Dictionary<TopicPartition, long> starts = await Client.RequireOffsetsAsync(partitions, OffsetRequests.Earliest, cancellation: context.Cancellation);
        foreach ((TopicPartition partition, long end) in await Client.RequireOffsetsAsync(partitions, OffsetRequests.Latest, cancellation: context.Cancellation))
        {
            _ends[partition] = end;
        }

        HashSet<TopicPartition> unexplained = [.. partitions.Where(partition => _ends[partition] > 0)];
        Dictionary<TopicPartition, RecordBatchHeader> lastBatches = await ReadLastBatchesAsync(unexplained.Where(partition => starts[partition] < _ends[partition]));
        unexplained.RemoveWhere(partition => topics[partition.Topic].Partitions.ElementAtOrDefault(partition.Partition) is { } saved
            && _ends[partition] == saved.Start
            && (!lastBatches.TryGetValue(partition, out RecordBatchHeader last) || last.RecordCount == 0));
        if (unexplained.Count > 0)
        {
            reader.Load(Compare, nowMs: 0, context.Cancellation);
        }

        return unexplained.Select(partition => partition.Topic).Distinct().Sorted();

        void Compare(SavedTopic topic, int index, Memory<byte> batches)
        {
            var partition = new TopicPartition(topic.Name, index);
            if (lastBatches.TryGetValue(partition, out RecordBatchHeader last) && Split(batches).Any(batch => IsSame(batch.Header, last)))
            {
                unexplained.Remove(partition);
            }
        }
    }

    /// <summary>Appends what the partitions of some topics lack, and sets their start offsets.</summary>
    public async Task LoadAsync(HashSet<string> topics)
    {
        // The reader calls back without awaiting, so it gets a thread that may block.
        await Task.Factory.StartNew(
            () => reader.Load(Add, Client.Time.GetUtcNow().ToUnixTimeMilliseconds(), context.Cancellation),
            context.Cancellation,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        await FlushAsync();
        foreach (SavedTopic topic in reader.State.Topics.Where(topic => topics.Contains(topic.Name)))
        {
            for (int index = 0; index < topic.Partitions.Count; index++)
            {
                await SetStartAsync(new TopicPartition(topic.Name, index), topic.Partitions[index].Start);
            }
        }

        void Add(SavedTopic topic, int index, Memory<byte> batches)
        {
            foreach (RecordBatch batch in topics.Contains(topic.Name) ? Split(batches) : [])
            {
                AddAsync(new TopicPartition(topic.Name, index), batch).GetAwaiter().GetResult();
            }
        }
    }

    private static IEnumerable<RecordBatch> Split(ReadOnlyMemory<byte> batches)
    {
        while (!batches.IsEmpty)
        {
            var batch = new RecordBatch(batches);
            batches = batches[batch.SizeInBytes..];
            yield return batch;
        }
    }

    // The marker that aborts an open transaction has the time of its restore.
    private static bool IsSame(in RecordBatchHeader saved, in RecordBatchHeader stored) => saved.BaseOffset == stored.BaseOffset
        && (saved.Crc == stored.Crc || (saved.IsControl && stored.IsControl && saved.ProducerId == stored.ProducerId));

    private async Task<Dictionary<TopicPartition, RecordBatchHeader>> ReadLastBatchesAsync(IEnumerable<TopicPartition> partitions)
    {
        Dictionary<TopicPartition, RecordBatchHeader> headers = [];
        foreach (TopicPartition[] chunk in partitions.Chunk(PartitionsPerFetch))
        {
            // A large batch arrives only if it is the first of its response.
            Dictionary<TopicPartition, long> offsets = chunk.ToDictionary(partition => partition, partition => _ends[partition] - 1);
            for (int round = 0; round < chunk.Length && offsets.Count > 0; round++)
            {
                foreach (PartitionResult<FetchResponse.PartitionData> result in (await LogDownload.FetchAsync(context, offsets, new ReaderOptions())).Values)
                {
                    foreach (RecordBatch batch in LogDownload.BatchesOf(new FetchedRecords(result.Partition, offsets[result.Partition], result.OrThrow())).Take(1))
                    {
                        headers[result.Partition] = batch.Header;
                        offsets.Remove(result.Partition);
                    }
                }
            }
        }

        return headers;
    }

    private async Task AddAsync(TopicPartition partition, RecordBatch batch)
    {
        _bytes += batch.SizeInBytes;
        if (batch.NextOffset <= _ends.GetValueOrDefault(partition))
        {
            return;
        }

        // The broker gives an empty batch its own segment if it arrives alone.
        if (partition != _pendingPartition || _pending.WrittenCount + batch.SizeInBytes > BytesPerRequest || batch.RecordCount == 0)
        {
            await FlushAsync();
        }

        _pending.Write(batch.Memory.Span);
        _pendingPartition = partition;
        _pendingEnd = batch.NextOffset;
        if (batch.RecordCount == 0)
        {
            await FlushAsync();
        }
    }

    private async Task FlushAsync()
    {
        if (_pending.WrittenCount == 0)
        {
            return;
        }

        await SendAsync(_pendingPartition, _pending.WrittenMemory, start: 0);
        _ends[_pendingPartition] = _pendingEnd;
        _pending.ResetWrittenCount();
        if (context.IsProgressDue())
        {
            context.Report($"{Amounts.Bytes(_bytes)} of {Amounts.Bytes(reader.State.SegmentBytes)} are restored");
        }
    }

    private async Task SetStartAsync(TopicPartition partition, long start)
    {
        if (start == 0)
        {
            return;
        }

        // A log whose records were all deleted reaches its start with an empty batch.
        using var empty = new RecordBatchBuilder { BaseOffset = start - 1 };
        await SendAsync(partition, _ends.GetValueOrDefault(partition) < start ? empty.Build() : ReadOnlyMemory<byte>.Empty, start);
    }

    private async Task SendAsync(TopicPartition partition, ReadOnlyMemory<byte> batches, long start)
    {
        var request = new LoadBatchesRequest
        {
            Topic = partition.Topic,
            Partition = partition.Partition,
            EndOffset = _ends.GetValueOrDefault(partition),
            Batches = batches,
            StartOffset = start,
        };
        LoadBatchesResponse response = await Client.SendAsync(new Destination.Leader(partition), Client.Request(request), each => each.ErrorCode, context.Cancellation);
        if (response.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            throw new MaintenanceException(
                $"{partition} has changed during the restore, because a client writes to it or its leader has moved. Stop the producers, and run the command again.");
        }

        KafkaException.ThrowIfError(response.ErrorCode, $"{partition} cannot be restored");
    }
}
