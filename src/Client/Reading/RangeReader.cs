using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Client.Reading;

/// <summary>Offsets of a partition. The end is exclusive.</summary>
public sealed record PartitionRange(TopicPartition Partition, long Start, long End)
{
    /// <summary>The number of offsets.</summary>
    public long Size => End - Start;
}

/// <summary>How the reading of a range has ended.</summary>
public enum RangeOutcome
{
    /// <summary>Every offset was read.</summary>
    Complete,

    /// <summary>An open transaction hides the rest.</summary>
    Blocked,

    /// <summary>Offsets were deleted before they were read.</summary>
    Truncated,

    /// <summary>The partition has a fatal error, or has failed until the deadline.</summary>
    Unavailable,
}

/// <summary>Reads ranges of existing offsets to their ends. It is not thread-safe.</summary>
public sealed class RangeReader : IAsyncDisposable
{
    /// <summary>The offsets exist already, so a broker waits only where they have no records.</summary>
    private const int FetchWaitMs = 20;

    private readonly KafkaClient _client;
    private readonly ReaderOptions _options;
    private readonly PartitionReader _reader;
    private readonly Dictionary<TopicPartition, long> _openEnds = [];
    private readonly Dictionary<TopicPartition, RangeOutcome> _outcomes = [];
    private KafkaException? _failure;

    /// <summary>Takes at most one range for each partition. <see cref="ReaderOptions.OnReset"/> receives every truncation.</summary>
    public RangeReader(KafkaClient client, ReaderOptions options, IEnumerable<PartitionRange> ranges)
    {
        _client = client;
        _options = options;
        _reader = new PartitionReader(client, options with { MaxWaitMs = FetchWaitMs, ResetTo = OffsetRequests.Earliest, OnReset = NoteLoss });
        foreach (PartitionRange range in ranges)
        {
            if (range.Size <= 0)
            {
                _outcomes[range.Partition] = RangeOutcome.Complete;
                continue;
            }

            _reader.Assign(range.Partition, range.Start);
            _openEnds[range.Partition] = range.End;
        }
    }

    /// <summary>The outcomes that are known so far.</summary>
    public IReadOnlyDictionary<TopicPartition, RangeOutcome> Outcomes => _outcomes;

    /// <summary>The ranges that the partitions hold now, including open transactions.</summary>
    public static async Task<List<PartitionRange>> ListAsync(KafkaClient client, List<TopicPartition> partitions, CancellationToken cancellation)
    {
        var starts = await client.RequireOffsetsAsync(partitions, OffsetRequests.Earliest, cancellation: cancellation);
        var ends = await client.RequireOffsetsAsync(partitions, OffsetRequests.Latest, cancellation: cancellation);
        return partitions.ConvertAll(partition => new PartitionRange(partition, starts[partition], ends[partition]));
    }

    /// <summary>The next records of one partition, valid until the next call; null at the end. They may reach beyond their range.</summary>
    /// <exception cref="KafkaException">A partition is unavailable. All others have been read by then.</exception>
    public async ValueTask<FetchedRecords?> ReadAsync(CancellationToken cancellation)
    {
        while (_openEnds.Count > 0)
        {
            if (await TryReadAsync(cancellation) is not { } records)
            {
                continue;
            }

            if (await FindOutcomeAsync(records, cancellation) is { } outcome)
            {
                Close(records.Partition, outcome);
            }

            return records;
        }

        return _failure is null ? null : throw _failure;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _reader.DisposeAsync();

    private async ValueTask<FetchedRecords?> TryReadAsync(CancellationToken cancellation)
    {
        try
        {
            return await _reader.ReadAsync(cancellation);
        }
        catch (KafkaException e) when (_reader.FailedPartition is { } partition)
        {
            _failure ??= e;
            Close(partition, RangeOutcome.Unavailable);
            return null;
        }
    }

    private async Task<RangeOutcome?> FindOutcomeAsync(FetchedRecords records, CancellationToken cancellation)
    {
        long end = _openEnds[records.Partition];
        if (records.NextOffset >= end)
        {
            return RangeOutcome.Complete;
        }

        if (records.NextOffset < (_options.ReadCommitted ? records.LastStableOffset : records.HighWatermark))
        {
            return null;
        }

        // A new leader's high watermark may only be behind. ListOffsets waits until it has caught up (KIP-207).
        if (await _client.ListOffsetAsync(records.Partition, OffsetRequests.Latest, cancellation: cancellation) < end)
        {
            NoteLoss(records.Partition, records.NextOffset);
            return RangeOutcome.Truncated;
        }

        long readable = await _client.ListOffsetAsync(records.Partition, OffsetRequests.Latest, _options.ReadCommitted, cancellation);
        return readable <= records.NextOffset ? RangeOutcome.Blocked : null;
    }

    private void NoteLoss(TopicPartition partition, long offset)
    {
        _outcomes[partition] = RangeOutcome.Truncated;
        _options.OnReset?.Invoke(partition, offset);
    }

    private void Close(TopicPartition partition, RangeOutcome outcome)
    {
        _outcomes[partition] = outcome == RangeOutcome.Complete ? _outcomes.GetValueOrDefault(partition, outcome) : outcome;
        _openEnds.Remove(partition);
        _reader.Unassign(partition);
    }
}
