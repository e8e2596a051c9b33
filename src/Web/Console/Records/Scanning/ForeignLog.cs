using Compat.Brokers.Peers;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Log;
using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>A partition that a foreign broker leads, read as a consumer reads it. It ends at the high watermark.</summary>
internal sealed class ForeignLog(ForeignLeader leader, TopicPartition partition, ForeignBounds bounds, CancellationToken cancellation)
    : IRecordLog
{
    // The base offsets of the latest read's batches that are not aborted.
    private HashSet<long> _kept = [];

    public long LogStartOffset => bounds.Start;

    public long LogEndOffset => bounds.End;

    public long CommittedEndOffset => bounds.Stable;

    public LogLimits Limits => new(bounds.End, bounds.End, bounds.Stable, bounds.End);

    public long? OffsetForTimestamp(long timestamp)
    {
        long offset = AsIo(() => leader.FindOffsetAsync(partition, timestamp, cancellation).GetAwaiter().GetResult());
        return offset < 0 ? null : offset;
    }

    public LogReadResult Read(long offset, int maxBytes)
    {
        var result = new LogReadResult { Records = RecordsPayload.Empty, LogStartOffset = bounds.Start, LogEndOffset = bounds.End };
        if (offset < bounds.Start || offset > bounds.End)
        {
            return result with { ErrorCode = ErrorCode.OffsetOutOfRange };
        }

        return offset == bounds.End ? result : result with { Records = AsIo(() => Fetch(offset, maxBytes)) };
    }

    public RecordStates StatesOf(in RecordBatchHeader batch)
    {
        if (batch.IsControl)
        {
            return RecordStates.Marker;
        }

        if (batch.BaseOffset < bounds.Stable)
        {
            return _kept.Contains(batch.BaseOffset) ? RecordStates.None : RecordStates.Aborted;
        }

        // Fetch does not tell which later transactions are open too.
        bool isOpen = batch.IsTransactional && batch.BaseOffset == bounds.Stable;
        return isOpen ? RecordStates.InOpenTransaction : RecordStates.BehindOpenTransaction;
    }

    public long DueMsOf(in RecordBatchHeader batch) => batch.MaxTimestamp;

    public List<AbortedTransaction> AbortedTransactions(long from, long to) => [];

    private static T AsIo<T>(Func<T> request)
    {
        try
        {
            return request();
        }
        catch (KafkaException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    private RecordsPayload Fetch(long offset, int maxBytes)
    {
        // Only a committed read names the aborted transactions, and it ends at the last stable offset.
        bool readCommitted = offset < bounds.Stable;
        FetchResponse.PartitionData data =
            leader.FetchAsync(partition, offset, Math.Max(1, maxBytes), readCommitted, cancellation).GetAwaiter().GetResult();
        _kept = [.. new FetchedRecords(partition, offset, data).Batches.Select(batch => batch.BaseOffset)];
        return data.Records;
    }
}
