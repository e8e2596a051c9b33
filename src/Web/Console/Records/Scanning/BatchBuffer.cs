using System.Buffers;
using Compat.Log;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>The memory through which one request reads batches. A batch is valid until the next read.</summary>
internal sealed class BatchBuffer : IDisposable
{
    private readonly NativeBuffer _inflated = new();

    /// <summary>Batches as they are stored.</summary>
    public NativeBuffer Stored { get; } = new();

    /// <summary>The header of the batch that holds an offset or follows it; null if there is none, or if it cannot be read.</summary>
    public static RecordBatchHeader? HeaderAt(IRecordLog log, long offset)
    {
        using LogReadResult read = log.Read(offset, 0);
        return HeaderOf(read);
    }

    /// <summary>The first header of a read.</summary>
    public static RecordBatchHeader? HeaderOf(in LogReadResult read)
    {
        Span<byte> header = stackalloc byte[RecordBatch.HeaderSize];
        if (read.Records.Source is not { } source)
        {
            return read.Records.Size < header.Length ? null : RecordBatchHeader.Read(read.Records.Memory.Span);
        }

        source.Read(0, header);
        return RecordBatchHeader.Read(header);
    }

    /// <summary>Copies the batches of a read. The last may be cut off.</summary>
    public ReadOnlyMemory<byte> Load(in LogReadResult read)
    {
        Stored.Count = 0;
        read.Records.CopyTo(Stored.Append(read.Records.Size));
        return Stored.Written;
    }

    /// <summary>Checks a batch, and returns it without compression, so that its records can be walked more than once.</summary>
    /// <exception cref="WireFormatException">It is damaged, or too large when decompressed.</exception>
    public RecordBatch Open(in RecordBatch batch)
    {
        if (!batch.IsCrcValid())
        {
            throw new WireFormatException("Its checksum is wrong.");
        }

        if (batch.CompressionType == CompressionType.None || batch.RecordCount == 0)
        {
            return batch;
        }

        _inflated.Count = 0;
        _inflated.Write(batch.Memory.Span[..RecordBatch.HeaderSize]);
        Compression.Decompress(batch.CompressionType, batch.Payload, _inflated);
        RecordBatchHeader header = batch.Header with { Attributes = batch.Attributes & ~RecordBatchAttributes.CompressionMask, BatchLength = _inflated.Count - RecordBatch.LogOverhead };
        header.Write(_inflated.Written.Span);
        return new RecordBatch(_inflated.Written);
    }

    public void Dispose()
    {
        Stored.Dispose();
        _inflated.Dispose();
    }
}
