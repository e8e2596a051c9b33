using System.IO.Hashing;
using Compat.Wire.Records;

namespace Compat.Sequences.Tests;

/// <summary>Frames records in a codec without compressing them. Answers depend on a batch's size, so no library's version may change it.</summary>
internal static class StoredCodecs
{
    public static byte[] Apply(CompressionType codec, byte[] plainBatch)
    {
        byte[] batch = [.. plainBatch[..RecordBatch.HeaderSize], .. Frame(codec, plainBatch[RecordBatch.HeaderSize..])];
        RecordBatchHeader header = RecordBatchHeader.Read(plainBatch);
        header = header with { BatchLength = batch.Length - RecordBatch.LogOverhead, Attributes = header.Attributes | (RecordBatchAttributes)codec };
        header.Write(batch);
        RecordBatchPatch.UpdateCrc(batch);
        return batch;
    }

    // Each frame has one stored block, of less than 64 KiB.
    private static byte[] Frame(CompressionType codec, byte[] data)
    {
        const byte LastBlock = 1;
        const byte SnappyLiteralWithTwoLengthBytes = 61 << 2;
        const int Lz4StoredBlock = 1 << 31;
        byte[] gzipHeader = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0];
        byte[] lz4Header = [0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82];
        byte[] zstdHeader = [0x28, 0xb5, 0x2f, 0xfd, 0x00, 0x38];
        int size = data.Length;
        return codec switch
        {
            CompressionType.Gzip => [.. gzipHeader, LastBlock, .. LittleEndian(size, 2), .. LittleEndian(~size, 2), .. data, .. Crc32.Hash(data), .. LittleEndian(size, 4)],
            CompressionType.Snappy => [.. Varint(size), SnappyLiteralWithTwoLengthBytes, .. LittleEndian(size - 1, 2), .. data],
            CompressionType.Lz4 => [.. lz4Header, .. LittleEndian(size | Lz4StoredBlock, 4), .. data, .. LittleEndian(0, 4)],
            CompressionType.Zstd => [.. zstdHeader, .. LittleEndian((size << 3) | LastBlock, 3), .. data],
            _ => data,
        };
    }

    private static IEnumerable<byte> LittleEndian(int value, int bytes) => Enumerable.Range(0, bytes).Select(index => (byte)(value >> (8 * index)));

    private static byte[] Varint(int value) => value < 0x80 ? [(byte)value] : [(byte)(value | 0x80), .. Varint(value >> 7)];
}
