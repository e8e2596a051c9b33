using System.Buffers;
using System.IO.Hashing;
using Compat.Wire.Records.Codecs;
using static Compat.Wire.Records.LegacyMessages;

namespace Compat.Wire.Records;

/// <summary>
/// Converts one set of messages to one batch. Keys and values pass from the decompressor to the compressor in pieces, so only the
/// compressed batch is in memory.
/// </summary>
/// <param name="keepsOffsets">Whether the messages are one entry of a log. Otherwise the records are numbered from 0.</param>
/// <param name="maxBatchBytes">The size limit of each outer message and of the batch.</param>
internal sealed class LegacyUpConverter(bool keepsOffsets, int maxBatchBytes) : IDisposable
{
    private const int PieceBytes = 32 * 1024;

    private readonly Crc32 _crc = new();
    private readonly PooledBufferWriter _pending = new();
    private readonly PooledBufferWriter _payload = new();
    private CodecWriter? _compressor;
    private int _decompressedLeft = Compression.DefaultMaxDecompressedBytes;
    private LegacyHeader _first;
    private long _maxTimestamp = RecordBatch.NoTimestamp;
    private int _lastOffsetDelta = -1;
    private int _count;

    /// <summary>Whether a size limit has ended the conversion.</summary>
    public bool IsTooLarge { get; private set; }

    /// <exception cref="WireFormatException">A message is malformed or too large.</exception>
    public byte[] Convert(ReadOnlyMemory<byte> messages)
    {
        CompressionType codec = Verify(messages.Span);
        _compressor = CodecWriter.Open(Compression.Of(codec), _payload);
        var reader = new LegacyMessageReader(messages.Span, null, _crc);
        LegacyHeader outer;
        do
        {
            outer = reader.ReadHeader();
            if (outer.Codec == CompressionType.None)
            {
                Append(outer, ref reader);
                continue;
            }

            reader.Skip(outer.KeyBytes + sizeof(int));
            Unwrap(outer, messages.Slice(reader.BytesRead, outer.ValueBytes));
            reader.Skip(outer.ValueBytes);
        }
        while (reader.HasMore());
        Flush();
        _compressor.Finish();
        RequireSize(RecordBatch.HeaderSize + _payload.Count);
        return Build(codec, outer);
    }

    public void Dispose()
    {
        _compressor?.Dispose();
        _pending.Dispose();
        _payload.Dispose();
    }

    /// <summary>Checks the outer messages before anything is decompressed. Returns the codec of the last compressed one, as Kafka does.</summary>
    private CompressionType Verify(ReadOnlySpan<byte> messages)
    {
        CompressionType codec = CompressionType.None;
        var reader = new LegacyMessageReader(messages, null, _crc);
        while (reader.HasMore())
        {
            int start = reader.BytesRead;
            LegacyHeader header = reader.ReadHeader();
            reader.Skip(header.KeyBytes);
            reader.Skip(reader.ReadValueLength(header));
            reader.VerifyChecksum(header);
            Require(header.Codec <= CompressionType.Lz4, "has an unknown codec");
            RequireSize(reader.BytesRead - start);
            codec = header.Codec == CompressionType.None ? codec : header.Codec;
        }

        return codec;
    }

    private void Unwrap(LegacyHeader wrapper, ReadOnlyMemory<byte> compressed)
    {
        // With magic 0, Kafka computed the checksum of the lz4 descriptor over the wrong bytes (KIP-57).
        using CodecReader decompressor = wrapper is { Magic: 0, Codec: CompressionType.Lz4 }
            ? new Lz4FrameReader(compressed, _decompressedLeft) { IgnoresDescriptorChecksum = true }
            : CodecReader.Open(wrapper.Codec, compressed, _decompressedLeft);
        var reader = new LegacyMessageReader([], decompressor, _crc);
        try
        {
            do
            {
                LegacyHeader inner = reader.ReadHeader();
                Require(inner.Codec == CompressionType.None, "is compressed twice");
                Require(inner.Magic == wrapper.Magic, "holds another format");
                Append(inner, ref reader);
            }
            while (reader.HasMore());
        }
        finally
        {
            IsTooLarge |= decompressor.IsOverLimit;
        }

        _decompressedLeft -= reader.BytesRead;
    }

