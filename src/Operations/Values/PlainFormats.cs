using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Serdes;
using Compat.Schemas.Values;

namespace Compat.Operations.Values;

/// <summary>Converts between text and the formats that need no registry.</summary>
public static class PlainFormats
{
    private const int UuidBytes = 16;

    // Java's NaN has no sign, and .NET's has one.
    private const int FloatNaN = 0x7FC0_0000;
    private const long DoubleNaN = 0x7FF8_0000_0000_0000;

    /// <summary>The value of four or eight bytes that begin like a small Java integer; null for other bytes.</summary>
    public static long? AsSmallInteger(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0 or 0xFF, _, _, _] => BinaryPrimitives.ReadInt32BigEndian(bytes),
        [0 or 0xFF, _, _, _, _, _, _, _] => BinaryPrimitives.ReadInt64BigEndian(bytes),
        _ => null,
    };

    /// <summary>The stored bytes of a text.</summary>
    /// <exception cref="SchemaException">The text does not fit the format.</exception>
    public static byte[] Encode(PayloadFormat format, ReadOnlySpan<byte> text)
    {
        if (format is PayloadFormat.Auto or PayloadFormat.Text or PayloadFormat.Connect)
        {
            return format == PayloadFormat.Connect ? ConnectEnvelope.Encode(text) : text.ToArray();
        }

        string written = Encoding.UTF8.GetString(text).Trim();
        try
        {
            return format switch
            {
                PayloadFormat.Hex => Convert.FromHexString(written.Replace(" ", "", StringComparison.Ordinal)),
                PayloadFormat.Uuid => Guid.ParseExact(written, "D").ToByteArray(bigEndian: true),
                _ => EncodeNumber(format, written),
            };
        }
        catch (FormatException)
        {
            throw new SchemaException($"{SchemaJson.Quote(written)} is not a valid {format.Name()} value.");
        }
        catch (OverflowException)
        {
            throw new SchemaException($"{SchemaJson.Quote(written)} is out of range for the format {format.Name()}.");
        }
    }

    /// <summary>Null if the format has no fixed size.</summary>
    internal static int? SizeOf(PayloadFormat format) => format switch
    {
        PayloadFormat.JavaShort => sizeof(short),
        PayloadFormat.JavaInteger or PayloadFormat.JavaFloat => sizeof(int),
        PayloadFormat.JavaLong or PayloadFormat.JavaDouble => sizeof(long),
        PayloadFormat.Uuid => UuidBytes,
        _ => null,
    };

    /// <summary>The text of bytes that have the format's size.</summary>
    internal static string Print(PayloadFormat format, ReadOnlySpan<byte> bytes) => format switch
    {
        PayloadFormat.JavaShort => BinaryPrimitives.ReadInt16BigEndian(bytes).ToString(CultureInfo.InvariantCulture),
        PayloadFormat.JavaInteger => BinaryPrimitives.ReadInt32BigEndian(bytes).ToString(CultureInfo.InvariantCulture),
        PayloadFormat.JavaLong => BinaryPrimitives.ReadInt64BigEndian(bytes).ToString(CultureInfo.InvariantCulture),
        PayloadFormat.JavaFloat => JavaNumber.Print(BinaryPrimitives.ReadSingleBigEndian(bytes)),
        PayloadFormat.JavaDouble => JavaNumber.Print(BinaryPrimitives.ReadDoubleBigEndian(bytes)),
        PayloadFormat.Uuid => new Guid(bytes, bigEndian: true).ToString(),
        PayloadFormat.Hex => Convert.ToHexStringLower(bytes),
        _ => Encoding.UTF8.GetString(bytes),
    };

    private static byte[] EncodeNumber(PayloadFormat format, string text)
    {
        long bits = format switch
        {
            PayloadFormat.JavaShort => short.Parse(text, CultureInfo.InvariantCulture),
            PayloadFormat.JavaInteger => int.Parse(text, CultureInfo.InvariantCulture),
            PayloadFormat.JavaLong => long.Parse(text, CultureInfo.InvariantCulture),
            PayloadFormat.JavaFloat or PayloadFormat.JavaDouble => BitsOfFraction(format == PayloadFormat.JavaFloat, text),
            _ => throw new SchemaException($"The format {format.Name()} needs a subject or a schema id."),
        };
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, bits);
        return bytes[^SizeOf(format)!.Value..];
    }

    private static long BitsOfFraction(bool isFloat, string text)
    {
        double number = isFloat
            ? float.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture)
            : double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        if (double.IsInfinity(number) && text.Any(char.IsAsciiDigit))
        {
            throw new OverflowException();
        }

        if (double.IsNaN(number))
        {
            return isFloat ? FloatNaN : DoubleNaN;
        }

        return isFloat ? BitConverter.SingleToInt32Bits((float)number) : BitConverter.DoubleToInt64Bits(number);
    }
}
