using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// The state machine of one partition of an internal topic. It knows no clock, no log and no thread: time and ids come in
/// with the turn, and what it decides leaves with it. What the log says is changed by <see cref="Apply"/> alone; a decision
/// may also change state that is never logged (members that are joining, timers), and all of it goes
/// with the shard when it is dropped.
/// </summary>
internal interface ICoordinatorShard
{
    /// <summary>Reads a logged record; null when its kind is not this shard's business.</summary>
    /// <exception cref="WireFormatException">The record is of a known kind and cannot be read.</exception>
    CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value);

    /// <summary>Takes over what a record says: synchronous, total and deterministic. Loading is nothing but this.</summary>
    void Apply(CoordinatorRecord record, RecordPosition position);

    /// <summary>Ends a transaction whose records were applied before. Only offsets are written in transactions.</summary>
    void ApplyTransactionEnd(long producerId, bool committed)
    {
    }

    /// <summary>Resumes what the state calls for once it is loaded: timers, and work outside the shard that may not have been done.</summary>
    void ResumeAfterLoad(Turn turn);

    /// <summary>Answers that earlier turns left waiting; they fail when the shard is dropped.</summary>
    IEnumerable<Reply> Waiting() => [];
}
