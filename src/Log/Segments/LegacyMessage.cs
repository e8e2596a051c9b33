using System.Buffers.Binary;
using System.IO.Hashing;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>Distinguishes messages of the unsupported formats before magic 2 from bytes that only resemble one.</summary>
internal static class LegacyMessage
{
    private const int CrcPosition = 12;
    private const int MagicPosition = 16;

    /// <summary>Whether the bytes are a whole message of magic 0 or 1: its CRC-32 covers everything from the magic on.</summary>
    public static bool IsValid(ReadOnlySpan<byte> message) => message.Length > MagicPosition && message[MagicPosition] <= 1
        && Crc32.HashToUInt32(message[MagicPosition..]) == BinaryPrimitives.ReadUInt32BigEndian(message[CrcPosition..]);

    /// <summary>Whether such a message begins at a position of a file, and ends by another.</summary>
    public static bool IsAt(IStorageFile file, int position, int end)
    {
        Span<byte> magic = stackalloc byte[1];
        if (file.Read(magic, (long)position + MagicPosition) == 0 || magic[0] >= RecordBatch.CurrentMagic)
        {
            return false;
        }

        using BatchReader reader = new(file, position, end, RecordBatch.HeaderSize);
        return !reader.MoveNext() && reader.IsOldMagic;
    }
}
