using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Values;

/// <summary>Reads the records of one internal topic. A key starts with its record type, and a value with its version.</summary>
public sealed class CoordinatorRecords(CoordinatorRecords.PartReader readKey, CoordinatorRecords.PartReader readValue)
{
    /// <summary>Reads a key or value; null if its type is unknown.</summary>
    public delegate IStoredRecord? PartReader(short type, ref WireReader reader, short version);

    /// <summary>The records of <c>__consumer_offsets</c>.</summary>
    public static CoordinatorRecords Groups => new(GroupsRecordTypes.ReadKey, GroupsRecordTypes.ReadValue);

    /// <summary>The records of <c>__transaction_state</c>.</summary>
    public static CoordinatorRecords Transactions => new(TransactionsRecordTypes.ReadKey, TransactionsRecordTypes.ReadValue);

    /// <summary>The records of <c>__share_group_state</c>.</summary>
    public static CoordinatorRecords ShareState => new(ShareRecordTypes.ReadKey, ShareRecordTypes.ReadValue);

    /// <summary>Null for any other topic.</summary>
    internal static CoordinatorRecords? Of(string topic) => topic switch
    {
        "__consumer_offsets" => Groups,
        "__transaction_state" => Transactions,
        "__share_group_state" => ShareState,
        _ => null,
    };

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
