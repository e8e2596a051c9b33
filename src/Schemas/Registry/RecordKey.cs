using System.Text.Json;

namespace Compat.Schemas.Registry;

/// <summary>The key of a record of <c>_schemas</c>.</summary>
/// <param name="Type">The <c>keytype</c>.</param>
/// <param name="Subject">A normalized subject, or the prefix of a context.</param>
/// <param name="Version">The version of a SCHEMA key, otherwise 0.</param>
internal sealed record RecordKey(string Type, string Subject, int Version = 0)
{
    public const string Schema = "SCHEMA";
    public const string Config = "CONFIG";
    public const string Mode = "MODE";
    public const string DeleteSubject = "DELETE_SUBJECT";
    public const string ClearSubject = "CLEAR_SUBJECT";
    public const string Context = "CONTEXT";

    /// <summary>
    /// Other registries skip records of this type, whatever else they hold. With a context in its key and <c>maxId</c> in its value,
    /// such a record keeps the context's highest id after compaction has removed the schema.
    /// </summary>
    public const string Noop = "NOOP";

    /// <summary>Reads a key in any form that a registry has written. Returns null if it has no type, or if a CONTEXT key names no context.</summary>
    public static RecordKey? Read(ReadOnlySpan<byte> key)
    {
        string? type = null;
        string subject = "";
        int version = 0;
        var json = new Utf8JsonReader(key);
        json.Read();
        while (json.NextMember(out ReadOnlySpan<byte> name))
        {
            if (name.SequenceEqual("keytype"u8))
            {
                type = json.ValueTextEquals("SCHEMA"u8) ? Schema : json.GetString();
            }
            else if (name.SequenceEqual("subject"u8))
            {
                subject = json.GetString()!;
            }
            else if (name.SequenceEqual("context"u8))
            {
                subject = SubjectNames.PrefixOf(json.GetString()!);
            }
            else if (name.SequenceEqual("version"u8))
            {
                version = json.GetInt32();
            }
        }

        subject = SubjectNames.Normalize(subject);
        return type is null || (type == Context && !SubjectNames.IsContext(subject)) ? null : new(type, subject, type == Schema ? version : 0);
    }

    /// <summary>The value of a context's CONTEXT record.</summary>
    public static byte[] ContextValue(string prefix) => new JsonBuffer().Open('{').Member("tenant", "default").Member("context", SubjectNames.NameOfContext(prefix)).Close('}').Take();

    public byte[] ToBytes() => Write(new()).Take();

    /// <summary>Writes the form that Confluent's registry writes today.</summary>
    public JsonBuffer Write(JsonBuffer json)
    {
        json.Open('{').Member("keytype", Type);
        return (Type switch
        {
            Schema => json.Member("subject", Subject).Member("version", Version),
            Context => json.Member("tenant", "default").Member("context", SubjectNames.NameOfContext(Subject)),
            Noop => json.Member("context", SubjectNames.NameOfContext(Subject)),
            _ => json.Member("subject", Subject),
        }).Member("magic", Type == Schema ? 1 : 0).Close('}');
    }
}
