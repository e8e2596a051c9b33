using Compat.Log.Damage;

namespace Compat.Log.Loading;

/// <summary>What was found when a log was opened.</summary>
/// <param name="Loss">What the log lacked.</param>
/// <param name="IsNew">Whether no segment existed. Only the metadata can tell a new log from a lost one.</param>
/// <param name="WasStartInDoubt">Whether the checkpoint may have lost the log's start offset.</param>
/// <param name="FormerEndOffset">The end offset that the checkpoints had for a log whose folder was missing; otherwise 0.</param>
/// <param name="HasLostFiles">Whether the log is new although its log directory shows that it has existed. A crash can also precede a log's creation.</param>
/// <param name="ShortenedTo">The end offset, if the log had an invalid end or has lost its end; otherwise null.</param>
internal sealed record LoadReport(LogLoss Loss, bool IsNew, bool WasStartInDoubt, long FormerEndOffset, bool HasLostFiles, long? ShortenedTo);
