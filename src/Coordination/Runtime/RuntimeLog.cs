using Compat.Log.Damage;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Runtime;

/// <summary>What the coordinators' runtime logs.</summary>
internal static partial class RuntimeLog
{
    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: '{Decision}' failed; reloading the partition.")]
    public static partial void DecisionFailed(ILogger logger, Exception exception, string coordinator, int partition, string decision);

    [LoggerMessage(LogLevel.Warning, "{Coordinator} {Partition}: '{Work}' failed; retrying until it succeeds.")]
    public static partial void WorkFailed(ILogger logger, Exception exception, string coordinator, int partition, string work);

    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: writing records failed; reloading the partition.")]
    public static partial void AppendFailed(ILogger logger, Exception exception, string coordinator, int partition);

    [LoggerMessage(LogLevel.Warning, "{Coordinator} {Partition}: the log refused records with {Error}; reloading the partition.")]
    public static partial void AppendRefused(ILogger logger, string coordinator, int partition, ErrorCode error);

    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: records were appended at offset {Offset} instead of {Expected}; reloading the partition.")]
    public static partial void OffsetMismatch(ILogger logger, string coordinator, int partition, long offset, long expected);

    [LoggerMessage(LogLevel.Debug, "{Coordinator} {Partition}: loaded {Records} records in {ElapsedMs} ms.")]
    public static partial void Loaded(ILogger logger, string coordinator, int partition, long records, long elapsedMs);

    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: loading failed; retrying.")]
    public static partial void LoadFailed(ILogger logger, Exception exception, string coordinator, int partition);

    [LoggerMessage(LogLevel.Warning, "{Coordinator} {Partition}: clients must wait for a whole replica. {Reason}")]
    public static partial void AwaitingWholeReplica(ILogger logger, string coordinator, int partition, string reason);

    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: loading without the {Offsets}, which no replica can read. {Effect}")]
    public static partial void RecordsLost(ILogger logger, string coordinator, int partition, LostOffsets offsets, string effect);

    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: skipped the record at offset {Offset}, which cannot be read.")]
    public static partial void RecordUnreadable(ILogger logger, Exception exception, string coordinator, int partition, long offset);

    [LoggerMessage(LogLevel.Error, "{Coordinator} {Partition}: skipped the corrupt batch with offsets {FirstOffset} to {LastOffset}.")]
    public static partial void BatchCorrupt(ILogger logger, Exception exception, string coordinator, int partition, long firstOffset, long lastOffset);
}
