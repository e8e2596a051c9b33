using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>The key or value column of a console consumer, decoded with the schema that each record names.</summary>
/// <param name="decoder">The decoder.</param>
/// <param name="isKey">Whether it is the key.</param>
/// <param name="idSeparator">What precedes the schema id; null to print no id.</param>
internal sealed class SchemaColumn(RecordDecoder decoder, bool isKey, byte[]? idSeparator)
{
    /// <summary>Null if neither the formatter nor the column's deserializer is one of Confluent's.</summary>
    public static SchemaColumn? Find(IReadOnlyDictionary<string, string> properties, ToolRun run, bool isSchemaFormatter, bool isKey)
    {
        string setting = isKey ? "key.deserializer" : "value.deserializer";
        string? className = properties.GetValueOrDefault(setting);
        if (!ConfluentClasses.Is(className, ConfluentClasses.Deserializer, out _) && !(isSchemaFormatter && (!isKey || string.IsNullOrEmpty(className))))
        {
            return null;
        }

        // A deserializer's own properties have its setting as their prefix.
        var own = new Dictionary<string, string>(properties);
        foreach ((string name, string value) in properties)
        {
            if (name.StartsWith($"{setting}.", StringComparison.Ordinal))
            {
                own[name[(setting.Length + 1)..]] = value;
            }
        }

        var decoder = new RecordDecoder(run.RegistryOfConsole(own), isKey)
        {
            KeepsFieldNames = own.IsTrue("preserve.json.field.name"),
            OmitsOuterBranch = true,
        };
        return new SchemaColumn(decoder, isKey, own.IsTrue("print.schema.ids") ? Encoding.UTF8.GetBytes(own.GetValueOrDefault("schema.id.separator", "\t")) : null);
    }

    /// <exception cref="FormatException">The record has no schema, or does not fit it.</exception>
    public void Decode(in Record record, RecordOrigin origin)
    {
        string problem;
        try
        {
            if (decoder.TryDecode(record, origin.Partition.Topic) || (isKey ? record.IsKeyNull : record.IsValueNull))
            {
                return;
            }

            problem = "Unknown magic byte! It has no schema id. " + (isKey
                ? "For keys that are text, set key.deserializer=org.apache.kafka.common.serialization.StringDeserializer."
                : "compat read --registry prints topics that also have such records.");
        }
        catch (SchemaException e)
        {
            problem = e.Message;
        }

        throw new FormatException($"Error deserializing the {(isKey ? "key" : "value")} of {origin.Partition} at offset {record.Offset}. {problem}");
    }

    /// <summary>Writes the record that was decoded last.</summary>
    public void Write(ReadOnlySpan<byte> nullLiteral, OutputWriter output)
    {
        output.WriteData(decoder.Id is null ? nullLiteral : decoder.Json);
        if (idSeparator is not null)
        {
            output.WriteRaw(idSeparator);
            output.WriteData(decoder.Id is { } id ? Encoding.UTF8.GetBytes(id.ToString()) : nullLiteral);
        }
    }
}
