using System.Text;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>A version as a response shows it. It stays valid after the store's lock is released.</summary>
public sealed class FoundSchema
{
    internal FoundSchema(SchemaVersion version, bool isDated = true)
    {
        Subject = version.Subject;
        Version = version.Number;
        Id = version.Id;
        Content = version.Content;
        Text = Content.Text;
        References = Content.References;
        Timestamp = isDated ? version.Timestamp : null;
        IsDeleted = version.IsDeleted;
    }

    /// <summary>With its context, outside the default one.</summary>
    public string Subject { get; }

    /// <summary>The number within the subject.</summary>
    public int Version { get; }

    /// <summary>The id within the context.</summary>
    public int Id { get; }

    /// <summary>The schema as it is stored.</summary>
    public SchemaContent Content { get; private set; }

    /// <summary>The references in the format that the request asked for.</summary>
    public SchemaReference[] References { get; private set; }

    /// <summary>The schema in the format that the request asked for, as UTF-8.</summary>
    public byte[] Text { get; private set; }

    /// <summary>The record's time. Null if the response repeats the request's own schema, which Confluent's registry sends without time and deletion.</summary>
    public long? Timestamp { get; }

    /// <summary>Whether the version is soft-deleted.</summary>
    public bool IsDeleted { get; }

    /// <summary>The highest id of the context, for a search by id.</summary>
    public int MaxId { get; internal init; }

    /// <summary>The subject's aliases, if the request asked for them and there are any.</summary>
    public IReadOnlyList<string>? Aliases { get; internal init; }

    /// <summary>For the format <c>qualified</c>, adds the context to the subjects of <see cref="References"/>.</summary>
    /// <param name="format">The request's <c>referenceFormat</c>.</param>
    /// <param name="changesGuid">Whether the GUID becomes that of a schema with these references. Confluent's registry does that for a version, but not for an id.</param>
    public FoundSchema WithReferenceFormat(string? format, bool changesGuid)
    {
        if (format == "qualified" && SubjectNames.IsQualified(Subject))
        {
            References = Array.ConvertAll(References, reference => reference with { Subject = SubjectNames.Resolve(Subject, reference.Subject) });
            Content = changesGuid ? Content.With(Content.Text, References) : Content;
        }

        return this;
    }

    /// <summary>Changes <see cref="Text"/> to a format such as <c>serialized</c>. An empty format keeps the stored text.</summary>
    public FoundSchema InFormat(RegistryCall call, string? format)
    {
        // Clients ask for this format whatever the type, and must also get a schema that no parser here accepts.
        if (string.IsNullOrWhiteSpace(format) || (format == "serialized" && Content.Type != "PROTOBUF"))
        {
            return this;
        }

        var input = ResolvedSchema.ForCaller(call, Subject, Content);
        ParseResult parsed = call.Work.Parse(input);
        Text = parsed.Schema is { } schema
            ? (byte[])call.Work.Run("format", [input], () => Encoding.UTF8.GetBytes(schema.TextAs(format)))
            : throw Errors.InvalidSchema(Content.Type, parsed.Error!);
        return this;
    }
}
