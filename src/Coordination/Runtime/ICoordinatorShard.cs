using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// The state machine of one partition of an internal topic. It uses no clock, log or thread: the turn supplies the time and ids,
/// and collects the results. Only <see cref="Apply"/> changes logged state. A decision may also change state that is never
/// logged, such as joining members and timers, which is lost when the shard is dropped.
/// </summary>
internal interface ICoordinatorShard
{
    /// <summary>Reads a logged record; null if its kind does not belong to this shard.</summary>
    /// <exception cref="WireFormatException">The record is of a known kind and cannot be read.</exception>
    CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value);

    /// <summary>Applies a record. It is synchronous, total and deterministic. Loading consists only of these calls.</summary>
    void Apply(CoordinatorRecord record, RecordPosition position);

    /// <summary>Ends a transaction whose records were applied before. Only offsets are written in transactions.</summary>
    void ApplyTransactionEnd(long producerId, bool committed)
    {
    }

    /// <summary>Notes that records are lost for good. They were written after all records that were applied so far.</summary>
    /// <param name="isCertain">False if they may be an incomplete write, which no client knows of.</param>
    void ApplyLoss(bool isCertain)
    {
    }

    /// <summary>Ends a load, outside the turns. It may read other logs.</summary>
    /// <exception cref="IOException">The load has to be repeated.</exception>
    void CompleteLoad()
    {
    }

    /// <summary>After a load, restarts the timers and the post-commit work that may be unfinished.</summary>
    void ResumeAfterLoad(Turn turn);

    /// <summary>The replies that earlier turns have deferred. They fail when the shard is dropped.</summary>
    IEnumerable<Reply> Waiting() => [];
}
