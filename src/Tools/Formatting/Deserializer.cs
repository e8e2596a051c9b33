using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Compat.Schemas.Values;
using Compat.Tools.Framework;

namespace Compat.Tools.Formatting;

/// <summary>Prints bytes as the value that one of Kafka's deserializers reads from them.</summary>
/// <exception cref="FormatException">The bytes have the wrong size.</exception>
internal delegate void Deserializer(ReadOnlySpan<byte> bytes, OutputWriter output);

/// <summary>The deserializers of <c>org.apache.kafka.common.serialization</c>.</summary>
internal static class Deserializers
{
    private const string Package = "org.apache.kafka.common.serialization.";

    /// <summary>The deserializer of a Java class; null if it is unknown.</summary>
    public static Deserializer? Find(string className) => (className.StartsWith(Package, StringComparison.Ordinal) ? className[Package.Length..] : "") switch
    {
        // Java prints the address of the array or buffer, which helps no one.
        "ByteArrayDeserializer" or "ByteBufferDeserializer" => WriteRaw,
        "StringDeserializer" or "UUIDDeserializer" => WriteString,
        "BytesDeserializer" => WriteBytes,
        "BooleanDeserializer" => WriteBoolean,
        "ShortDeserializer" => (bytes, output) => output.Write(BinaryPrimitives.ReadInt16BigEndian(Sized(bytes, 2, "Short"))),
        "IntegerDeserializer" => (bytes, output) => output.Write(BinaryPrimitives.ReadInt32BigEndian(Sized(bytes, 4, "Integer"))),
        "LongDeserializer" => (bytes, output) => output.Write(BinaryPrimitives.ReadInt64BigEndian(Sized(bytes, 8, "Long"))),
        "FloatDeserializer" => (bytes, output) => output.Write(JavaNumber.Print(BinaryPrimitives.ReadSingleBigEndian(Sized(bytes, 4, "")))),
        "DoubleDeserializer" => (bytes, output) => output.Write(JavaNumber.Print(BinaryPrimitives.ReadDoubleBigEndian(Sized(bytes, 8, "")))),
        _ => null,
    };

    public static void WriteRaw(ReadOnlySpan<byte> bytes, OutputWriter output) => output.WriteData(bytes);

    private static ReadOnlySpan<byte> Sized(ReadOnlySpan<byte> bytes, int size, string type) =>
        bytes.Length == size ? bytes : throw new FormatException($"Size of data received by {type}Deserializer is not {size}");

    private static void WriteString(ReadOnlySpan<byte> bytes, OutputWriter output) =>
        output.WriteData(Utf8.IsValid(bytes) ? bytes : Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(bytes)));

    private static void WriteBoolean(ReadOnlySpan<byte> bytes, OutputWriter output) => output.WriteRaw(Sized(bytes, 1, "Boolean")[0] switch
    {
        0 => "false"u8,
        1 => "true"u8,
        var other => throw new FormatException($"Unexpected byte received by BooleanDeserializer: {(sbyte)other}"),
    });

    /// <summary>Printable ASCII as it is, and other bytes as <c>\xFF</c>.</summary>
    public static void WriteBytes(ReadOnlySpan<byte> bytes, OutputWriter output)
    {
        foreach (byte each in bytes)
        {
            output.WriteRaw(each is >= (byte)' ' and <= (byte)'~' and not (byte)'\\'
                ? [each]
                : [(byte)'\\', (byte)'x', "0123456789ABCDEF"u8[each >> 4], "0123456789ABCDEF"u8[each & 15]]);
        }
    }
}
