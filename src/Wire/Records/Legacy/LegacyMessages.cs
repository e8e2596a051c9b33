using System.Buffers.Binary;
using System.IO.Hashing;

namespace Compat.Wire.Records;

/// <summary>Converts between batches and the messages of magic 0 and 1, which Kafka used before 0.11.</summary>
public static class LegacyMessages
{
    internal const int CrcPosition = RecordBatch.LogOverhead;
    internal const int MagicPosition = RecordBatchLayout.Magic;
    internal const int AttributesPosition = MagicPosition + 1;
    internal const int TimestampPosition = AttributesPosition + 1;
    internal const int CodecBits = (int)RecordBatchAttributes.CompressionMask;
    internal const byte LogAppendTimeBit = (byte)RecordBatchAttributes.LogAppendTime;

    /// <summary>Whether the bytes start with such a message.</summary>
    public static bool IsLegacy(ReadOnlySpan<byte> entry) =>
        entry.Length > MagicPosition && entry[MagicPosition] < RecordBatch.CurrentMagic;

    /// <summary>Converts one entry of a log to a batch with the same offsets, timestamps and codec.</summary>
    /// <exception cref="WireFormatException">The message is damaged.</exception>
    public static RecordBatch ToBatch(ReadOnlyMemory<byte> entry)
    {
        using var converter = new LegacyUpConverter(keepsOffsets: true, maxBatchBytes: int.MaxValue);
        return new RecordBatch(converter.Convert(entry));
    }

    /// <summary>Converts a producer's messages to one batch with their codec. The producer's offsets are ignored.</summary>
    /// <param name="messages">A partition's records in a Produce request.</param>
    /// <param name="maxBatchBytes">The size limit of each message and of the batch, both compressed.</param>
    /// <param name="batch">The batch, in new memory; empty after an error.</param>
    /// <param name="problem">Details of an error.</param>
    /// <returns>None, CorruptMessage or MessageTooLarge.</returns>
    public static ErrorCode ConvertProduced(ReadOnlyMemory<byte> messages, int maxBatchBytes, out ReadOnlyMemory<byte> batch, out string? problem)
    {
        using var converter = new LegacyUpConverter(keepsOffsets: false, maxBatchBytes);
        try
        {
            batch = converter.Convert(messages);
            problem = null;
            return ErrorCode.None;
        }
        catch (WireFormatException e)
        {
            batch = default;
            problem = e.Message;
            return converter.IsTooLarge ? ErrorCode.MessageTooLarge : ErrorCode.CorruptMessage;
        }
    }

    /// <summary>The size of a record as an uncompressed message.</summary>
    internal static int SizeOf(in Record record, byte magic) => KeyPosition(magic) + record.Key.Length + sizeof(int) + record.Value.Length;

    /// <summary>Writes a record as an uncompressed message, which has no headers.</summary>
    internal static void Write(in Record record, byte magic, TimestampType timestampType, Span<byte> message)
    {
        BinaryPrimitives.WriteInt64BigEndian(message, record.Offset);
        BinaryPrimitives.WriteInt32BigEndian(message[RecordBatchLayout.BatchLength..], message.Length - RecordBatch.LogOverhead);
        message[MagicPosition] = magic;
        message[AttributesPosition] = magic > 0 && timestampType == TimestampType.LogAppendTime ? LogAppendTimeBit : (byte)0;
        if (magic > 0)
        {
            BinaryPrimitives.WriteInt64BigEndian(message[TimestampPosition..], record.Timestamp);
        }

        int keyPosition = KeyPosition(magic);
        WriteBytes(record.Key, record.IsKeyNull, message[(keyPosition - sizeof(int))..]);
        WriteBytes(record.Value, record.IsValueNull, message[(keyPosition + record.Key.Length)..]);
        BinaryPrimitives.WriteUInt32BigEndian(message[CrcPosition..], Crc32.HashToUInt32(message[MagicPosition..]));
    }

    /// <summary>Where the key starts, after its length.</summary>
    internal static int KeyPosition(byte magic) => TimestampPosition + (magic == 0 ? 0 : sizeof(long)) + sizeof(int);

    internal static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new WireFormatException($"A message in the format before Kafka 0.11 {problem}.");
        }
    }

    private static void WriteBytes(ReadOnlySpan<byte> bytes, bool isNull, Span<byte> destination)
    {
        BinaryPrimitives.WriteInt32BigEndian(destination, isNull ? -1 : bytes.Length);
        bytes.CopyTo(destination[sizeof(int)..]);
    }
}
