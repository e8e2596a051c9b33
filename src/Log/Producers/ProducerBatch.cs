using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>The metadata of an idempotent producer's batch, kept so that a retry gets the same response.</summary>
/// <param name="LastSequence">The sequence number of its last record.</param>
/// <param name="LastOffset">The offset of its last record.</param>
/// <param name="OffsetDelta">Its last offset minus its first. The sequence numbers have the same delta.</param>
/// <param name="Timestamp">Its greatest timestamp, ms.</param>
public readonly record struct ProducerBatch(int LastSequence, long LastOffset, int OffsetDelta, long Timestamp)
{
    /// <summary>The sequence number of its first record; they wrap from 2^31-1 to 0.</summary>
    public int FirstSequence => RecordBatch.DecrementSequence(LastSequence, OffsetDelta);

    // Kafka can read this value in a snapshot, and continues after the same sequence number.
    private const int UnknownDelta = -1;

    /// <summary>
    /// Whether this describes one batch. Otherwise it covers all appends up to a sequence number, at unknown offsets, and more may have
    /// followed.
    /// </summary>
    public bool IsExact => OffsetDelta != UnknownDelta;

    /// <summary>An entry that covers all appends up to a sequence number.</summary>
    internal static ProducerBatch UpTo(int lastSequence, long timestamp) => new(lastSequence, LastOffset: 0, UnknownDelta, timestamp);

    /// <summary>An entry for a producer of which no batch is known, although it may have appended some. Kafka ignores an entry without an offset.</summary>
    internal static ProducerBatch Unknown(long timestamp) => new(RecordBatch.NoSequence, ProducerState.NoOffset, UnknownDelta, timestamp);

    /// <summary>Whether a batch with these sequence numbers repeats it.</summary>
    internal bool IsRepeatedBy(int firstSequence, int lastSequence) => IsExact
        ? FirstSequence == firstSequence && LastSequence == lastSequence
        : IsAtOrBefore(lastSequence, LastSequence);

    /// <summary>Compares sequence numbers, which wrap: the nearer half of the range counts as earlier.</summary>
    internal static bool IsAtOrBefore(int sequence, int other) => ((other - sequence) & int.MaxValue) < int.MaxValue / 2;

    /// <summary>The offset of its first record.</summary>
    public long FirstOffset => LastOffset - OffsetDelta;
}
