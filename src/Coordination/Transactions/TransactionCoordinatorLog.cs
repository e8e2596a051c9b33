using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Transactions;

/// <summary>Log messages about transactions that their producer did not end, and about lost epochs.</summary>
internal static partial class TransactionCoordinatorLog
{
    [LoggerMessage(LogLevel.Information, "Aborted the transaction of {TransactionalId} (producer id {ProducerId}, partitions: {Partitions}), because it was open for longer than its timeout of {TimeoutMs} ms.")]
    public static partial void TimedOut(ILogger logger, string transactionalId, long producerId, int partitions, int timeoutMs);

    [LoggerMessage(LogLevel.Information, "{Client}, the producer of {TransactionalId}, is still connected, as at a breakpoint. Its next write or commit fails, and its library may say that a newer instance has fenced it. transaction.timeout.ms decides how long it may pause.")]
    public static partial void TimedOutWhileConnected(ILogger logger, string client, string transactionalId);

    [LoggerMessage(LogLevel.Information, "Aborted the transaction of {TransactionalId} (producer id {ProducerId}, partitions: {Partitions}), because another producer began with the same transactional id.")]
    public static partial void TakenOver(ILogger logger, string transactionalId, long producerId, int partitions);

    [LoggerMessage(Level = LogLevel.Information, Message = "Recovered the commit of transactional id {TransactionalId} from its marker")]
    public static partial void CommitRecovered(ILogger logger, string transactionalId);

    [LoggerMessage(LogLevel.Warning, "Repaired transactional id {TransactionalId}: replaced its producer id {ProducerId}, because a partition has epoch {EpochInLogs} and the coordinator only {Epoch}.")]
    public static partial void ReplacedProducer(ILogger logger, string transactionalId, long producerId, int epochInLogs, short epoch);

    [LoggerMessage(LogLevel.Warning, "Fenced the producer {ProducerId} of transactional id {TransactionalId}, because lost records may have given out later epochs. It gets a new producer id at its next start.")]
    public static partial void FencedAfterLoss(ILogger logger, string transactionalId, long producerId);

    [LoggerMessage(LogLevel.Warning, "Repaired transactional id {TransactionalId}: producer {ProducerId} cannot commit in epoch {Epoch}, because a marker or a coordinator's record is lost. It must abort and get a new epoch.")]
    public static partial void ForbadeCommit(ILogger logger, string transactionalId, long producerId, short epoch);
}