    private void Append(LegacyHeader message, ref LegacyMessageReader reader)
    {
        const int Attributes = 0;
        const int HeaderCount = 0;
        _first = _count == 0 ? message : _first;
        long offsetDelta = keepsOffsets ? message.Offset - _first.Offset : _count;
        Require(offsetDelta > _lastOffsetDelta && offsetDelta <= int.MaxValue, "has offsets that are out of order");
        long timestampDelta = message.Timestamp - _first.Timestamp;

        // The value may turn out to be null, but the lengths 0 and -1 both take one byte.
        long size = (long)message.KeyBytes + message.ValueBytes;
        foreach (long field in (ReadOnlySpan<long>)[Attributes, timestampDelta, offsetDelta, message.KeyLength, message.ValueBytes, HeaderCount])
        {
            size += RecordVarint.SizeOf(field);
        }

        WriteVarints(size, Attributes, timestampDelta, offsetDelta, message.KeyLength);
        Copy(ref reader, message.KeyBytes);
        WriteVarints(reader.ReadValueLength(message));
        Copy(ref reader, message.ValueBytes);
        WriteVarints(HeaderCount);
        reader.VerifyChecksum(message);
        _lastOffsetDelta = (int)offsetDelta;
        _maxTimestamp = Math.Max(_maxTimestamp, message.Timestamp);
        _count++;
    }

    private void WriteVarints(params ReadOnlySpan<long> numbers)
    {
        Span<byte> bytes = stackalloc byte[RecordVarint.MaxSize64];
        foreach (long number in numbers)
        {
            int length = RecordVarint.Write(bytes, number);
            Write(bytes[..length]);
        }
    }

    private void Copy(ref LegacyMessageReader reader, int count)
    {
        while (count > 0)
        {
            ReadOnlySpan<byte> piece = reader.ReadPiece(Math.Min(count, PieceBytes));
            Write(piece);
            count -= piece.Length;
        }
    }

    // Compressors are slow with many small writes.
    private void Write(ReadOnlySpan<byte> bytes)
    {
        if (_pending.Count >= PieceBytes)
        {
            Flush();
        }

        _pending.Write(bytes);
    }

    private void Flush()
    {
        _compressor!.Write(_pending.Written);
        _pending.Clear();
        RequireSize(_payload.Count);
    }

    private void RequireSize(int bytes)
    {
        IsTooLarge = bytes > maxBatchBytes;
        Require(!IsTooLarge, "exceeds max.message.bytes, alone or with the other messages for its partition");
    }

    private byte[] Build(CompressionType codec, LegacyHeader outer)
    {
        bool hasAppendTime = outer.Magic > 0 && (outer.Attributes & LogAppendTimeBit) != 0;
        byte[] batch = new byte[RecordBatch.HeaderSize + _payload.Count];
        var header = new RecordBatchHeader
        {
            BaseOffset = keepsOffsets ? FirstOffsetIn(outer) : 0,
            BatchLength = batch.Length - RecordBatch.LogOverhead,
            PartitionLeaderEpoch = RecordBatch.NoPartitionLeaderEpoch,
            Magic = RecordBatch.CurrentMagic,
            Attributes = (RecordBatchAttributes)codec | (hasAppendTime ? RecordBatchAttributes.LogAppendTime : 0),
            LastOffsetDelta = _lastOffsetDelta,
            BaseTimestamp = _first.Timestamp,
            MaxTimestamp = hasAppendTime ? outer.Timestamp : _maxTimestamp,
            ProducerId = RecordBatch.NoProducerId,
            ProducerEpoch = RecordBatch.NoProducerEpoch,
            BaseSequence = RecordBatch.NoSequence,
            RecordCount = _count,
        };
        header.Write(batch);
        _payload.Written.CopyTo(batch.AsSpan(RecordBatch.HeaderSize));
        RecordBatchPatch.UpdateCrc(batch);
        return batch;
    }

    // With magic 1, inner offsets are relative, and the wrapper has the last absolute one. Some old producers left that at 0.
    private long FirstOffsetIn(LegacyHeader outer)
    {
        long offset = outer.Magic == 0 || outer.Offset == 0 ? _first.Offset : outer.Offset - _lastOffsetDelta;
        Require(offset >= 0, "has offsets that are out of order");
        return offset;
    }
}
