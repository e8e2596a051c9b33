using System.Text;
using System.Text.Unicode;

namespace Compat.Wire.Records;

/// <summary>A header to be written with a record (KIP-82).</summary>
/// <param name="Key">The key; may be empty, may repeat.</param>
/// <param name="Value">The value, or null.</param>
public readonly record struct RecordHeader(string Key, ReadOnlyMemory<byte>? Value)
{
    /// <summary>The bytes of a key that is not UTF-8, and which <see cref="Key"/> therefore cannot hold. They are written instead.</summary>
    public byte[]? BinaryKey { get; private init; }

    /// <summary>The size of the written key.</summary>
    public int KeySize => BinaryKey?.Length ?? Encoding.UTF8.GetByteCount(Key);

    /// <summary>A header whose key keeps its bytes.</summary>
    public static RecordHeader Of(ReadOnlySpan<byte> key, ReadOnlyMemory<byte>? value) =>
        new(Encoding.UTF8.GetString(key), value) { BinaryKey = Utf8.IsValid(key) ? null : key.ToArray() };

    internal int WriteKey(Span<byte> space)
    {
        if (BinaryKey is null)
        {
            return Encoding.UTF8.GetBytes(Key, space);
        }

        BinaryKey.CopyTo(space);
        return BinaryKey.Length;
    }
}
