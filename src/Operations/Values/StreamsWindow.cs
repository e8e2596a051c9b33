using System.Buffers.Binary;
using Compat.Schemas.Logical;

namespace Compat.Operations.Values;

/// <summary>The window that Kafka Streams appends to a key.</summary>
internal static class StreamsWindow
{
    private const int StartBytes = sizeof(long);
    private const int ChangelogBytes = sizeof(long) + sizeof(int);
    private const int SessionBytes = 2 * sizeof(long);

    // Only the years 2000 to 2099 count as evidence. Of random bytes, one in six million is such a time.
    private const long FirstMs = 946_684_800_000;
    private const long EndMs = 4_102_444_800_000;

    private static readonly LogicalType Timestamp = new(LogicalKind.Timestamp, LogicalType.Millis);

    /// <summary>The possible sizes. The longest is first, because a session ends like a time window.</summary>
    public static ReadOnlySpan<byte> Sizes => [SessionBytes, ChangelogBytes, StartBytes];

    /// <summary>The window in the last bytes of a key; null if they are none.</summary>
    public static string? Describe(ReadOnlySpan<byte> key, int size)
    {
        if (key.Length <= size || TimeOf(key[^size..]) is not { } first)
        {
            return null;
        }

        return size switch
        {
            SessionBytes when TimeOf(key[^StartBytes..]) is { } start && string.CompareOrdinal(start, first) <= 0 => $"{start}/{first}",
            SessionBytes => null,
            ChangelogBytes => $"{first} #{BinaryPrimitives.ReadUInt32BigEndian(key[^sizeof(int)..])}",
            _ => first,
        };
    }

    private static string? TimeOf(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadInt64BigEndian(bytes) is >= FirstMs and < EndMs and var ms ? Temporals.Print(Timestamp, ms) : null;
}
