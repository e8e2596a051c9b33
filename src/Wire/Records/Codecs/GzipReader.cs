using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace Compat.Wire.Records.Codecs;

/// <summary>
/// Reads gzip (RFC 1952) with one or more members, as Java's clients do. The library treats truncated input as a normal end. The last four
/// bytes hold the last member's size, so they are compared with the output size.
/// </summary>
internal sealed class GzipReader : CodecReader
{
    // A 10-byte header, 2 bytes of empty content, the checksum and the size.
    private const int MinSize = 20;

    private readonly ReadOnlyMemory<byte> _source;
    private readonly GZipStream _stream;
    private readonly byte[] _chunk = ArrayPool<byte>.Shared.Rent(ChunkSize);
    private uint _produced;
    private bool _disposed;

    internal GzipReader(ReadOnlyMemory<byte> source, int limit)
        : base(limit)
    {
        _source = source;
        _stream = new GZipStream(new MemoryReadStream(source), CompressionMode.Decompress);
    }

    public override void Dispose()
    {
        if (!_disposed)
        {
            _disposed = true;
            _stream.Dispose();
            ArrayPool<byte>.Shared.Return(_chunk);
        }
    }

    protected override ReadOnlySpan<byte> ReadNext()
    {
        int count = _stream.Read(_chunk.AsSpan(0, ChunkSize));
        _produced += (uint)count;
        return count > 0 || IsComplete()
            ? _chunk.AsSpan(0, count)
            : throw new WireFormatException("A gzip stream is cut off.");
    }

    // The library compresses empty input to empty output, so that is valid.
    private bool IsComplete() => _source.IsEmpty || (_source.Length >= MinSize
        && (BinaryPrimitives.ReadUInt32LittleEndian(_source.Span[^sizeof(uint)..]) == _produced || GzipMembers.AreComplete(_source)));
}
