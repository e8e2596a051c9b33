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

/// <summary>Copies the batches of partitions as they are stored, with markers and aborted transactions, up to each partition's noted end.</summary>
internal sealed class LogDownload(MaintenanceContext context, SegmentSpool spool, LogWatch watch, long expectedBytes)
{
    private const int PartitionsPerRound = 200;

    private readonly ArrayBufferWriter<byte> _buffer = new();
    private long _bytes;

    private KafkaClient Client => context.Client;

    /// <summary>Fetches from the leaders of some partitions.</summary>
    public static Task<Dictionary<TopicPartition, PartitionResult<FetchResponse.PartitionData>>> FetchAsync(
        MaintenanceContext context, Dictionary<TopicPartition, long> offsets, ReaderOptions options) => context.Client.SendToLeadersAsync(
        offsets.Keys,
        topics => options.RequestFor(context.Client, topics.SelectMany(topic => topic).Select(partition => (partition, offsets[partition])), rack: ""),
        (FetchResponse response) => FetchedRecords.PartsOf(response).Select(part => new PartitionResult<FetchResponse.PartitionData>(part.Key, part.Value.ErrorCode, part.Value)),
        context.Cancellation);

    /// <summary>The batches and markers of a response, in the order of the log.</summary>
    public static IEnumerable<RecordBatch> BatchesOf(FetchedRecords fetched) => fetched.Batches.Concat(fetched.Markers).OrderBy(batch => batch.BaseOffset);

    /// <param name="partitions">The partitions, with their starts and ends.</param>
    /// <param name="afterRound">Runs after each round of fetches.</param>
    public async Task CopyAsync(Dictionary<TopicPartition, SavedPartition> partitions, Func<Task> afterRound)
    {
        foreach (TopicPartition[] chunk in partitions.Keys.Where(partition => partitions[partition].Start < partitions[partition].End).Chunk(PartitionsPerRound))
        {
            Dictionary<TopicPartition, long> offsets = chunk.ToDictionary(partition => partition, partition => partitions[partition].Start);
            while (offsets.Count > 0)
            {
                foreach (PartitionResult<FetchResponse.PartitionData> result in (await FetchAsync(context, offsets, new ReaderOptions())).Values)
                {
                    SavedPartition saved = partitions[result.Partition];
                    offsets[result.Partition] = result.Error == ErrorCode.OffsetOutOfRange
                        ? await SkipDeletedAsync(result.Partition, saved, offsets[result.Partition])
                        : Append(new FetchedRecords(result.Partition, offsets[result.Partition], result.OrThrow()), saved);
                    if (offsets[result.Partition] >= saved.End)
                    {
                        offsets.Remove(result.Partition);
                    }
                }

                await afterRound();
                if (offsets.Count > 0 && context.IsProgressDue())
                {
                    (TopicPartition partition, long offset) = offsets.First();
                    context.Report($"{Amounts.Bytes(_bytes)} of about {Amounts.Bytes(expectedBytes)} are read; {partition} is at offset {offset} of {partitions[partition].End}");
                }
            }
        }
    }

    private long Append(FetchedRecords fetched, SavedPartition saved)
    {
        watch.NoteRecords(fetched);
        _buffer.ResetWrittenCount();
        foreach (RecordBatch batch in BatchesOf(fetched).Where(batch => batch.NextOffset <= saved.End))
        {
            _buffer.Write(batch.Memory.Span);
        }

        spool.Append(saved, _buffer.WrittenSpan);
        _bytes += _buffer.WrittenCount;
        return fetched.NextOffset;
    }

    /// <summary>Retention or a user has deleted records meanwhile. The file then starts where the log does.</summary>
    private async Task<long> SkipDeletedAsync(TopicPartition partition, SavedPartition saved, long offset)
    {
        long start = await Client.ListOffsetAsync(partition, OffsetRequests.Earliest, cancellation: context.Cancellation);
        if (start <= offset)
        {
            throw new MaintenanceException($"the log of {partition} no longer has offset {offset}. No file was written. Run the command again.");
        }

        context.Report($"warning: the cluster has deleted the records of {partition} before offset {start} during the backup");
        saved.Segments.Clear();
        saved.Start = Math.Min(start, saved.End);
        return start;
    }
}
