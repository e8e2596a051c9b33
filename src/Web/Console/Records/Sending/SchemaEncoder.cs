using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;

namespace Compat.Web.Console.Records.Sending;

/// <summary>Serializes the keys and values that name a schema. Each schema is looked up once, so all records of a request get the same version.</summary>
internal sealed class SchemaEncoder(CallSchemas registry, string topic)
{
    private const int MaxSchemas = 1000;

    private readonly Dictionary<string, Found> _schemas = [];
    private readonly ArrayBufferWriter<byte> _payload = new();

    /// <summary>Replaces the JSON of a record's key or value by its stored form, if it names a schema.</summary>
    /// <exception cref="LineException">The schema does not exist, or the JSON does not fit it.</exception>
    public void Encode(RecordLine record, bool isKey)
    {
        LinePart part = isKey ? record.Key : record.Value;
        if ((part.Subject ?? part.SchemaId) is null || part.Bytes is not { } json)
        {
            return;
        }

        string name = isKey ? "key" : "value";
        try
        {
            Found found = Find(part, isKey);
            part.Bytes = ProducerRecord.BytesOf(Encode(found, json.Span, part.Message));

            // A consumer would prefer an id in a copied header to the one before the payload.
            record.Headers = record.Headers is null ? null : Array.FindAll(record.Headers, header => header.Key != $"__{name}_schema_id");
        }
        catch (RegistryClientException e) when (!e.IsNotFound && e.Status != 422)
        {
            throw e.Status == 403 ? new ConsoleException(403, "SCHEMA_REGISTRY_ERROR", e.Message) : ConsoleException.Unavailable(e.Message);
        }
        catch (Exception e) when (e is SchemaException or RegistryClientException)
        {
            throw new LineException(record.Line, $"The {name} cannot be serialized with {(part.SchemaId is null ? "the subject" : "the schema")} {SchemaJson.Quote(part.SchemaId ?? part.Subject!)}. {e.Message}");
        }
    }

    private Found Find(LinePart part, bool isKey)
    {
        string key = $"{part.SchemaId} {part.Subject}";
        if (!_schemas.TryGetValue(key, out Found? found))
        {
            RegistryClient client = _schemas.Count < MaxSchemas ? registry.Schemas.Client : throw new SchemaException($"One request may use at most {MaxSchemas} schemas.");
            RemoteSchema schema = part.SchemaId is not { } id ? client.Get(part.Subject!, RegistryClient.Latest)
                : int.TryParse(id, out int number) ? client.Get(new SchemaId(number), part.Subject ?? WireFormat.SubjectOf(topic, isKey))
                : client.Get(new SchemaId(0, id), null);
            _schemas[key] = found = new Found(registry.Schemas.Parse(schema), schema.Id > 0 ? schema.Id : NumberOf(part.SchemaId!));
        }

        return found;
    }

    /// <summary>The number of a schema that is named by its GUID.</summary>
    private int NumberOf(string guid)
    {
        using JsonDocument ids = registry.Send($"/schemas/guids/{ConsoleCall.Escape(guid)}/ids");
        return ids.RootElement.GetArrayLength() > 0 ? ids.RootElement[0].GetProperty("id").GetInt32() : throw new SchemaException("It has no id.");
    }

    private byte[]? Encode(Found found, ReadOnlySpan<byte> json, string? message)
    {
        try
        {
            return Encode(found, SchemaJson.Parse(json, "It"), message);
        }
        catch (SchemaException failure) when (json.TrimStart((byte)' ') is not [(byte)'{' or (byte)'[', ..])
        {
            // A line holds JSON's strings without their quotes.
            try
            {
                return Encode(found, SchemaJson.Parse(new StringBuilder().AppendJsonString(Encoding.UTF8.GetString(json)).ToString(), "It"), message);
            }
            catch (SchemaException)
            {
                throw new SchemaException(failure.Message);
            }
        }
    }

    /// <summary>Avro's null is a null payload, as in Confluent's serializer.</summary>
    private byte[]? Encode(Found found, JsonElement value, string? message)
    {
        _payload.ResetWrittenCount();
        found.Schema.Encode(value, _payload, message);
        return found.Schema.Type == SchemaType.Avro && value.ValueKind == JsonValueKind.Null ? null : WireFormat.WithPrefix(found.Id, _payload.WrittenSpan);
    }

    private sealed class Found(ParsedSchema schema, int id)
    {
        public ParsedSchema Schema => schema;

        public int Id => id;
    }
}
