using System.Globalization;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Schemas.Remote;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Tracing;

/// <summary>Receives a record, which is valid only during the call. False ends the read.</summary>
public delegate bool TailVisitor(in Record record, TopicPartition partition, in RecordBatch batch);

/// <summary>
/// Reads the committed records at the ends of many topics. All its calls share one set of limits. A failure or an interruption becomes
/// one of the <see cref="Gaps"/>, so the caller keeps what it has found. It is not thread-safe.
/// </summary>
public sealed class TailReader : IDisposable
{
    // The offsets exist already, so no fetch needs to wait.
    private static readonly ReaderOptions Options = new() { ReadCommitted = true, MinBytes = 0 };

    private readonly KafkaClient _client;
    private readonly TailLimits _limits;
    private readonly CancellationToken _interrupted;
    private readonly CancellationTokenSource _deadline;
    private readonly CancellationTokenSource _stop;
    private readonly Dictionary<TopicPartition, long> _reached = [];
    private long _bytes;
    private bool _hasStopped;

    /// <summary>Starts the time limit.</summary>
    public TailReader(KafkaClient client, TailLimits limits, CancellationToken interrupted)
    {
        _client = client;
        _limits = limits;
        _interrupted = interrupted;
        _deadline = new CancellationTokenSource(limits.Time, client.Time);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(_deadline.Token, interrupted);
    }

    /// <summary>What it has not read.</summary>
    public SearchGaps Gaps { get; internal init; } = new();

    /// <summary>The offset from which a later search would continue, for each partition that it has read.</summary>
    internal IReadOnlyDictionary<TopicPartition, long> Reached => _reached;

    /// <summary>The offsets that the wanted topics hold now. It leaves out internal topics, and those that the user may not describe.</summary>
    public async Task<List<PartitionRange>> ListAsync(Func<string, bool> isWanted)
    {
        List<PartitionRange> ranges = [];
        await GuardAsync(async stop =>
        {
            List<TopicMetadata> topics = await _client.DescribeTopicsAsync(topics: null, stop);
            List<TopicPartition> partitions =
            [
                .. topics.Where(topic => !IsInternal(topic) && isWanted(topic.Name))
                    .OrderBy(topic => topic.Name, StringComparer.Ordinal)
                    .SelectMany(topic => topic.TopicPartitions()),
            ];
            Dictionary<TopicPartition, long> starts = await FindOffsetsAsync(partitions, OffsetRequests.Earliest, stop);
            Dictionary<TopicPartition, long> ends = await FindOffsetsAsync(starts.Keys, OffsetRequests.Latest, stop);
            ranges.AddRange(partitions.Where(ends.ContainsKey).Select(each => new PartitionRange(each, starts[each], ends[each])));
        });
        return ranges;
    }

    /// <summary>Reads the end of each range, as far as the limit of offsets allows.</summary>
    public Task ReadTailsAsync(IEnumerable<PartitionRange> ranges, TailVisitor visit)
    {
        List<PartitionRange> tails = [];
        foreach (PartitionRange range in ranges)
        {
            if (range.Size > _limits.OffsetsPerPartition)
            {
                Gaps.Add($"it read only the last {_limits.OffsetsPerPartition} offsets of each partition of {range.Partition.Topic}");
            }

            tails.Add(range with { Start = Math.Max(range.Start, range.End - _limits.OffsetsPerPartition) });
        }

        return ReadAsync(tails, visit);
    }

    /// <summary>Reads at most one range of each partition, whatever its size is.</summary>
    public async Task ReadAsync(IEnumerable<PartitionRange> ranges, TailVisitor visit)
    {
        Dictionary<TopicPartition, PartitionRange> open = ranges.Where(range => range.Size > 0).ToDictionary(range => range.Partition);
        if (open.Count > 0)
        {
            await GuardAsync(stop => ReadOpenAsync(open, visit, stop), open.Keys);
        }
    }

    /// <summary>Runs further requests of the search within its time limit. Their failure becomes a gap.</summary>
    public Task GuardAsync(Func<CancellationToken, Task> work) => GuardAsync(work, unfinished: []);

    /// <inheritdoc/>
    public void Dispose()
    {
        _stop.Dispose();
        _deadline.Dispose();
    }

    /// <summary>Removes from each range the offsets before the first record of a time.</summary>
    internal async Task<List<PartitionRange>> SkipOlderAsync(List<PartitionRange> ranges, long timestamp)
    {
        Dictionary<TopicPartition, long> firsts = [];
        await GuardAsync(async stop => firsts = await FindOffsetsAsync(ranges.Select(range => range.Partition), timestamp, stop));
        return ranges.ConvertAll(range => firsts.GetValueOrDefault(range.Partition, -1) is >= 0 and var first
            ? range with { Start = Math.Clamp(first, range.Start, range.End) }
            : range with { Start = range.End });
    }

