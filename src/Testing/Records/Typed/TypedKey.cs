using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Compat.Testing.Records.Typed;

/// <summary>The keys of a typed view, in the bytes of Confluent's default serializers.</summary>
internal static class TypedKey
{
    /// <exception cref="ArgumentException">The key has another type.</exception>
    public static byte[]? Encode(object? key) => key switch
    {
        null => null,
        string text => Encoding.UTF8.GetBytes(text),
        int number => Encode(number)[^sizeof(int)..],
        long number => Encode(number),
        byte[] bytes => bytes,
        Guid => throw new ArgumentException(
            "Applications write a Guid as text, or as bytes in one of two orders. Pass the same as yours: ToString() or ToByteArray().", nameof(key)),
        _ => throw new ArgumentException($"A key must be a string, an int, a long or a byte[], not {TypeNames.Of(key.GetType())}.", nameof(key)),
    };

    /// <summary>The pattern of an expected key; null matches any.</summary>
    public static PayloadPattern? Expected(object? key) =>
        Encode(key) is { } bytes ? new PayloadPattern(bytes, key is string ? PatternKind.Text : PatternKind.Bytes) { ViewKey = key } : null;

    /// <summary>The pattern of a forbidden key. A number matches in every width and as text, or <c>42</c> for <c>42L</c> would always pass.</summary>
    public static PayloadPattern? Forbidden(object? key)
    {
        if (key is not (int or long))
        {
            return Expected(key);
        }

        long number = Convert.ToInt64(key, CultureInfo.InvariantCulture);
        byte[] wide = Encode(number);
        return new PayloadPattern(Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture)), PatternKind.Json)
        {
            ViewKey = key,

            // A JSON pattern alone does not match number bytes that are also text.
            OtherBytes = number is >= int.MinValue and <= int.MaxValue ? [wide, wide[^sizeof(int)..]] : [wide],
        };
    }

    private static byte[] Encode(long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
