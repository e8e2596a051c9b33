using Compat.Log;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>A partition that this broker leads.</summary>
internal sealed class LocalLog(PartitionLog log) : IRecordLog
{
    public long LogStartOffset => log.LogStartOffset;

    public long LogEndOffset => log.LogEndOffset;

    public long CommittedEndOffset => log.EndFor(FetchIsolation.TransactionCommitted);

    public LogLimits Limits => new(Visibility.EndOffset, Visibility.HighWatermark, Visibility.StableOffset, Visibility.DueOffset);

    private LogVisibility Visibility => field ??= new LogVisibility(log);

    public long? OffsetForTimestamp(long timestamp) => log.OffsetForTimestamp(timestamp)?.Offset;

    public LogReadResult Read(long offset, int maxBytes) => log.Read(offset, maxBytes, FetchIsolation.LogEnd, minOneBatch: true);

    public RecordStates StatesOf(in RecordBatchHeader batch) => Visibility.StatesOf(batch);

    public long DueMsOf(in RecordBatchHeader batch) => Visibility.DueMsOf(batch);

    public List<AbortedTransaction> AbortedTransactions(long from, long to) => log.AbortedTransactions(from, to);
}
