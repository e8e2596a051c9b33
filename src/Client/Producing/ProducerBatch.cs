using Compat.Client.Cluster;
using Compat.Wire.Records;

namespace Compat.Client.Producing;

/// <summary>Records of one partition that are sent together. It accepts records until its first attempt.</summary>
internal sealed class ProducerBatch(PartitionQueue queue, Compression compression, long createdAt)
{
    private readonly RecordBatchBuilder _builder = new() { Compression = compression };
    private List<(int Index, Action<Delivery> Callback)>? _callbacks;
    private PooledBufferWriter? _encoded;

    public PartitionQueue Queue => queue;

    public Compression Compression => compression;

    public long CreatedAt => createdAt;

    public int Count { get; private set; }

    /// <summary>The size before compression.</summary>
    public int Size { get; private set; }

    public bool IsSealed { get; set; }

    public bool IsInFlight { get; set; }

    /// <summary>Whether an attempt may have stored it. Such a batch must keep its producer id and sequence.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether all earlier batches were acknowledged when the last attempt started.</summary>
    public bool WasFirst { get; set; }

    public int Sequence { get; set; } = RecordBatch.NoSequence;

    /// <summary>The offset of its first record once it is acknowledged; -1 if the broker did not report it.</summary>
    public long? BaseOffset { get; set; }

    /// <summary>The error of the last attempt.</summary>
    public KafkaException? Error { get; set; }

    /// <summary>Appends a record and returns how much the batch grew.</summary>
    public int Append(in ProducerRecord record, long timestamp, Action<Delivery>? onDelivered)
    {
        _builder.Append(timestamp, record.Key, record.Value, record.Headers);
        return Added(onDelivered);
    }

    /// <summary>The batch with a producer's identity. The records are compressed only once.</summary>
    public ReadOnlyMemory<byte> Encode(ProducerIdentity? identity, bool isTransactional)
    {
        if (_encoded is null)
        {
            _encoded = new PooledBufferWriter(Size);
            _builder.BuildTo(_encoded);
            _builder.Dispose();
        }

        if (identity is not null)
        {
            RecordBatchHeader header = RecordBatchHeader.Read(_encoded.Written);
            RecordBatchAttributes attributes = header.Attributes | (isTransactional ? RecordBatchAttributes.Transactional : 0);
            (header with { ProducerId = identity.Id, ProducerEpoch = identity.Epoch, BaseSequence = Sequence, Attributes = attributes }).Write(_encoded.Written);
            RecordBatchPatch.UpdateCrc(_encoded.Written);
        }

        return _encoded.WrittenMemory;
    }

    /// <summary>Replaces a batch that was sent by its two halves, which keep their sequence numbers.</summary>
    public ProducerBatch[] Split()
    {
        ProducerBatch[] halves = [new(queue, compression, createdAt) { IsSealed = true }, new(queue, compression, createdAt) { IsSealed = true }];
        Dictionary<int, Action<Delivery>> callbacks = _callbacks?.ToDictionary(each => each.Index, each => each.Callback) ?? [];
        foreach (Record record in new RecordBatch(_encoded!.WrittenMemory).Records(int.MaxValue))
        {
            ProducerBatch half = halves[record.OffsetDelta < Count / 2 ? 0 : 1];
            half._builder.Append(record, half.Count);
            half.Added(callbacks.GetValueOrDefault(record.OffsetDelta));
        }

        if (Sequence != RecordBatch.NoSequence)
        {
            (halves[0].Sequence, halves[1].Sequence) = (Sequence, RecordBatch.IncrementSequence(Sequence, halves[0].Count));
        }

        _encoded.Dispose();
        return halves;
    }

    /// <summary>Frees the buffers and reports the outcome of each record.</summary>
    public void Complete()
    {
        _builder.Dispose();
        _encoded?.Dispose();
        foreach ((int index, Action<Delivery> callback) in _callbacks ?? [])
        {
            long offset = BaseOffset is >= 0 and var first ? first + index : -1;
            callback(new Delivery(queue.Partition, offset, Error) { IsInDoubt = IsInDoubt && Error is not null });
        }
    }

    private int Added(Action<Delivery>? onDelivered)
    {
        if (onDelivered is not null)
        {
            (_callbacks ??= []).Add((Count, onDelivered));
        }

        int before = Size;
        (Count, Size) = (Count + 1, _builder.UncompressedSize);
        return Size - before;
    }
}
