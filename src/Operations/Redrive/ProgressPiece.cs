using System.Buffers.Binary;
using System.Numerics;

namespace Compat.Operations.Redrive;

/// <summary>
/// The progress for a range of offsets. The stored value has a version, one bit per offset, and then one checksum per offset up to the last
/// sent one. A checksum tells a dead letter from another one at the same offset. Versions up to 0.4.0 set only the bits.
/// </summary>
/// <param name="value">The stored value.</param>
/// <param name="writtenMs">When the broker stored it.</param>
internal sealed class ProgressPiece(byte[] value, long writtenMs)
{
    /// <summary>The number of offsets per piece.</summary>
    public const int Length = 8192;

    public const byte Version = 0;

    /// <summary>The size of a value without checksums.</summary>
    public const int MinBytes = 1 + (Length / 8);

    private const ushort NoChecksum = 0;

    public static ProgressPiece Empty { get; } = new([Version, .. new byte[Length / 8]], writtenMs: 0);

    /// <summary>Whether a dead letter of its range was sent back.</summary>
    /// <param name="letter">The dead letter.</param>
    /// <param name="hasSameTopicId">Whether the piece was written for the id that the topic has now.</param>
    public bool Contains(DeadLetter letter, bool hasSameTopicId)
    {
        if ((value[ByteOf(letter)] & BitOf(letter)) == 0)
        {
            return false;
        }

        int position = ChecksumPosition(letter);
        bool isStored = position + sizeof(ushort) <= value.Length;
        ushort checksum = isStored ? BinaryPrimitives.ReadUInt16BigEndian(value.AsSpan(position)) : NoChecksum;
        if (checksum != NoChecksum)
        {
            return checksum == ChecksumOf(letter);
        }

        // A dead letter that is newer than the piece belongs to a recreated topic.
        return hasSameTopicId || letter.Record.Timestamp <= writtenMs;
    }

    /// <summary>The value that also marks these dead letters as sent.</summary>
    public byte[] With(List<DeadLetter> letters)
    {
        byte[] next = new byte[Math.Max(value.Length, letters.Max(ChecksumPosition) + sizeof(ushort))];
        value.CopyTo(next, 0);
        foreach (DeadLetter letter in letters)
        {
            next[ByteOf(letter)] |= BitOf(letter);
            BinaryPrimitives.WriteUInt16BigEndian(next.AsSpan(ChecksumPosition(letter)), ChecksumOf(letter));
        }

        return next;
    }

    /// <summary>It leaves out key and value, because a pull may mask them.</summary>
    private static ushort ChecksumOf(DeadLetter letter)
    {
        (int partition, long offset) = letter.ProgressSource ?? (letter.Source.Partition, letter.SourceOffset);
        uint crc = BitOperations.Crc32C(uint.MaxValue, (ulong)letter.Record.Timestamp);
        crc = BitOperations.Crc32C(crc, (uint)partition);
        crc = BitOperations.Crc32C(crc, (ulong)offset);
        return (ushort)(1 + (crc % ushort.MaxValue));
    }

    private static int ChecksumPosition(DeadLetter letter) => MinBytes + ((int)(letter.Offset % Length) * sizeof(ushort));

    private static int ByteOf(DeadLetter letter) => 1 + (int)(letter.Offset % Length / 8);

    private static byte BitOf(DeadLetter letter) => (byte)(1 << (int)(letter.Offset % 8));
}
