using Compat.Coordination.Groups.Records;
using Compat.Coordination.Logs;
using Compat.Log;
using Compat.Wire;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>An offset a group has committed for a partition.</summary>
/// <param name="Offset">The offset.</param>
/// <param name="LeaderEpoch">The leader epoch of the last record read, or -1.</param>
/// <param name="Metadata">The client's metadata, returned unchanged.</param>
/// <param name="CommitTimestampMs">When it was committed, milliseconds since 1970.</param>
/// <param name="ExpireTimestampMs">The expiry time that the commit requested, or <see cref="OffsetCommitRecord.NoExpiry"/>.</param>
/// <param name="TopicId">The topic's id at the time; zero in records older than Kafka 4.</param>
/// <param name="RecordOffset">The offset of the commit's record in the coordinator's log.</param>
internal sealed record CommittedOffset(
    long Offset, int LeaderEpoch, string Metadata, long CommitTimestampMs, long ExpireTimestampMs, Uuid TopicId, long RecordOffset)
{
    /// <summary>The position that the log is known to have reached, at or below the offset; null if none is known.</summary>
    public LogPosition? Reached { get; init; }

    /// <summary>After a repair, how many records that followed <see cref="Reached"/> are known to be lost.</summary>
    public long LostCount { get; init; }

    public CommitRhythm Rhythm { get; private set; } = new(CommitTimestampMs);

    /// <summary>Continues the rhythm of the commit that this one replaces.</summary>
    public void Follow(CommittedOffset previous) =>
        Rhythm = previous.Offset == Offset ? previous.Rhythm : previous.Rhythm.AfterMove(CommitTimestampMs);

    /// <summary>
    /// Whether the retention has passed since the commit and since <paramref name="retentionStartMs"/>. The commit can be the later one, because consumers that
    /// assign their own partitions commit to an empty group. A commit of versions 2 to 4 sets its own expiry.
    /// </summary>
    public bool HasExpired(long retentionStartMs, long retentionMs, RetentionTime now) => ExpireTimestampMs != OffsetCommitRecord.NoExpiry
        ? now.NowFor(CommitTimestampMs) >= ExpireTimestampMs
        : now.AgeOf(Math.Max(retentionStartMs, CommitTimestampMs)) >= retentionMs;
}
