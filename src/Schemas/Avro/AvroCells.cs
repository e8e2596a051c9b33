using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Numerics;
using System.Text;
using Compat.Schemas.Logical;

namespace Compat.Schemas.Avro;

/// <summary>
/// Writes the usual spellings of CSV cells without a detour through JSON, which takes most of the time for a large file.
/// <see cref="AvroEncoder"/> gives the same bytes, and handles all other cells and all errors.
/// </summary>
internal static class AvroCells
{
    // A branch, and a number or a length.
    private const int MaxHeadBytes = 11;
    private const int MaxLongDigits = 18;

    /// <summary>False if nothing was written. A null cell is an empty one without quotes.</summary>
    public static bool TryWrite(AvroType type, byte[]? cell, ArrayBufferWriter<byte> payload)
    {
        Span<byte> output = payload.GetSpan(MaxHeadBytes + (cell?.Length ?? 0));
        int start = 0;
        if (type.IsOptional)
        {
            int nullBranch = type.Branches[0].Kind == AvroKind.Null ? 0 : 1;
            int branch = cell is null ? nullBranch : 1 - nullBranch;
            start = AvroEncoder.WriteVarint(branch, output);
            type = type.Branches[branch];
        }

        int? length = type.Kind == AvroKind.Null && cell is null ? 0 : Write(type, cell, output[start..]);
        payload.Advance(start + length ?? 0);
        return length is not null;
    }

    private static int? Write(AvroType type, ReadOnlySpan<byte> cell, Span<byte> output) => type.Kind switch
    {
        AvroKind.String when type.Logical.Kind == LogicalKind.None || IsUuid(cell) => WriteSized(cell, output),
        AvroKind.Boolean when Ascii.EqualsIgnoreCase(cell, "true"u8) => WriteByte(1, output),
        AvroKind.Boolean when Ascii.EqualsIgnoreCase(cell, "false"u8) => WriteByte(0, output),
        AvroKind.Long when CountOf(type.Logical, cell) is { } count => AvroEncoder.WriteVarint(count, output),
        AvroKind.Int when CountOf(type.Logical, cell) is { } count && count == (int)count => AvroEncoder.WriteVarint(count, output),
        AvroKind.Float or AvroKind.Double when TryReadNumber(cell, out _, out _) => WriteFraction(type.Kind, cell, output),
        AvroKind.Enum when type.PositionOf(Encoding.UTF8.GetString(cell)) is >= 0 and var at => AvroEncoder.WriteVarint(at, output),
        AvroKind.Bytes when type.Logical.Kind == LogicalKind.Decimal => WriteDecimal(type.Logical, cell, output),
        _ => null,
    };

    private static bool IsUuid(ReadOnlySpan<byte> cell) => Utf8Parser.TryParse(cell, out Guid _, out int used, 'D') && used == cell.Length;

    private static long? CountOf(LogicalType type, ReadOnlySpan<byte> cell)
    {
        if (!TryReadNumber(cell, out long count, out int places))
        {
            return Temporals.ParseUsual(type, cell);
        }

        return places == 0 && !AvroDoubts.HasWrongUnit(type, count) ? count : null;
    }

    /// <summary>Reads a short JSON number without an exponent.</summary>
    private static bool TryReadNumber(ReadOnlySpan<byte> cell, out long unscaled, out int places)
    {
        bool isNegative = cell is [(byte)'-', ..];
        ReadOnlySpan<byte> digits = isNegative ? cell[1..] : cell;
        unscaled = 0;
        places = 0;
        if (digits is [] or [(byte)'.', ..] or [.., (byte)'.'] or [(byte)'0', not (byte)'.', ..] || digits.Length > MaxLongDigits)
        {
            return false;
        }

        for (int i = 0; i < digits.Length; i++)
        {
            if (char.IsAsciiDigit((char)digits[i]))
            {
                unscaled = (unscaled * 10) + (digits[i] - '0');
            }
            else if (digits[i] == '.' && places == 0)
            {
                places = digits.Length - i - 1;
            }
            else
            {
                return false;
            }
        }

        unscaled = isNegative ? -unscaled : unscaled;
        return true;
    }

    private static int? WriteDecimal(LogicalType type, ReadOnlySpan<byte> cell, Span<byte> output)
    {
        if (!TryReadNumber(cell, out long unscaled, out int places) || places > type.Scale)
        {
            return null;
        }

        int digits = cell.TrimStart((byte)'-').Length - Math.Sign(places) + (type.Scale - places);
        if (digits > Math.Min(type.Precision, MaxLongDigits))
        {
            return null;
        }

        for (; places < type.Scale; places++)
        {
            unscaled *= 10;
        }

        Span<byte> bytes = stackalloc byte[sizeof(long)];
        new BigInteger(unscaled).TryWriteBytes(bytes, out int length, isBigEndian: true);
        return WriteSized(bytes[..length], output);
    }

    private static int? WriteFraction(AvroKind kind, ReadOnlySpan<byte> cell, Span<byte> output)
    {
        if (kind == AvroKind.Float && Utf8Parser.TryParse(cell, out float single, out _))
        {
            BinaryPrimitives.WriteSingleLittleEndian(output, single);
            return sizeof(float);
        }

        if (kind == AvroKind.Double && Utf8Parser.TryParse(cell, out double number, out _))
        {
            BinaryPrimitives.WriteDoubleLittleEndian(output, number);
            return sizeof(double);
        }

        return null;
    }

    private static int WriteByte(byte value, Span<byte> output)
    {
        output[0] = value;
        return 1;
    }

    private static int WriteSized(ReadOnlySpan<byte> bytes, Span<byte> output)
    {
        int head = AvroEncoder.WriteVarint(bytes.Length, output);
        bytes.CopyTo(output[head..]);
        return head + bytes.Length;
    }
}
