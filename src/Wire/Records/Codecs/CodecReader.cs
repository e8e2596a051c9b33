namespace Compat.Wire.Records.Codecs;

/// <summary>
/// Decompresses the records of a batch in chunks. Whatever size the input claims, only one chunk is in memory and the output never exceeds
/// the limit.
/// </summary>
internal abstract class CodecReader(int limit) : IDisposable
{
    /// <summary>The chunk size of codecs without their own blocks, bytes.</summary>
    protected const int ChunkSize = 32 * 1024;

    private readonly int _limit = limit;

    /// <summary>Whether reading failed because the output would exceed the limit.</summary>
    internal bool IsOverLimit { get; private set; }

    /// <summary>The remaining output allowance, bytes.</summary>
    protected int Left { get; private set; } = limit;

    /// <summary>Opens the reader of a codec.</summary>
    /// <param name="type">The codec.</param>
    /// <param name="source">The compressed bytes, all of them.</param>
    /// <param name="limit">The maximum size of the output.</param>
    /// <exception cref="WireFormatException">There is no such codec.</exception>
    internal static CodecReader Open(CompressionType type, ReadOnlyMemory<byte> source, int limit) => type switch
    {
        CompressionType.None => new StoredReader(source, limit),
        CompressionType.Gzip => new GzipReader(source, limit),
        CompressionType.Snappy => new SnappyReader(source, limit),
        CompressionType.Lz4 => new Lz4FrameReader(source, limit),
        CompressionType.Zstd => new ZstdReader(source, limit),
        _ => throw new WireFormatException($"There is no compression type {(int)type}."),
    };

    /// <summary>The next chunk, valid until the next call. It is empty only at the end.</summary>
    /// <exception cref="WireFormatException">The input is malformed, or inflates beyond the limit.</exception>
    internal ReadOnlySpan<byte> ReadChunk()
    {
        ReadOnlySpan<byte> chunk = ReadNextGuarded();
        if (chunk.Length > Left)
        {
            throw OverLimit();
        }

        Left -= chunk.Length;
        return chunk;
    }

    /// <inheritdoc/>
    public abstract void Dispose();

    /// <summary>The next chunk; empty at the end.</summary>
    protected abstract ReadOnlySpan<byte> ReadNext();

    /// <summary>Records that the limit was exceeded, and returns the exception to throw.</summary>
    protected WireFormatException OverLimit()
    {
        IsOverLimit = true;
        return new WireFormatException($"A compressed batch inflates to more than the limit of {_limit} bytes.");
    }

    private ReadOnlySpan<byte> ReadNextGuarded()
    {
        try
        {
            return ReadNext();
        }
        catch (Exception exception) when (exception is not (WireFormatException or OutOfMemoryException))
        {
            // Each library throws its own exception types for malformed input.
            throw new WireFormatException("The records of a batch cannot be decompressed.", exception);
        }
    }
}
