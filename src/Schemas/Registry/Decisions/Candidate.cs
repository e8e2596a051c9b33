using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>A request's schema, parsed and in the form that a subject would store.</summary>
internal sealed class Candidate
{
    private const string ValidationAdvice = "To accept the schema as it is, start the broker with "
        + "schema.registry.validate.new.schemas=false, or set validateNewSchemas to false with PUT /config.";

    private Candidate(SchemaContent content, ResolvedSchema input, ParseResult parsed)
    {
        Content = content;
        Input = input;
        Parsed = parsed;
    }

    public SchemaContent Content { get; }

    public ResolvedSchema Input { get; }

    public ParseResult Parsed { get; }

    public ParsedSchema Schema => Parsed.Schema!;

    /// <summary>Whether a subject normalizes a request. An import keeps the text as it is.</summary>
    public static bool Normalizes(RegistryCall call, string subject, SubjectConfig config, SchemaRequest request) =>
        (request.Normalize || config.Normalize == true) && !RegistryModes.TakesIds(call.State.ModeOf(subject));

    /// <summary>Parses a schema, or refuses it with 42201 or 42209.</summary>
    /// <param name="call">The request's run.</param>
    /// <param name="subject">It decides the mode, and the context of references.</param>
    /// <param name="content">The schema as it was sent.</param>
    /// <param name="normalize">Whether to normalize the text and the references.</param>
    /// <param name="isNew">Whether Avro's defaults must fit and all references must be live. Lookups and imports do without.</param>
    public static Candidate Parse(RegistryCall call, string subject, SchemaContent content, bool normalize, bool isNew)
    {
        if (SchemaParser.TypeNamed(content.Type) is not { } type)
        {
            throw new RegistryException(422, 42201, $"Invalid schema type {Errors.Quote(content.Type)}. The valid types are AVRO, JSON and PROTOBUF.");
        }

        if (content.Text.Length > call.Options.MaxRecordBytes)
        {
            throw Errors.TooLarge("schema", call.Options.MaxRecordBytes);
        }

        var input = ResolvedSchema.ForCaller(call, subject, content);
        if (isNew && input.Imports.FirstOrDefault(import => import.IsDeleted) is { } deleted)
        {
            throw Errors.InvalidSchema(
                content.Type, $"No schema reference found for subject {Errors.Quote(deleted.Subject)} and version {deleted.Version}. That version is deleted.");
        }

        ParseResult parsed = call.Work.Parse(input);
        bool isStrict = type == SchemaType.Avro ? isNew : !RegistryModes.TakesIds(call.State.ModeOf(subject));
        if (parsed.Schema is null || (isStrict && parsed.Error is not null))
        {
            bool passesWithoutValidation = type == SchemaType.Avro && parsed.Schema is not null;
            throw Errors.InvalidSchema(content.Type, passesWithoutValidation ? $"{parsed.Error} {ValidationAdvice}" : parsed.Error!);
        }

        return new(
            normalize ? content.With(call.Work.Normalize(input, parsed), Sorted(input.References)) : content.With(parsed.Text, input.References), input, parsed);
    }

    private static SchemaReference[] Sorted(SchemaReference[] references) =>
        [.. references.Distinct().OrderBy(reference => reference.Subject, StringComparer.Ordinal).ThenBy(reference => reference.Version)];
}
