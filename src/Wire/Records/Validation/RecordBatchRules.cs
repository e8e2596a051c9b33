namespace Compat.Wire.Records;

/// <summary>What a leader checks before it appends a batch: the topic's settings and rules for the sender.</summary>
public readonly record struct RecordBatchRules
{
    /// <summary>Creates the rules for the broker's own batches, which only have to be well-formed.</summary>
    public RecordBatchRules()
    {
    }

    /// <summary>Whether a client sends the batch. Clients number records from 0 and may not write control records.</summary>
    public bool IsFromClient { get; init; }

    /// <summary>The codec that the topic's compression.type asks for; null to keep the producer's.</summary>
    public Compression? Compression { get; init; }

    /// <summary>Whether the topic is compacted, where every record needs a key.</summary>
    public bool IsCompacted { get; init; }

    /// <summary>message.timestamp.type.</summary>
    public TimestampType TimestampType { get; init; }

    /// <summary>message.timestamp.before.max.ms: how far back a producer's timestamp may lie (KIP-937).</summary>
    public long TimestampBeforeMaxMs { get; init; } = long.MaxValue;

    /// <summary>message.timestamp.after.max.ms: how far ahead a producer's timestamp may lie (KIP-937).</summary>
    public long TimestampAfterMaxMs { get; init; } = long.MaxValue;

    /// <summary>max.message.bytes: the size of a whole batch, both as received and as stored.</summary>
    public int MaxMessageBytes { get; init; } = int.MaxValue;

    /// <summary>max.decompressed.message.bytes: how many bytes a record of a compressed batch may have.</summary>
    public int MaxDecompressedMessageBytes { get; init; } = int.MaxValue;
}