    private static bool IsInternal(TopicMetadata topic) => topic.IsInternal || topic.Name.StartsWith("__", StringComparison.Ordinal);

    private async Task GuardAsync(Func<CancellationToken, Task> work, IEnumerable<TopicPartition> unfinished)
    {
        try
        {
            _stop.Token.ThrowIfCancellationRequested();
            await work(_stop.Token);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            string timeout = string.Create(CultureInfo.InvariantCulture, $"it stopped after {_limits.Time.TotalSeconds} s");
            NoteStop(_interrupted.IsCancellationRequested ? "it was interrupted" : timeout, unfinished);
        }
        catch (Exception e) when (e is KafkaException or RegistryClientException)
        {
            Gaps.Add(e.Message);
        }
    }

    private void NoteStop(string cause, IEnumerable<TopicPartition> unfinished)
    {
        if (!_hasStopped)
        {
            _hasStopped = true;
            Gaps.AddStop(cause, unfinished);
        }
    }

    private async Task<Dictionary<TopicPartition, long>> FindOffsetsAsync(
        IEnumerable<TopicPartition> partitions, long timestamp, CancellationToken stop)
    {
        AvailableOffsets available = await AvailableOffsets.ReadAsync(_client, partitions, timestamp, stop);
        foreach ((TopicPartition partition, KafkaException cause) in available.Failures)
        {
            Gaps.AddUnreadable(partition, cause);
        }

        return available.Offsets;
    }

    /// <summary>Removes each range from <paramref name="open"/> when it has ended.</summary>
    private async Task ReadOpenAsync(Dictionary<TopicPartition, PartitionRange> open, TailVisitor visit, CancellationToken stop)
    {
        await using var reader = new RangeReader(_client, Options with { OnReset = NoteLoss }, open.Values);
        try
        {
            while (!_hasStopped && await reader.ReadAsync(stop) is { } records)
            {
                long end = open[records.Partition].End;
                if (!Visit(records, open[records.Partition], visit, stop))
                {
                    break;
                }

                NoteReached(records.Partition, Math.Min(records.NextOffset, end));
                bool isBlocked = reader.Outcomes.GetValueOrDefault(records.Partition) == RangeOutcome.Blocked;
                if (isBlocked)
                {
                    Gaps.Add($"an open transaction hides records of {records.Partition.Topic}");
                }

                if (isBlocked || records.NextOffset >= end)
                {
                    open.Remove(records.Partition);
                }
            }
        }
        catch (KafkaException e) when (reader.Outcomes.Values.Contains(RangeOutcome.Unavailable))
        {
            NoteUnavailable(open.Values.Where(range => reader.Outcomes.GetValueOrDefault(range.Partition) == RangeOutcome.Unavailable), e);
        }

        if (_bytes > _limits.Bytes)
        {
            double megabytes = (double)_limits.Bytes / TailLimits.Megabyte;
            NoteStop(string.Create(CultureInfo.InvariantCulture, $"it stopped after {megabytes:0.######} MB"), open.Keys);
        }
    }

    private bool Visit(FetchedRecords records, PartitionRange range, TailVisitor visit, CancellationToken stop)
    {
        foreach (RecordBatch batch in records.Batches.TakeWhile(batch => batch.BaseOffset < range.End))
        {
            try
            {
                foreach (Record record in batch.Records())
                {
                    if (record.Offset < range.Start || record.Offset >= range.End)
                    {
                        continue;
                    }

                    stop.ThrowIfCancellationRequested();
                    _bytes += record.SizeInBytes;
                    if (_bytes > _limits.Bytes || !visit(record, range.Partition, batch))
                    {
                        return false;
                    }
                }
            }
            catch (Exception e) when (e is WireFormatException or InvalidDataException)
            {
                Gaps.Add($"a batch of {range.Partition} is damaged");
            }
        }

        return true;
    }

    // The range reader keeps only its first failure.
    private void NoteUnavailable(IEnumerable<PartitionRange> ranges, KafkaException first)
    {
        foreach (PartitionRange range in ranges)
        {
            bool isCause = first.Partition is not { } failed || failed.Topic == range.Partition.Topic;
            Gaps.AddUnreadable(range.Partition, isCause ? first : null);
            NoteReached(range.Partition, range.End);
        }
    }

    private void NoteReached(TopicPartition partition, long offset) => _reached[partition] = Math.Max(offset, _reached.GetValueOrDefault(partition));

    private void NoteLoss(TopicPartition partition, long offset) => Gaps.Add($"records of {partition.Topic} were deleted before they were read");
}
