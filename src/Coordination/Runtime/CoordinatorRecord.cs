using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// A typed record of an internal topic, which a shard decides and applies. On disk, the key is an int16 record kind followed by
/// the key message. The value is an int16 version followed by the value message.
/// </summary>
internal abstract class CoordinatorRecord
{
    /// <summary>True if the value is null, which deletes the key.</summary>
    public abstract bool IsTombstone { get; }

    /// <summary>Reads a value with its version in front; null for a tombstone.</summary>
    /// <exception cref="WireFormatException">The value is malformed, or of an unknown version.</exception>
    public static T? ReadValue<T>(ReadOnlyMemory<byte>? value)
        where T : class, IWireMessage<T>
    {
        if (value is not { } bytes)
        {
            return null;
        }

        // The message rejects a version that it does not have.
        var reader = WireReader.ForClusterData(bytes);
        return T.Read(ref reader, reader.ReadInt16());
    }

    /// <summary>Writes the key with its kind in front.</summary>
    public abstract void WriteKey(ref WireWriter writer);

    /// <summary>Writes the value with its version in front; not called for a tombstone.</summary>
    public abstract void WriteValue(ref WireWriter writer);
}
