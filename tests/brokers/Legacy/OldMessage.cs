using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Legacy;

/// <summary>Encodes messages of magic 0 and 1 without the product's converter.</summary>
internal static class OldMessage
{
    public const long Timestamp = 1_700_000_000_000;

    public static byte[] Of(int magic, string? value, long offset = 0, string? key = null, int attributes = 0) =>
        Encode(magic, attributes, offset, Utf8(key), Utf8(value));

    public static byte[] Wrap(int magic, CompressionType codec, byte[] messages)
    {
        const int Lz4DescriptorChecksum = 6;
        if (codec == CompressionType.None)
        {
            return messages;
        }

        var output = new ArrayBufferWriter<byte>();
        Compression.Of(codec).Compress(messages, output);
        byte[] value = output.WrittenSpan.ToArray();
        if (magic == 0 && codec == CompressionType.Lz4)
        {
            value[Lz4DescriptorChecksum] = (byte)(XxHash32.HashToUInt32(value.AsSpan(0, Lz4DescriptorChecksum)) >> 8);
        }

        return Encode(magic, (int)codec, 0, null, value);
    }

    public static byte[] Encode(int magic, int attributes, long offset, byte[]? key, byte[]? value)
    {
        byte[] body = [(byte)magic, (byte)attributes, .. Number(Timestamp, 8 * magic), .. Sized(key), .. Sized(value)];
        return Seal(body, offset);
    }

    /// <summary>Puts the offset, length and checksum before the rest of a message.</summary>
    public static byte[] Seal(byte[] body, long offset = 0) =>
        [.. Number(offset, 8), .. Number(body.Length + 4, 4), .. Number(Crc32.HashToUInt32(body), 4), .. body];

    private static byte[]? Utf8(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    private static byte[] Sized(byte[]? bytes) => [.. Number(bytes?.Length ?? -1, 4), .. bytes ?? []];

    private static byte[] Number(long number, int size)
    {
        byte[] bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes[^size..];
    }
}
