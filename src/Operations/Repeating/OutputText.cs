using System.Text;
using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Repeating;

/// <summary>Turns an application's records into text that shows their ids. One thread at a time may use it, and lookups block.</summary>
/// <param name="schemas">The registry; null to leave its formats undecoded.</param>
/// <param name="inputTopic">The topic of the samples.</param>
/// <param name="valueFormat">The format of the samples' values.</param>
public sealed class OutputText(ISchemaLookup? schemas, string inputTopic, PayloadFormat valueFormat)
{
    // The caller's limit for topics bounds it.
    private readonly Dictionary<string, PayloadDecoder[]> _decoders = [];
    private readonly StringBuilder _text = new();

    /// <summary>The key, the value and the header values, both as stored and decoded.</summary>
    /// <exception cref="RegistryClientException">The registry cannot be asked.</exception>
    public string Of(in Record record, string topic)
    {
        _text.Clear();
        Append(record.Key);
        Append(record.Value);
        foreach (RecordHeaderView header in record.Headers)
        {
            Append(header.Value);
        }

        foreach (PayloadDecoder decoder in DecodersOf(topic))
        {
            decoder.Decode(record);
            if (decoder.Kind != PayloadKind.Stored)
            {
                Append(decoder.Text);
            }

            // The remaining decoders would repeat a value that exactly fits the schema of its id.
            bool fitsItsSchema = decoder is { IsKey: false, Kind: PayloadKind.Schema, Id: not null, Suffix.IsEmpty: true };
            if (fitsItsSchema && valueFormat != PayloadFormat.Unprefixed)
            {
                break;
            }
        }

        return _text.ToString();
    }

    /// <summary>A record's value, decoded if it has a schema.</summary>
    public string ValueOf(in Record record, string topic)
    {
        foreach (PayloadDecoder decoder in DecodersOf(topic).Where(each => !each.IsKey))
        {
            decoder.Decode(record);
            if (decoder.Kind != PayloadKind.Stored)
            {
                return Encoding.UTF8.GetString(decoder.Text);
            }
        }

        return Encoding.UTF8.GetString(record.Value);
    }

    private void Append(ReadOnlySpan<byte> bytes) => _text.AppendLine(Encoding.UTF8.GetString(bytes));

    private PayloadDecoder[] DecodersOf(string topic)
    {
        if (_decoders.TryGetValue(topic, out PayloadDecoder[]? known))
        {
            return known;
        }

        // Short unprefixed values may look like text, which is not decoded without this format.
        PayloadFormat bare = valueFormat == PayloadFormat.Unprefixed ? PayloadFormat.Unprefixed : PayloadFormat.Auto;
        _decoders[topic] =
        [
            new(schemas, topic, isKey: true, PayloadFormat.Auto) { TrustsSchemaIds = true },
            new(schemas, topic, isKey: false, PayloadFormat.Auto) { TrustsSchemaIds = true },
            new(schemas, topic, isKey: false, bare),

            // Retry and dead-letter topics hold inputs, which may have no schema id.
            new(schemas, inputTopic, isKey: false, bare),
        ];
        return _decoders[topic];
    }
}
