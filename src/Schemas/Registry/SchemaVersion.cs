using System.Text.Json;
using Compat.Wire;

namespace Compat.Schemas.Registry;

/// <summary>One version of a subject: the value of a SCHEMA record.</summary>
internal sealed class SchemaVersion(string subject, int number, int id, SchemaContent content)
{
    public string Subject => subject;

    public int Number => number;

    public int Id => id;

    public SchemaContent Content { get; set; } = content;

    /// <summary>Whether it is soft-deleted.</summary>
    public bool IsDeleted { get; set; }

    /// <summary>Whether only a DELETE_SUBJECT record says that it is deleted.</summary>
    public bool IsDeletedWithSubject { get; set; }

    public long Timestamp { get; set; }

    public int RecordBytes { get; set; }

    // Two lists in the order of writing, which SchemaContext keeps. One id can have a version in every subject, so removal must not search.
    public SchemaVersion? OlderWithId { get; set; }

    public SchemaVersion? NewerWithId { get; set; }

    public SchemaVersion? OlderWithGuid { get; set; }

    public SchemaVersion? NewerWithGuid { get; set; }

    /// <summary>Reads a record's value. Returns null if it lacks the id or the schema.</summary>
    public static SchemaVersion? Read(string subject, int number, ReadOnlySpan<byte> value)
    {
        int id = -1;
        string type = "AVRO";
        byte[]? text = null, md5 = null;
        SchemaReference[] references = [];
        SchemaMetadata? metadata = null;
        RuleSet? rules = null;
        bool isDeleted = false;
        var json = new Utf8JsonReader(value);
        json.Read();
        while (json.NextMember(out ReadOnlySpan<byte> name))
        {
            if (name.SequenceEqual("schema"u8))
            {
                text = json.GetUtf8();
            }
            else if (name.SequenceEqual("id"u8))
            {
                id = json.GetInt32();
            }
            else if (name.SequenceEqual("deleted"u8))
            {
                isDeleted = json.GetBoolean();
            }
            else if (name.SequenceEqual("schemaType"u8))
            {
                type = json.ValueTextEquals("AVRO"u8) ? "AVRO" : json.ValueTextEquals("JSON"u8) ? "JSON" : json.ValueTextEquals("PROTOBUF"u8) ? "PROTOBUF" : json.GetString()!;
            }
            else if (name.SequenceEqual("references"u8))
            {
                references = SchemaReference.Read(JsonElement.ParseValue(ref json));
            }
            else if (name.SequenceEqual("metadata"u8))
            {
                metadata = SchemaMetadata.Read(JsonElement.ParseValue(ref json));
            }
            else if (name.SequenceEqual("ruleSet"u8))
            {
                rules = new(JsonElement.ParseValue(ref json));
            }
            else if (name.SequenceEqual("md5"u8))
            {
                md5 = json.GetBytesFromBase64() is { Length: Uuid.Size } bytes ? bytes : null;
            }
        }

        return id < 0 || text is null ? null : new(subject, number, id, new(type, text, references, metadata, rules, md5)) { IsDeleted = isDeleted };
    }

    public byte[] Write(bool isDeleted)
    {
        JsonBuffer json = new JsonBuffer().Open('{').Member("subject", subject).Member("version", number).Member("id", id)
            .Member("md5", Content.StoredMd5 is null ? null : Convert.ToBase64String(Content.StoredMd5)).Member("schemaType", Content.Type);
        SchemaReference.Write(json, Content.References);
        return json.RawMember("metadata", Content.Metadata?.Json).RawMember("ruleSet", Content.RuleSet?.Json)
            .Name("schema").Value(Content.Text).Member("deleted", isDeleted).Close('}').Take();
    }
}
