using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>
/// A record of <c>__share_group_state</c>: a snapshot of a share partition, an update since the last snapshot, or a tombstone. All have the same key fields.
/// </summary>
internal sealed class ShareStateRecord(SharePartitionId id, IWireMessage? value) : MessageRecord<ShareSnapshotKey, IWireMessage>(
    value is ShareUpdateValue ? UpdateKind : SnapshotKind, new() { GroupId = id.GroupId, TopicId = id.TopicId, Partition = id.Partition }, value)
{
    private const short SnapshotKind = 0;
    private const short UpdateKind = 1;

    public SharePartitionId Id => id;

    /// <summary>Reads a record; null for an unknown kind, and for the tombstone of an update.</summary>
    /// <exception cref="WireFormatException">The record is of a known kind and malformed, or of an unknown version.</exception>
    public static ShareStateRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value)
    {
        var reader = new WireReader(key);
        return reader.ReadInt16() switch
        {
            SnapshotKind => new(ReadId(ref reader), ReadValue<ShareSnapshotValue>(value)),
            UpdateKind when value is not null => new(ReadId(ref reader), ReadValue<ShareUpdateValue>(value)),
            _ => null,
        };
    }

    private static SharePartitionId ReadId(ref WireReader reader)
    {
        var key = ShareSnapshotKey.Read(ref reader, 0);
        return new SharePartitionId(key.GroupId, key.TopicId, key.Partition);
    }
}
