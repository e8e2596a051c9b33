using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>A record whose key and value are generated messages.</summary>
/// <param name="kind">The number in front of the key.</param>
/// <param name="key">The key.</param>
/// <param name="value">The value; null for a tombstone.</param>
/// <param name="valueVersion">The version in which the value is written.</param>
internal abstract class MessageRecord<TKey, TValue>(short kind, TKey key, TValue? value, short valueVersion = 0) : CoordinatorRecord
    where TKey : class, IWireMessage
    where TValue : class, IWireMessage
{
    public TKey Key => key;

    public TValue? Value => value;

    public override bool IsTombstone => value is null;

    public override void WriteKey(ref WireWriter writer)
    {
        writer.WriteInt16(kind);
        key.Write(ref writer, 0);
    }

    public override void WriteValue(ref WireWriter writer)
    {
        writer.WriteInt16(valueVersion);
        value!.Write(ref writer, valueVersion);
    }
}
