using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Compat.Operations.Masking;

/// <summary>
/// Keyed hashes under a secret that is never stored. Whole numbers stay numbers and UUIDs stay UUIDs, so consumers can still read them.
/// The number 42 and the text "42" get the same pseudonym, so a key still joins with a field.
/// </summary>
public sealed class Pseudonyms
{
    private const int Bytes = 16;
    private const long SmallestLarge = 1L << 52;

    private readonly byte[] _secret = RandomNumberGenerator.GetBytes(32);

    /// <summary>The number, if the text is how that number is printed.</summary>
    internal static long? NumberOf(ReadOnlySpan<byte> text)
    {
        bool hasPlainStart = text is [(byte)'0'] or [>= (byte)'1' and <= (byte)'9', ..] or [(byte)'-', >= (byte)'1', ..];
        return hasPlainStart && Utf8Parser.TryParse(text, out long number, out int read) && read == text.Length ? number : null;
    }

    internal byte[] Of(ReadOnlySpan<byte> text)
    {
        if (NumberOf(text) is { } number)
        {
            return Encoding.UTF8.GetBytes(Of(number).ToString(CultureInfo.InvariantCulture));
        }

        ReadOnlySpan<byte> hash = HMACSHA256.HashData(_secret, text).AsSpan(0, Bytes);
        bool isUuid = text.Length == 36 && text[8] == '-' && text[13] == '-' && text[18] == '-' && text[23] == '-';
        return Encoding.UTF8.GetBytes(isUuid ? new Guid(hash).ToString() : new Guid(hash).ToString("N"));
    }

    /// <summary>A number of 32 bits keeps that size and its sign. A larger one gets 53 bits, which JavaScript reads exactly.</summary>
    internal long Of(long number)
    {
        if (number != (int)number)
        {
            return SmallestLarge | (Hash(0, number) & (SmallestLarge - 1));
        }

        // Hashes of 31 bits would collide among some 50,000 ids, so a Feistel network permutes them.
        long sign = number >> 63;
        long high = (number ^ sign) >> 16;
        long low = (number ^ sign) & 0xFFFF;
        for (byte round = 1; round <= 4; round += 2)
        {
            high ^= Hash(round, low) & 0x7FFF;
            low ^= Hash((byte)(round + 1), high) & 0xFFFF;
        }

        return ((high << 16) | low) ^ sign;
    }

    private long Hash(byte round, long number)
    {
        Span<byte> input = stackalloc byte[1 + sizeof(long)];
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        input[0] = round;
        BinaryPrimitives.WriteInt64LittleEndian(input[1..], number);
        HMACSHA256.HashData(_secret, input, hash);
        return BinaryPrimitives.ReadInt64LittleEndian(hash[Bytes..]);
    }
}
