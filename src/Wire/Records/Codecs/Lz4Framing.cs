using System.IO.Hashing;

namespace Compat.Wire.Records.Codecs;

/// <summary>
/// The subset of the lz4 frame format that Kafka uses: independent blocks and no dictionary. The descriptor checksum covers only the
/// descriptor, as specified. The incorrect checksum of magic 0 is not supported.
/// </summary>
internal static class Lz4Framing
{
    internal const uint Magic = 0x184D2204;

    /// <summary>The bit of a block's length that marks an uncompressed block.</summary>
    internal const uint StoredBlock = 0x80000000;

    // Descriptor flags: version in bits 6-7, then independent blocks, block checksums, content size, content checksum,
    // a reserved bit and the dictionary id.
    internal const int Version = 1;
    internal const int IndependentBlocks = 0x20;
    internal const int BlockChecksums = 0x10;
    internal const int ContentSize = 0x08;
    internal const int Unsupported = 0x03;

    /// <summary>The code of 64 KiB blocks; each step up is four times as much, to 4 MiB at 7.</summary>
    internal const int SmallestBlockCode = 4;

    internal static int BlockSize(int code) => 1 << ((2 * code) + 8);

    internal static byte DescriptorChecksum(ReadOnlySpan<byte> descriptor) => (byte)(XxHash32.HashToUInt32(descriptor) >> 8);
}
