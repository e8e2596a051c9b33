using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Decoding;

/// <summary>Reads the records of one internal topic. A key starts with its record type, and a value with its version.</summary>
internal sealed class CoordinatorRecords(CoordinatorRecords.PartReader readKey, CoordinatorRecords.PartReader readValue)
{
    internal delegate IStoredRecord? PartReader(short type, ref WireReader reader, short version);

    public static CoordinatorRecords Groups => new(GroupsRecordTypes.ReadKey, GroupsRecordTypes.ReadValue);

    public static CoordinatorRecords Transactions => new(TransactionsRecordTypes.ReadKey, TransactionsRecordTypes.ReadValue);

    public static CoordinatorRecords ShareState => new(ShareRecordTypes.ReadKey, ShareRecordTypes.ReadValue);

    /// <summary>The type of a key, or the version of a value.</summary>
    public static short PrefixOf(byte[] part) => new WireReader(part).ReadInt16();

    /// <summary>A key's fields as JSON; null if its type is unknown.</summary>
    public string? KeyJson(byte[] key)
    {
        var reader = new WireReader(key);
        return readKey(reader.ReadInt16(), ref reader, 0) is { } read ? WireJson.Of(read.ListFields(0)) : null;
    }

    /// <summary>A value's fields as JSON. <paramref name="explain"/> may replace a field by a more readable form.</summary>
    public string ValueJson(short type, byte[] value, Func<IStoredRecord, string, object?, object?>? explain = null)
    {
        var reader = WireReader.ForClusterData(value);
        short version = reader.ReadInt16();
        IStoredRecord read = readValue(type, ref reader, version)!;
        return WireJson.Of(read.ListFields(version), (name, field) => name == nameof(TransactionLogValue.TransactionStatus) && field is sbyte status and >= 0 and < 8
            ? "Empty Ongoing PrepareCommit PrepareAbort CompleteCommit CompleteAbort Dead PrepareEpochFence".Split(' ')[status]
            : explain?.Invoke(read, name, field) ?? field);
    }
}
