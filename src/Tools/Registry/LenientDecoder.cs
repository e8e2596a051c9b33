using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Registry;

/// <summary>Decodes what it can of any topic. Each reason for leaving bytes as they are is reported once.</summary>
internal sealed class LenientDecoder(ISchemaLookup schemas, OutputWriter error)
{
    private const int MaxWarnings = 20;

    private readonly HashSet<string> _reasons = [];

    public RecordDecoder Key { get; } = new(schemas, isKey: true);

    public RecordDecoder Value { get; } = new(schemas, isKey: false);

    /// <summary>The number of keys and values for which a reason was found.</summary>
    public long Undecoded { get; private set; }

    /// <summary>Whether the registry was unreachable or refused a request.</summary>
    public bool RegistryHasFailed { get; private set; }

    /// <summary>Leaves the results in <see cref="Key"/> and <see cref="Value"/>.</summary>
    public void Decode(in Record record, TopicPartition partition)
    {
        Decode(Key, record, partition);
        Decode(Value, record, partition);
    }

    private void Decode(RecordDecoder decoder, in Record record, TopicPartition partition)
    {
        string? reason;
        try
        {
            // Keys without a schema are the normal case.
            reason = decoder.TryDecode(record, partition.Topic) || decoder == Key || record.IsValueNull ? null : "It has no schema id.";
        }
        catch (Exception e) when (e is SchemaException or RegistryClientException)
        {
            RegistryHasFailed |= e is RegistryClientException;
            reason = e.Message;
        }

        if (reason is not null)
        {
            Undecoded++;
            if (_reasons.Count < MaxWarnings && _reasons.Add(reason))
            {
                error.WriteLine($"compat read: the {(decoder == Key ? "key" : "value")} of {partition.Partition}@{record.Offset} is not decoded. {OutputWriter.Escape(reason)}");
            }
        }
    }
}
