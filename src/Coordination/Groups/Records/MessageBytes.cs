using System.Buffers;
using Compat.Wire;

namespace Compat.Coordination.Groups.Records;

/// <summary>Encodes messages, and compares them by their encoding because they have no equality of their own.</summary>
internal static class MessageBytes
{
    /// <summary>A message with its version in front.</summary>
    public static byte[] Of(IWireMessage message, short version = 0)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(bytes);
        writer.WriteInt16(version);
        message.Write(ref writer, version);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }

    public static bool AreEqual(IWireMessage one, IWireMessage other) => Of(one).AsSpan().SequenceEqual(Of(other));

    /// <summary>The new value of a record; null if it equals the known one.</summary>
    public static T? IfChanged<T>(T? known, T value)
        where T : class, IWireMessage => known is not null && AreEqual(known, value) ? null : value;
}
