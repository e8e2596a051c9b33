using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Values;

/// <summary>What a reader makes of the keys or the values of a <see cref="StoredSample"/>.</summary>
internal sealed class FormatEvidence
{
    private int _count;
    private int _texts;
    private int _undecodedIds;

    public FormatEvidence(StoredSample? sample, PayloadDecoder decoder)
    {
        foreach (byte[] batch in sample?.Batches ?? [])
        {
            foreach (Record record in new RecordBatch(batch).Records())
            {
                Note(record, decoder);
            }
        }
    }

    /// <summary>The payloads that a schema has decoded, from the oldest to the newest. Unprefixed ones have no id.</summary>
    public List<(SchemaId? Id, ParsedSchema Schema, string? Message)> Decoded { get; } = [];

    /// <summary>An id that the registry does not know still shows that the topic's producers write a prefix.</summary>
    public bool IsUnprefixed => Decoded.Count > _undecodedIds && Decoded.TrueForAll(payload => payload.Id is null);

    public bool IsMostlyDecoded => Decoded.Count * 2 > _count;

    public bool IsText => _count > 0 && _texts == _count;

    public bool IsUnknownBinary => _count > 0 && _texts == 0 && Decoded.Count == 0;

    public bool HasUndecodedIds => _undecodedIds > 0;

    /// <summary>Whether the newest decoded payload is unprefixed and does not fit the latest schema.</summary>
    public bool HasEarlierSchema { get; private set; }

    private void Note(in Record record, PayloadDecoder decoder)
    {
        ReadOnlySpan<byte> bytes = decoder.BytesOf(record);
        if (bytes.IsEmpty)
        {
            return;
        }

        _count++;
        decoder.Decode(record);
        if (decoder.Schema is { } schema)
        {
            Decoded.Add((decoder.Id, schema, decoder.MessageName));
            HasEarlierSchema = decoder.HasEarlierSchema;
        }
        else if (RecordLineWriter.IsText(bytes))
        {
            _texts++;
        }
        else if (WireFormat.Read(bytes, record.Headers, decoder.IsKey, out _) is { IsPlausible: true })
        {
            _undecodedIds++;
        }
    }
}
