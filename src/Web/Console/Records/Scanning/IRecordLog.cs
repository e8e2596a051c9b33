using Compat.Log;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>A partition as one request of the console reads it. Calls block, and a failure is an <see cref="IOException"/>.</summary>
internal interface IRecordLog
{
    long LogStartOffset { get; }

    long LogEndOffset { get; }

    /// <summary>The end for a consumer with <c>read_committed</c>.</summary>
    long CommittedEndOffset { get; }

    /// <summary>The ends at one moment.</summary>
    LogLimits Limits { get; }

    /// <summary>The first offset at or after a time; null if no record is that new.</summary>
    long? OffsetForTimestamp(long timestamp);

    /// <summary>Reads at least one batch, if there is one.</summary>
    LogReadResult Read(long offset, int maxBytes);

    /// <summary>The states of a batch of the latest read.</summary>
    RecordStates StatesOf(in RecordBatchHeader batch);

    /// <inheritdoc cref="LogVisibility.DueMsOf(in RecordBatchHeader)"/>
    long DueMsOf(in RecordBatchHeader batch);

    /// <summary>The aborted transactions in a range, as far as they are known without reading it.</summary>
    List<AbortedTransaction> AbortedTransactions(long from, long to);
}

/// <summary>The offsets from which records are not written, not replicated, not stable and not due.</summary>
internal sealed record LogLimits(long EndOffset, long HighWatermark, long StableOffset, long DueOffset);
