using System.Buffers.Binary;
using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Values;
using Compat.Wire.Protobuf;

namespace Compat.Schemas.Avro;

/// <summary>Converts the logical types that Avro stores as <c>bytes</c> or <c>fixed</c>.</summary>
internal static class LogicalBytes
{
    private const int ShortestPhrase = 4;

    private static readonly string[] DurationParts = ["months", "days", "milliseconds"];

    /// <summary>The JSON; null if the bytes are no value of the type.</summary>
    public static string? Print(LogicalType type, ReadOnlySpan<byte> bytes) => type.Kind switch
    {
        LogicalKind.Decimal => Decimals.Print(bytes, type.Scale),
        LogicalKind.BigDecimal => PrintBigDecimal(bytes.ToArray()),
        LogicalKind.Uuid => $"\"{new Guid(bytes, bigEndian: true)}\"",
        LogicalKind.Duration => PrintDuration(bytes.ToArray()),
        _ => null,
    };

    /// <summary>The bytes of a value in its logical form; null if it is to be read as the underlying type.</summary>
    /// <exception cref="FormatException">It does not fit, or is ambiguous. The message continues a sentence about the value.</exception>
    public static byte[]? Parse(AvroType type, JsonValue value, ValueForm form)
    {
        bool mayBeBytes = form == ValueForm.Either && value.IsString && (type.Kind == AvroKind.Bytes || value.Text.Length == type.Size)
            && !value.Text.AsSpan().ContainsAnyExceptInRange('\0', '\u00FF');
        return type.Logical.Kind switch
        {
            LogicalKind.Uuid or LogicalKind.Duration when mayBeBytes => null,
            LogicalKind.Uuid => ParseUuid(value).ToByteArray(bigEndian: true),
            LogicalKind.Duration => ParseDuration(value),
            _ when mayBeBytes && IsMeantAsBytes(type.Logical, value) => null,
            _ => ParseDecimal(type, value),
        };
    }

    public static Guid ParseUuid(JsonValue value)
    {
        if (!Guid.TryParseExact(value.Text, "D", out Guid uuid))
        {
            throw new FormatException("is not a UUID such as \"123e4567-e89b-12d3-a456-426614174000\"");
        }

        return uuid;
    }

    /// <summary>Avro's JSON encoding has a character for each byte, so "5" is also the unscaled integer 53.</summary>
    private static bool IsMeantAsBytes(LogicalType type, JsonValue value)
    {
        string text = value.Text;
        if (Print(type, Encoding.Latin1.GetBytes(text)) is not { } asBytes)
        {
            return false;
        }

        // People also write "19,99", "$5" and "19.99 EUR".
        bool isPhrase = text.Length >= ShortestPhrase && text.All(next => next is >= ' ' and <= '~');
        bool isAmount = text.Any(char.IsAsciiDigit) && text.All(next => char.IsAsciiDigit(next) || " +-.,$£%".Contains(next));
        if (!isPhrase && !isAmount && Decimals.NumberOf(value) is null)
        {
            return true;
        }

        if (new JsonNumber(asBytes).PrecisionAt(type.Scale) > type.Precision)
        {
            return false;
        }

        throw new FormatException($"is ambiguous: as bytes in Avro's JSON encoding it means {SchemaJson.Printable(asBytes, 40)}. "
            + "Write a number without quotes, or choose the format schema for numbers in quotes or avro-json for bytes");
    }

    private static byte[] ParseDecimal(AvroType type, JsonValue value)
    {
        JsonNumber number = Decimals.NumberOf(value) ?? throw new FormatException("is not a decimal such as 19.99");
        if (type.Logical.Kind == LogicalKind.BigDecimal)
        {
            return ToBigDecimal(number);
        }

        byte[] shortest = Decimals.ToBytes(number, type.Logical.Scale, type.Logical.Precision);
        if (type.Kind == AvroKind.Bytes)
        {
            return shortest;
        }

        if (shortest.Length > type.Size || type.Size > SchemaLimits.MaxDecodedBytes)
        {
            throw new FormatException($"cannot be stored in {type.Size} bytes");
        }

        byte[] padded = new byte[type.Size];
        padded.AsSpan().Fill(number.Sign < 0 ? byte.MaxValue : byte.MinValue);
        shortest.CopyTo(padded, type.Size - shortest.Length);
        return padded;
    }

    // Avro's numbers are Protobuf's zigzag varints.
    private static byte[] ToBigDecimal(JsonNumber number)
    {
        byte[] unscaled = Decimals.ToBytes(number, number.Scale);
        var content = new ProtoWriter();
        content.Number(WireType.Varint, ProtoWriter.ZigZag(unscaled.Length));
        content.Raw(unscaled);
        content.Number(WireType.Varint, ProtoWriter.ZigZag(number.Scale));
        return content.Written.ToArray();
    }

    private static string? PrintBigDecimal(byte[] bytes)
    {
        try
        {
            var start = new ProtoCursor(bytes);
            long length = ProtoCursor.UnZigZag(start.ReadNumber(WireType.Varint));
            if (length < 0 || length >= bytes.Length - start.Position)
            {
                return null;
            }

            var end = new ProtoCursor(bytes, start.Position + (int)length, bytes.Length);
            long scale = ProtoCursor.UnZigZag(end.ReadNumber(WireType.Varint));
            return end.IsAtEnd ? Decimals.Print(bytes.AsSpan(start.Position, (int)length), scale) : null;
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    private static string PrintDuration(byte[] bytes)
    {
        IEnumerable<string> members = DurationParts.Select(
            (name, index) => $"\"{name}\":{BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(index * sizeof(uint)))}");
        return $"{{{string.Join(',', members)}}}";
    }

    private static byte[] ParseDuration(JsonValue value)
    {
        byte[] bytes = new byte[DurationParts.Length * sizeof(uint)];
        for (int index = 0; index < DurationParts.Length; index++)
        {
            JsonValue? part = value.Children.Length == DurationParts.Length ? value[DurationParts[index]] : null;
            if (part is null || !part.TryGetLong(out long count) || count != (uint)count)
            {
                throw new FormatException("""is not a duration such as {"months":0,"days":1,"milliseconds":0}""");
            }

            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(index * sizeof(uint)), (uint)count);
        }

        return bytes;
    }
}
