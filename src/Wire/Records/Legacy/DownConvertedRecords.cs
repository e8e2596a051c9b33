namespace Compat.Wire.Records;

/// <summary>
/// Stored batches as uncompressed messages of magic 0 or 1, without headers and control records. <see cref="Measure"/> finds the size, and each
/// read converts only its own part. No buffer is kept between reads, so a slow client holds no memory. Not thread-safe.
/// </summary>
/// <param name="batches">The batches, of which the last may be incomplete. They are disposed with this object.</param>
/// <param name="fromOffset">Earlier records are left out.</param>
/// <param name="magic">The format of the messages.</param>
public sealed class DownConvertedRecords(IRecordsSource batches, long fromOffset, byte magic) : IRecordsSource, IDisposable
{
    // The batch in which the last read began. The next read usually begins there or later.
    private (int Stored, long Converted) _resume;

    /// <inheritdoc/>
    public int Size { get; private set; }

    /// <summary>The size of the first message; 0 if the batches have none.</summary>
    public int FirstMessageBytes { get; private set; }

    /// <summary>The offset after the measured batches.</summary>
    public long NextOffset { get; private set; }

    /// <summary>Sets <see cref="Size"/>. The messages end before a batch that cannot be converted.</summary>
    /// <param name="maxBytes">The size limit. It may cut off the last message, as old brokers did.</param>
    /// <param name="maxFirstBytes">The size limit instead, if the first message alone exceeds <paramref name="maxBytes"/>.</param>
    /// <returns>The error of such a batch, if no message precedes it.</returns>
    /// <exception cref="IOException">The batches cannot be read.</exception>
    public ErrorCode Measure(int maxBytes, int maxFirstBytes)
    {
        using var buffer = new PooledBufferWriter();
        ErrorCode error = ErrorCode.None;
        long total = 0;
        int position = 0;
        try
        {
            while (total <= maxBytes && ReadBatch(position, buffer) is { } batch)
            {
                // Kafka refuses it too (KIP-110).
                if (batch.CompressionType == CompressionType.Zstd)
                {
                    error = ErrorCode.UnsupportedCompressionType;
                    break;
                }

                total += MeasureBatch(batch, maxBytes - total);
                position += batch.SizeInBytes;
                NextOffset = batch.NextOffset;
            }
        }
        catch (WireFormatException)
        {
            error = ErrorCode.CorruptMessage;
        }

        int limit = FirstMessageBytes > maxBytes ? Math.Min(FirstMessageBytes, maxFirstBytes) : maxBytes;
        Size = (int)Math.Min(total, limit);
        return total == 0 ? error : ErrorCode.None;
    }

    /// <inheritdoc/>
    public void Read(int offset, Span<byte> destination)
    {
        using var buffer = new PooledBufferWriter();
        (int stored, long converted) = offset >= _resume.Converted ? _resume : default;
        while (converted < offset + destination.Length)
        {
            if (converted <= offset)
            {
                _resume = (stored, converted);
            }

            RecordBatch batch = ReadBatch(stored, buffer) ?? throw new IOException("A batch changed while it was being sent.");
            converted = offset + WriteBatch(batch, converted - offset, destination);
            stored += batch.SizeInBytes;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => (batches as IDisposable)?.Dispose();

    /// <summary>Null if the batch is incomplete.</summary>
    private RecordBatch? ReadBatch(int position, PooledBufferWriter buffer)
    {
        int left = batches.Size - position;
        if (left < RecordBatch.HeaderSize)
        {
            return null;
        }

        Span<byte> prefix = stackalloc byte[RecordBatch.LogOverhead];
        batches.Read(position, prefix);
        if (!RecordBatch.TryReadSize(prefix, out int size) || size > left)
        {
            return null;
        }

        Memory<byte> bytes = buffer.GetMemory(size)[..size];
        batches.Read(position, bytes.Span);
        var batch = new RecordBatch(bytes);

        // The messages get new checksums, which would hide the damage from the client.
        return batch.IsCrcValid() ? batch : throw new WireFormatException($"The batch at offset {batch.BaseOffset} has a wrong checksum.");
    }

    /// <summary>Stops after the message that exceeds the limit.</summary>
    private long MeasureBatch(in RecordBatch batch, long maxBytes)
    {
        long total = 0;
        foreach (Record record in batch.Records())
        {
            int size = SizeOf(batch, record);
            FirstMessageBytes = FirstMessageBytes == 0 ? size : FirstMessageBytes;
            total += size;
            if (total > maxBytes)
            {
                break;
            }
        }

        return total;
    }

    /// <summary>Writes the messages from a position, which is negative if they start before the destination. Returns the position after them.</summary>
    private long WriteBatch(in RecordBatch batch, long position, Span<byte> destination)
    {
        foreach (Record record in batch.Records())
        {
            int size = SizeOf(batch, record);
            if (size > 0 && position + size > 0)
            {
                WriteMessage(record, batch.TimestampType, (int)position, size, destination);
            }

            position += size;
            if (position >= destination.Length)
            {
                break;
            }
        }

        return position;
    }

    private void WriteMessage(in Record record, TimestampType timestampType, int position, int size, Span<byte> destination)
    {
        if (position >= 0 && size <= destination.Length - position)
        {
            LegacyMessages.Write(record, magic, timestampType, destination.Slice(position, size));
            return;
        }

        using var buffer = new PooledBufferWriter(size);
        Span<byte> message = buffer.GetSpan(size)[..size];
        LegacyMessages.Write(record, magic, timestampType, message);
        Span<byte> unsent = message[Math.Max(-position, 0)..];
        Span<byte> space = destination[Math.Max(position, 0)..];
        unsent[..Math.Min(unsent.Length, space.Length)].CopyTo(space);
    }

    private int SizeOf(in RecordBatch batch, in Record record) =>
        batch.IsControl || record.Offset < fromOffset ? 0 : LegacyMessages.SizeOf(record, magic);
}
