using Compat.Coordination.Runtime;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Records;

/// <summary>An offset commit, or its deletion when the value is null.</summary>
internal sealed class OffsetCommitRecord(OffsetCommitKey key, OffsetCommitValue? value) : MessageRecord<OffsetCommitKey, OffsetCommitValue>(
    (short)GroupRecordKind.OffsetCommit, key, value, value?.ExpireTimestamp == NoExpiry ? CurrentVersion : ExpiringVersion)
{
    /// <summary>The expire timestamp of a commit that sets none.</summary>
    public const long NoExpiry = -1;

    // Only version 1 has the expire timestamp.
    private const short ExpiringVersion = 1;
    private const short CurrentVersion = 4;
}
