using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;

namespace Compat.Web.Registry.Api;

/// <summary>A successful response. It is written after the store's lock is released.</summary>
internal sealed class Reply
{
    /// <summary>The parts that a large response is sent in, or 1.</summary>
    public int Parts { get; private init; } = 1;

    /// <summary>Writes a part. Null if the response has no body.</summary>
    public Action<JsonBuffer, int>? Write { get; private init; }

    public static Reply NoContent() => new();

    public static Reply Json(Action<JsonBuffer> write) => new() { Write = (json, _) => write(json) };

    /// <summary>The bytes as they are. A schema's bare text has the same media type as JSON.</summary>
    public static Reply Raw(byte[] body) => new() { Write = (json, _) => json.Raw(body) };

    public static Reply Names(List<string> names) => List(names.Count, (json, i) => json.Value(names[i]));

    public static Reply Numbers(List<int> numbers) => List(numbers.Count, (json, i) => json.Value(numbers[i]));

    public static Reply List(int count, Action<JsonBuffer, int> writeItem) => new()
    {
        Parts = count + 2,
        Write = (json, part) =>
        {
            if (part == 0)
            {
                json.Open('[');
            }
            else if (part <= count)
            {
                writeItem(json, part - 1);
            }
            else
            {
                json.Close(']');
            }
        },
    };

    public static Reply Schema(FoundSchema schema, SchemaMembers members) => new() { Write = (json, _) => WriteSchema(json, schema, members) };

    public static void WriteSchema(JsonBuffer json, FoundSchema schema, SchemaMembers members)
    {
        json.Open('{').Member("subject", (members & SchemaMembers.Subject) != 0 ? schema.Subject : null);
        WriteIf(SchemaMembers.Version, "version", schema.Version);
        WriteIf(SchemaMembers.Id, "id", schema.Id);
        json.Member("guid", schema.Content.GuidText).Member("schemaType", schema.Content.Type);
        SchemaReference.Write(json, schema.References);
        json.RawMember("metadata", schema.Content.Metadata?.Json).RawMember("ruleSet", schema.Content.RuleSet?.Json).Name("schema").Value(schema.Text);
        WriteIf(SchemaMembers.MaxId, "maxId", schema.MaxId);
        if (schema.Aliases is not null)
        {
            json.Name("aliases").Values(schema.Aliases);
        }

        if (schema.Timestamp is long timestamp)
        {
            json.Member("ts", timestamp).Member("deleted", schema.IsDeleted);
        }

        json.Close('}');

        void WriteIf(SchemaMembers member, string name, int value)
        {
            if ((members & member) != 0)
            {
                json.Member(name, value);
            }
        }
    }
}

/// <summary>The members in which the API's schema objects differ.</summary>
[Flags]
internal enum SchemaMembers
{
    None = 0,
    Subject = 1,
    Version = 2,
    Id = 4,
    MaxId = 8,
    OfVersion = Subject | Version | Id,
}
