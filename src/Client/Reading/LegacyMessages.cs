using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Client.Reading;

/// <summary>Converts messages of magic 0 and 1 to batches. Kafka serves them as they were stored, in every version of Fetch.</summary>
internal static class LegacyMessages
{
    private const int CrcPosition = 12;
    private const int MagicPosition = 16;
    private const int CodecBits = 0x07;
    private const int LogAppendTimeBit = 0x08;

    /// <summary>Whether a whole entry of a log is such a message.</summary>
    public static bool IsLegacy(ReadOnlySpan<byte> entry) =>
        entry.Length > MagicPosition && entry[MagicPosition] < RecordBatch.CurrentMagic;

    /// <summary>A batch with the same offsets, timestamps and codec.</summary>
    /// <exception cref="WireFormatException">The message is damaged.</exception>
    public static RecordBatch ToBatch(ReadOnlyMemory<byte> entry)
    {
        Message outer = Read(ref entry);
        List<Message> messages = outer.Codec == CompressionType.None ? [outer] : Unwrap(outer);

        // With magic 1, inner offsets are relative, and the wrapper has the last absolute one. Some old producers left that at 0.
        long shift = outer.Magic == 0 || outer.Offset == 0 ? 0 : outer.Offset - messages[^1].Offset;
        using var builder = new RecordBatchBuilder
        {
            BaseOffset = messages[0].Offset + shift,
            Compression = Compression.Of(outer.Codec),
            LogAppendTimeMs = outer.Magic > 0 && (outer.Attributes & LogAppendTimeBit) != 0 ? outer.Timestamp : null,
        };
        long previous = -1;
        foreach (Message message in messages)
        {
            long offset = message.Offset + shift;
            Require(offset > previous && offset - builder.BaseOffset <= int.MaxValue, "has offsets that are out of order");
            Require(message.Codec == CompressionType.None, "is compressed twice");
            builder.AppendAt(offset, message.Timestamp, message.Key, message.Value);
            previous = offset;
        }

        return new RecordBatch(builder.Build());
    }

    private static List<Message> Unwrap(Message wrapper)
    {
        Require(wrapper.Codec <= CompressionType.Lz4, "has an unknown codec");
        ReadOnlyMemory<byte> compressed = wrapper.Value.GetValueOrDefault();
        if (wrapper is { Magic: 0, Codec: CompressionType.Lz4 })
        {
            compressed = RepairLz4Checksum(compressed.ToArray());
        }

        var plain = new ArrayBufferWriter<byte>();
        Compression.Decompress(wrapper.Codec, compressed, plain);
        ReadOnlyMemory<byte> rest = plain.WrittenMemory;
        List<Message> messages = [];
        do
        {
            messages.Add(Read(ref rest));
        }
        while (!rest.IsEmpty);
        return messages;
    }

    /// <summary>With magic 0, Kafka computed the checksum of the frame's descriptor over the wrong bytes (KIP-57).</summary>
    private static byte[] RepairLz4Checksum(byte[] frame)
    {
        const int DescriptorStart = 4;
        const int ContentSizeFlag = 0x08;
        Require(frame.Length > DescriptorStart, "is incomplete");
        int length = (frame[DescriptorStart] & ContentSizeFlag) == 0 ? 2 : 2 + sizeof(long);
        Require(frame.Length > DescriptorStart + length, "is incomplete");
        frame[DescriptorStart + length] = (byte)(XxHash32.HashToUInt32(frame.AsSpan(DescriptorStart, length)) >> 8);
        return frame;
    }

    private static Message Read(ref ReadOnlyMemory<byte> rest)
    {
        Require(RecordBatch.TryReadSize(rest.Span, out int size), "is incomplete");
        ReadOnlyMemory<byte> body = Take(ref rest, size);
        Require(IsLegacy(body.Span), "holds another format");
        ReadOnlySpan<byte> header = Take(ref body, MagicPosition).Span;
        Require(Crc32.HashToUInt32(body.Span) == BinaryPrimitives.ReadUInt32BigEndian(header[CrcPosition..]), "has a wrong checksum");
        byte magic = Take(ref body, 1).Span[0];
        byte attributes = Take(ref body, 1).Span[0];
        long timestamp = magic == 0 ? RecordBatch.NoTimestamp : BinaryPrimitives.ReadInt64BigEndian(Take(ref body, sizeof(long)).Span);
        ReadOnlyMemory<byte>? key = ReadBytes(ref body);
        ReadOnlyMemory<byte>? value = ReadBytes(ref body);
        return new Message(BinaryPrimitives.ReadInt64BigEndian(header), magic, attributes, timestamp, key, value);
    }

    private static ReadOnlyMemory<byte>? ReadBytes(ref ReadOnlyMemory<byte> rest)
    {
        int length = BinaryPrimitives.ReadInt32BigEndian(Take(ref rest, sizeof(int)).Span);
        if (length < 0)
        {
            return null;
        }

        return Take(ref rest, length);
    }

    private static ReadOnlyMemory<byte> Take(ref ReadOnlyMemory<byte> rest, int length)
    {
        Require(length <= rest.Length, "is incomplete");
        ReadOnlyMemory<byte> taken = rest[..length];
        rest = rest[length..];
        return taken;
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new WireFormatException($"A message in the format before Kafka 0.11 {problem}.");
        }
    }

    private sealed record Message(
        long Offset, byte Magic, byte Attributes, long Timestamp, ReadOnlyMemory<byte>? Key, ReadOnlyMemory<byte>? Value)
    {
        public CompressionType Codec => (CompressionType)(Attributes & CodecBits);
    }
}
