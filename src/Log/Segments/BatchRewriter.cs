using System.Buffers;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>
/// Writes the batches that no flush has confirmed to their place again. After a failed flush, Linux keeps them in clean pages, which no later
/// flush writes. The file's content never changes, so an interruption does no harm.
/// </summary>
/// <remarks>It writes the verified bytes and not a second read, because Linux may drop those pages at any time.</remarks>
/// <param name="file">The segment's file.</param>
/// <param name="confirmedOffset">The offset below which the records are on the device.</param>
internal sealed class BatchRewriter(IStorageFile file, long confirmedOffset) : IDisposable
{
    private byte[]? _buffer;
    private int _start;
    private int _length;

    /// <summary>Whether a full disk has refused a write. A copy-on-write file system needs space to overwrite bytes.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Adds the next valid batch of the file.</summary>
    public void Add(in RecordBatch batch, int position)
    {
        if (batch.NextOffset <= confirmedOffset || IsRefused)
        {
            return;
        }

        if (position != _start + _length || batch.SizeInBytes > BatchReader.ChunkBytes - _length)
        {
            Write();
            _start = position;
        }

        if (batch.SizeInBytes > BatchReader.ChunkBytes)
        {
            Write(batch.Memory.Span, position);
            return;
        }

        _buffer ??= ArrayPool<byte>.Shared.Rent(BatchReader.ChunkBytes);
        batch.Memory.Span.CopyTo(_buffer.AsSpan(_length));
        _length += batch.SizeInBytes;
    }

    /// <summary>Writes the batches that are still buffered.</summary>
    public void Write()
    {
        if (_length > 0)
        {
            Write(_buffer.AsSpan(0, _length), _start);
            _length = 0;
        }
    }

    public void Dispose()
    {
        if (_buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }

    private void Write(ReadOnlySpan<byte> batches, int position)
    {
        try
        {
            file.Write(batches, position);
        }
        catch (StorageFullException)
        {
            IsRefused = true;
        }
    }
}
