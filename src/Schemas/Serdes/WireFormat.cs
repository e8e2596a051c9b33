using System.Buffers.Binary;
using Compat.Schemas.Formats;
using Compat.Wire.Records;

namespace Compat.Schemas.Serdes;

/// <summary>
/// Confluent's wire format. A schema id is the byte 0 and a number, or the byte 1 and a GUID. It precedes the key or value, or it is in a header.
/// Protobuf's message index follows the id in either place, and counts here as the start of the payload.
/// </summary>
public static class WireFormat
{
    private const int NumberBytes = 1 + sizeof(int);
    private const int GuidBytes = 1 + 16;

    /// <summary>The subject of a topic's keys or values under the default name strategy.</summary>
    public static string SubjectOf(string topic, bool isKey) => topic + (isKey ? "-key" : "-value");

    /// <summary>Splits a key or value; null if it has no schema id.</summary>
    /// <param name="data">The key or value.</param>
    /// <param name="headers">The record's headers. An id in them has priority.</param>
    /// <param name="isKey">Whether the data is the key.</param>
    /// <param name="payload">What <see cref="ParsedSchema.Decode"/> reads.</param>
    public static SchemaId? Read(ReadOnlySpan<byte> data, RecordHeaders headers, bool isKey, out ReadOnlySpan<byte> payload)
    {
        ReadOnlySpan<byte> inHeader = default;
        foreach (RecordHeaderView header in headers)
        {
            inHeader = header.Key.SequenceEqual(isKey ? "__key_schema_id"u8 : "__value_schema_id"u8) ? header.Value : inHeader;
        }

        if (inHeader.IsEmpty)
        {
            return ReadId(data, out payload);
        }

        SchemaId? id = ReadId(inHeader, out ReadOnlySpan<byte> index);
        payload = index.IsEmpty ? data : Join(index, data);
        return id;
    }

    /// <summary>A key or value that begins with the number of its schema.</summary>
    public static byte[] WithPrefix(int number, ReadOnlySpan<byte> payload)
    {
        Span<byte> prefix = stackalloc byte[NumberBytes];
        prefix[0] = 0;
        BinaryPrimitives.WriteInt32BigEndian(prefix[1..], number);
        return Join(prefix, payload);
    }

    /// <summary>A key or value as an application without a registry writes it.</summary>
    public static byte[] WithoutPrefix(SchemaType type, ReadOnlySpan<byte> payload) =>
        payload[(type == SchemaType.Protobuf ? LengthOfIndex(payload) : 0)..].ToArray();

    /// <summary>A key or value whose schema is named by the GUID in <paramref name="header"/>.</summary>
    public static byte[] WithHeader(Guid guid, SchemaType type, ReadOnlySpan<byte> payload, bool isKey, out RecordHeader header)
    {
        Span<byte> id = stackalloc byte[GuidBytes];
        id[0] = 1;
        guid.TryWriteBytes(id[1..], bigEndian: true, out _);
        int indexBytes = type == SchemaType.Protobuf ? LengthOfIndex(payload) : 0;
        header = new RecordHeader(isKey ? "__key_schema_id" : "__value_schema_id", Join(id, payload[..indexBytes]));
        return payload[indexBytes..].ToArray();
    }

    private static SchemaId? ReadId(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> rest)
    {
        int length = bytes switch { [0, ..] => NumberBytes, [1, ..] => GuidBytes, _ => int.MaxValue };
        rest = length <= bytes.Length ? bytes[length..] : default;
        return length > bytes.Length ? null
            : length == NumberBytes ? new SchemaId(BinaryPrimitives.ReadInt32BigEndian(bytes[1..]))
            : new SchemaId(0, new Guid(bytes[1..GuidBytes], bigEndian: true).ToString());
    }

    /// <summary>The index is a count and that many numbers, all as zigzag varints.</summary>
    private static int LengthOfIndex(ReadOnlySpan<byte> payload)
    {
        int position = 0, count = 0;
        do
        {
            count |= (payload[position] & 0x7F) << (7 * position);
        }
        while (payload[position++] >= 0x80);

        for (int left = count / 2; left > 0; position++)
        {
            left -= payload[position] < 0x80 ? 1 : 0;
        }

        return position;
    }

    private static byte[] Join(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second) => [.. first, .. second];
}
