using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Registry;

/// <summary>Decodes what it can of any topic. Each reason for leaving bytes as they are is reported once.</summary>
internal sealed class LenientDecoder(ISchemaLookup? schemas, string topic, FormatOptions formats, Action<string> warn)
{
    private const int MaxWarnings = 20;

    private readonly HashSet<string> _reasons = [];
    private bool _hasPrefixedValue;
    private string? _firstUnprefixedValue;

    public PayloadDecoder Key { get; } = new(schemas, topic, isKey: true, formats.Key);

    public PayloadDecoder Value { get; } = new(schemas, topic, isKey: false, formats.Value);

    /// <summary>The number of keys and values for which a reason was found.</summary>
    public long Undecoded { get; private set; }

    /// <summary>Whether the registry was unreachable or refused a request.</summary>
    public bool RegistryHasFailed { get; private set; }

    /// <summary>The place of the first value that was decoded without a schema id, if other values have one.</summary>
    public string? MissingIdAt => _hasPrefixedValue ? _firstUnprefixedValue : null;

    /// <summary>Leaves the results in <see cref="Key"/> and <see cref="Value"/>.</summary>
    public void Decode(in Record record, TopicPartition partition)
    {
        Decode(Key, record, partition);
        Decode(Value, record, partition);
        _hasPrefixedValue |= Value is { Kind: PayloadKind.Schema, Id: not null };
        if (Value is { Kind: PayloadKind.Schema, Id: null })
        {
            _firstUnprefixedValue ??= $"{partition.Partition}@{record.Offset}";
        }
    }

    private void Decode(PayloadDecoder decoder, in Record record, TopicPartition partition)
    {
        string? reason;
        try
        {
            decoder.Decode(record);

            // Keys without a schema are the normal case.
            bool lacksId = schemas is not null && decoder == Value && decoder.Kind == PayloadKind.Stored && !record.IsValueNull;
            reason = decoder.Problem ?? (lacksId ? "It has no schema id." : null);
        }
        catch (RegistryClientException e)
        {
            RegistryHasFailed = true;
            reason = e.Message;
        }

        bool isWanted = schemas is not null || decoder.Format != PayloadFormat.Auto;
        if (reason is not null && isWanted)
        {
            Undecoded++;
            if (_reasons.Count < MaxWarnings && _reasons.Add(reason))
            {
                warn($"the {(decoder == Key ? "key" : "value")} of {partition.Partition}@{record.Offset} is not decoded. {OutputWriter.Escape(reason)}");
            }
        }
    }
}
