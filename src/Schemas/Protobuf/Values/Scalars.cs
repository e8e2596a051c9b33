using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Syntax;
using Compat.Schemas.Values;

namespace Compat.Schemas.Protobuf.Values;

/// <summary>Converts numbers, booleans and enums between their bits on the wire and their text in JSON.</summary>
internal static class Scalars
{
    /// <summary>The text of a value, without quotes.</summary>
    public static string Print(Field field, ulong bits) => field.Kind switch
    {
        FieldKind.Bool => bits != 0 ? "true" : "false",
        FieldKind.Double => JavaNumber.Print(BitConverter.UInt64BitsToDouble(bits)),
        FieldKind.Float => JavaNumber.Print(BitConverter.UInt32BitsToSingle((uint)bits)),
        FieldKind.UInt64 or FieldKind.Fixed64 => bits.ToString(CultureInfo.InvariantCulture),
        FieldKind.Enum when ((EnumType)field.Type!).Find((int)bits) is { } value => value.Name,
        var kind => (kind switch
        {
            FieldKind.Int64 or FieldKind.SFixed64 => (long)bits,
            FieldKind.SInt64 => ProtoCursor.UnZigZag(bits),
            FieldKind.SInt32 => ProtoCursor.UnZigZag((uint)bits),
            FieldKind.UInt32 or FieldKind.Fixed32 => (uint)bits,
            _ => (long)(int)bits,
        }).ToString(CultureInfo.InvariantCulture),
    };

    public static void Write(Utf8JsonWriter json, Field field, ulong bits)
    {
        string text = Print(field, bits);
        if (WellKnown.TakesNull(field))
        {
            json.WriteNullValue();
        }
        else if (field.Kind.Is64Bit() || (field.Type is EnumType type ? type.Find((int)bits) != null : field.Kind != FieldKind.Bool && JavaNumber.IsWord(text)))
        {
            json.WriteStringValue(text);
        }
        else
        {
            json.WriteRawValue(text, skipInputValidation: true);
        }
    }

    /// <summary>The value of an absent field.</summary>
    public static ulong Default(Field field)
    {
        string? text = field.Default switch
        {
            _ when field.Owner.File.IsProto3 => null,
            null => field.Type is EnumType { Values: [var first, ..] } ? first.Name : null,
            _ when field.Kind == FieldKind.Enum => field.Default,
            "inf" => "Infinity",
            "-inf" => "-Infinity",
            "nan" or "-nan" => "NaN",
            var written => Literals.TryInteger(written, out bool isNegative, out ulong magnitude) ? $"{(isNegative ? "-" : "")}{magnitude}" : written.TrimEnd('f'),
        };
        return text != null && TryParse(field, text, out ulong bits) ? bits : 0;
    }

    /// <summary>Reads the text of a JSON number, boolean or string.</summary>
    public static bool TryParse(Field field, string text, out ulong bits)
    {
        var kind = field.Kind;
        if (kind == FieldKind.Bool)
        {
            bits = text == "true" ? 1u : 0;
            return text is "true" or "false";
        }

        if (kind is FieldKind.Double or FieldKind.Float)
        {
            const NumberStyles Styles = NumberStyles.Float & ~NumberStyles.AllowLeadingWhite & ~NumberStyles.AllowTrailingWhite;
            bool isNumber = double.TryParse(text, Styles, CultureInfo.InvariantCulture, out double value);
            bits = kind == FieldKind.Double ? double.IsNaN(value) ? 0x7FF8_0000_0000_0000 : BitConverter.DoubleToUInt64Bits(value)
                : double.IsNaN(value) ? 0x7FC0_0000 : BitConverter.SingleToUInt32Bits((float)value);
            return text is "NaN" or "Infinity" or "-Infinity" || (isNumber && double.IsFinite(kind == FieldKind.Double ? value : (float)value));
        }

        var type = field.Type as EnumType;
        if (type?.Find(text) is { } constant)
        {
            bits = (ulong)constant.Number;
            return true;
        }

        bool isInteger = TryInteger(text, out bool isNegative, out ulong magnitude);
        int width = kind.Is64Bit() ? 64 : 32;
        ulong limit = kind.IsUnsigned() ? (isNegative ? 0 : ulong.MaxValue >> (64 - width)) : (1UL << (width - 1)) - (isNegative ? 0u : 1u);
        long signed = isNegative ? -(long)magnitude : (long)magnitude;
        bits = kind is FieldKind.SInt32 or FieldKind.SInt64 ? ProtoWriter.ZigZag(signed) : (ulong)signed;

        // Only a proto3 enum takes numbers that it does not declare.
        return isInteger && magnitude <= limit && (type == null || type.File.IsProto3 || type.Find((int)signed) != null);
    }

    /// <summary>What a field takes, for an error.</summary>
    public static string Describe(Field field) => field.Kind switch
    {
        FieldKind.Bool => "true or false",
        FieldKind.String => "a string",
        FieldKind.Bytes => "a string in base64",
        FieldKind.Enum => $"a value of the enum {field.Type!.FullName}{(field.Type is EnumType { Values: [var first, ..] } ? $", such as \"{first.Name}\"" : "")}",
        FieldKind.Double or FieldKind.Float => $"a number in the range of {field.TypeName}",
        _ => $"a whole number in the range of {field.TypeName}",
    };

    // JSON may write an integer as 1.0 or 1e3. A double would lose digits.
    private static bool TryInteger(ReadOnlySpan<char> text, out bool isNegative, out ulong magnitude)
    {
        isNegative = text is ['-', ..];
        return ulong.TryParse(text[(isNegative ? 1 : 0)..], NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out magnitude);
    }
}
