using Compat.Client.Reading;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>What a formatter needs to know beyond the record itself.</summary>
/// <param name="Fetched">The response that holds the record.</param>
/// <param name="DeliveryCount">How often a share group has delivered the record; 0 for other consumers.</param>
internal readonly record struct RecordOrigin(FetchedRecords Fetched, int DeliveryCount = 0)
{
    public TopicPartition Partition => Fetched.Partition;

    public RecordBatch BatchOf(long offset)
    {
        (int low, int high) = (0, Fetched.Batches.Count - 1);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = Fetched.Batches[middle].LastOffset < offset ? (middle + 1, high) : (low, middle);
        }

        return Fetched.Batches[low];
    }
}

/// <summary>Turns records into output.</summary>
internal abstract class RecordFormatter
{
    /// <summary>Appends one record.</summary>
    /// <exception cref="FormatException">The record's bytes do not have the expected form.</exception>
    public abstract void Write(in Record record, RecordOrigin origin, OutputWriter output);

    /// <summary>The text that the decoder has made of a key or value, or else its bytes.</summary>
    protected static ReadOnlySpan<byte> Shown(PayloadDecoder decoder, ReadOnlySpan<byte> bytes) =>
        decoder.Kind == PayloadKind.Stored ? bytes : DecodedPayload.WithSuffix(decoder.Text, decoder.Suffix.Span, decoder.Window);
}
