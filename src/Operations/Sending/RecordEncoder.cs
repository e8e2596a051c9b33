using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>
/// Encodes the keys and values that name a schema. Each schema is looked up once, so all records get the same version. Lookups block, and
/// one thread at a time may use it.
/// </summary>
public sealed class RecordEncoder(RemoteSchemas registry, string topic)
{
    private const int MaxSchemas = 1000;
    private const int InvalidNameStatus = 422;

    private readonly Dictionary<string, NumberedSchema> _schemas = [];
    private readonly PayloadEncoder _encoder = new(ValueSyntax.JsonOrString);

    /// <summary>Replaces the text of a key or value that names a schema by its stored form.</summary>
    /// <exception cref="LineException">The schema does not exist, or the text does not fit it.</exception>
    /// <exception cref="RegistryClientException">The registry cannot be asked, or refuses to answer.</exception>
    public void Encode(RecordLine record)
    {
        Encode(record, record.Key, isKey: true);
        Encode(record, record.Value, isKey: false);
    }

    private void Encode(RecordLine record, LinePart part, bool isKey)
    {
        if ((part.SchemaId ?? part.Subject) is not { } schemaName || part.Bytes is not { } text)
        {
            return;
        }

        string name = isKey ? "key" : "value";
        try
        {
            NumberedSchema found = Find(part, isKey);
            if (_encoder.Encode(found.Schema, text.Span, part.Message) is { } payload)
            {
                part.Bytes = WireFormat.WithPrefix(found.Id, payload.Span);
            }
            else
            {
                part.Bytes = null;
            }
        }
        catch (Exception e) when (e is SchemaException || (e is RegistryClientException refusal && IsWrongName(refusal)))
        {
            string kind = part.SchemaId is null ? "subject" : "schema";
            string reason = $"The {name} cannot be serialized with the {kind} {SchemaJson.Quote(schemaName)}. {e.Message}";
            throw new LineException(record.Line, reason);
        }

        // A consumer would prefer an id in a copied header to the one before the payload.
        if (record.Headers is { } headers)
        {
            record.Headers = Array.FindAll(headers, header => header.Key != $"__{name}_schema_id");
        }
    }

    private static bool IsWrongName(RegistryClientException refusal) => refusal.IsNotFound || refusal.Status == InvalidNameStatus;

    private NumberedSchema Find(LinePart part, bool isKey)
    {
        string key = $"{part.SchemaId} {part.Subject}";
        if (_schemas.TryGetValue(key, out NumberedSchema? found))
        {
            return found;
        }

        if (_schemas.Count >= MaxSchemas)
        {
            throw new SchemaException($"One request may use at most {MaxSchemas} schemas.");
        }

        RemoteSchema schema = Fetch(part, isKey);
        if (schema.Id <= 0)
        {
            throw new SchemaException("It has no id.");
        }

        found = new NumberedSchema(registry.Parse(schema), schema.Id);
        _schemas[key] = found;
        return found;
    }

    private RemoteSchema Fetch(LinePart part, bool isKey)
    {
        RegistryClient client = registry.Client;
        if (part.SchemaId is not { } id)
        {
            return client.Get(part.Subject!, RegistryClient.Latest);
        }

        if (int.TryParse(id, out int number))
        {
            return client.Get(new SchemaId(number), part.Subject ?? WireFormat.SubjectOf(topic, isKey));
        }

        return client.Get(new SchemaId(0, id), subject: null) with { Id = client.NumberOf(id, out _) };
    }

    private sealed record NumberedSchema(ParsedSchema Schema, int Id);
}
