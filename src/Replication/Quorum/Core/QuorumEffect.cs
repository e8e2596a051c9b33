using Compat.Replication.Metadata;

namespace Compat.Replication.Quorum.Core;

/// <summary>A command from the core to its driver. Effects are executed one at a time and in order, so a write precedes the messages that depend on it.</summary>
internal abstract record QuorumEffect;

/// <summary>Write the epoch, vote and leader to disk, and continue when they are durable.</summary>
internal sealed record PersistElection(QuorumState State) : QuorumEffect;

/// <summary>Append whole batches at the end of the log.</summary>
/// <param name="Batches">The batches, with their offsets and epochs.</param>
/// <param name="Epoch">The epoch of this node.</param>
internal sealed record AppendToLog(ReadOnlyMemory<byte> Batches, int Epoch) : QuorumEffect;

/// <summary>Flush the log to its end, and report that with <see cref="QuorumCore.Flushed"/>. It may run asynchronously.</summary>
internal sealed record FlushLog : QuorumEffect;

/// <summary>The leader's batch at an offset is corrupt, or does not continue the log. It is fetched again.</summary>
internal sealed record ReportRejected(long Offset) : QuorumEffect;

/// <summary>Truncate the log to an offset.</summary>
internal sealed record TruncateLog(long Offset) : QuorumEffect;

/// <summary>Everything below the high watermark is committed.</summary>
internal sealed record Commit(long HighWatermark) : QuorumEffect;

/// <summary>
/// The first high watermark that a leader has reported since the start. This node's state is stale until its own high watermark reaches it. Emitted once, before the
/// <see cref="Commit"/> that reaches it.
/// </summary>
internal sealed record LearnCommitted(long Offset) : QuorumEffect;

/// <summary>The epoch or leader has changed.</summary>
/// <param name="Leader">Epoch and leader.</param>
/// <param name="EpochStartOffset">If this node leads: the offset of the first record of its epoch, which has to be replayed first.</param>
internal sealed record ChangeLeader(LeaderAndEpoch Leader, long EpochStartOffset) : QuorumEffect;

/// <summary>Send a request.</summary>
/// <param name="To">The destination.</param>
/// <param name="CorrelationId">The id to return with the response.</param>
/// <param name="Request">The request.</param>
internal sealed record SendRequest(QuorumNode To, long CorrelationId, QuorumRequest Request) : QuorumEffect;

/// <summary>Respond to a request. The driver now reads the data that fields such as <see cref="FetchLogReply.ReadFrom"/> refer to.</summary>
/// <param name="Token">The request's token.</param>
/// <param name="Answer">The response.</param>
internal sealed record SendReply(long Token, QuorumReply Answer) : QuorumEffect;

/// <summary>
/// Add a chunk to a snapshot's temporary file; position 0 starts the file. After the last chunk the snapshot is verified, flushed and replaces the log. The driver
/// reports the result with <see cref="QuorumCore.SnapshotInstalled"/> or <see cref="QuorumCore.SnapshotRejected"/>.
/// </summary>
internal sealed record StoreSnapshotPiece(OffsetAndEpoch Id, long Position, ReadOnlyMemory<byte> Bytes, bool IsLast) : QuorumEffect;
