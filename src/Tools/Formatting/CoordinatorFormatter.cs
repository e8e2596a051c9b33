using Compat.Tools.Decoding;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>Prints records of an internal topic as JSON. As in Kafka, no line end separates them, and records of other types are skipped.</summary>
/// <param name="layoutOf">The layout of a record type; null for a type to skip.</param>
internal sealed class CoordinatorFormatter(Func<short, CoordinatorFormatter.Layout?> layoutOf) : RecordFormatter
{
    internal delegate IStoredRecord Reader(ref WireReader reader, short version);

    public static Layout? Offsets(short type) => type switch
    {
        0 => new(LegacyOffsetCommitKey.Read, LegacyOffsetCommitValue.Read),
        1 => new(OffsetCommitKey.Read, OffsetCommitValue.Read),
        _ => null,
    };

    public static Layout? ClassicGroups(short type) => type == 2 ? new(GroupMetadataKey.Read, GroupMetadataValue.Read) : null;

    public static Layout? Transactions(short type) => type == 0 ? new(TransactionLogKey.Read, TransactionLogValue.Read) : null;

    public static Layout? ShareGroups(short type) => type switch
    {
        10 => new(ShareGroupMemberMetadataKey.Read, ShareGroupMemberMetadataValue.Read),
        11 => new(ShareGroupMetadataKey.Read, ShareGroupMetadataValue.Read),
        12 => new(ShareGroupTargetAssignmentMetadataKey.Read, ShareGroupTargetAssignmentMetadataValue.Read),
        13 => new(ShareGroupTargetAssignmentMemberKey.Read, ShareGroupTargetAssignmentMemberValue.Read),
        14 => new(ShareGroupCurrentMemberAssignmentKey.Read, ShareGroupCurrentMemberAssignmentValue.Read),
        15 => new(ShareGroupStatePartitionMetadataKey.Read, ShareGroupStatePartitionMetadataValue.Read),
        _ => null,
    };

    public static Layout? ShareState(short type) => type switch
    {
        0 => new(ShareSnapshotKey.Read, ShareSnapshotValue.Read),
        1 => new(ShareUpdateKey.Read, ShareUpdateValue.Read),
        _ => null,
    };

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        if (record.IsKeyNull)
        {
            return;
        }

        try
        {
            var key = new WireReader(record.Key.ToArray());
            short type = key.ReadInt16();
            if (layoutOf(type) is { } layout)
            {
                string keyJson = WireJson.Of(layout.Key(ref key, 0).ListFields(0));
                string valueJson = record.IsValueNull ? "null" : ValueOf(layout, record.Value.ToArray());
                output.Write($"{{\"key\":{{\"type\":{type},\"data\":{keyJson}}},\"value\":{valueJson}}}");
            }
        }
        catch (WireFormatException e)
        {
            throw new FormatException($"Could not read record at offset {record.Offset} due to: {e.Message}");
        }
    }

    private static string ValueOf(Layout layout, byte[] bytes)
    {
        var reader = new WireReader(bytes);
        short version = reader.ReadInt16();
        return $"{{\"version\":{version},\"data\":{WireJson.Of(layout.Value(ref reader, version).ListFields(version), WithStatusName)}}}";
    }

    private static object? WithStatusName(string field, object? value) => field != nameof(TransactionLogValue.TransactionStatus) ? value : (sbyte)value! switch
    {
        0 => "Empty",
        1 => "Ongoing",
        2 => "PrepareCommit",
        3 => "PrepareAbort",
        4 => "CompleteCommit",
        5 => "CompleteAbort",
        6 => "Dead",
        7 => "PrepareEpochFence",
        _ => value,
    };

    internal sealed record Layout(Reader Key, Reader Value);
}
