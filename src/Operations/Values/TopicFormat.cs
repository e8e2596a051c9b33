using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Values;

/// <summary>What has decided a <see cref="TopicFormat"/>.</summary>
public enum FormatSource
{
    /// <summary>Nothing; text is stored as it is written.</summary>
    None,

    /// <summary>The user's option.</summary>
    Option,

    /// <summary>The topic's subject.</summary>
    Registry,

    /// <summary>The topic's stored records.</summary>
    Records,
}

/// <summary>The user's options for the keys or the values of a topic.</summary>
/// <param name="Format">The format.</param>
/// <param name="Subject">The subject; null for the topic's own.</param>
/// <param name="Message">The Protobuf message.</param>
public readonly record struct FormatChoice(PayloadFormat Format = PayloadFormat.Auto, string? Subject = null, string? Message = null)
{
    /// <summary>Whether the stored records have no say in the format, and are not read.</summary>
    public bool IgnoresStored { get; init; }

    internal bool NamesSchema => Format.NeedsSchema() || Subject is not null;
}

/// <summary>
/// How the keys or the values of a topic are encoded. Stored records are judged by <see cref="PayloadDecoder"/>, so writers agree with
/// readers. One thread at a time may encode with it.
/// </summary>
public sealed class TopicFormat
{
    private PayloadEncoder? _encoder;

    private TopicFormat(PayloadFormat format, FormatSource source)
    {
        Format = format;
        Source = source;
    }

    /// <summary>The format. <see cref="PayloadFormat.Auto"/> without a <see cref="Schema"/> stores text as it is written.</summary>
    public PayloadFormat Format { get; }

    /// <summary>What has decided.</summary>
    public FormatSource Source { get; }

    /// <summary>The schema; null if the format has none.</summary>
    public ParsedSchema? Schema { get; private init; }

    /// <summary>The schema's number in the registry.</summary>
    public int SchemaId { get; private init; }

    /// <summary>The schema's subject; null if only the stored records name the schema.</summary>
    public string? Subject { get; private init; }

    /// <summary>The Protobuf message; null for the file's first.</summary>
    public string? Message { get; private init; }

    /// <summary>Why new records may not match the stored ones; null if nothing suggests that.</summary>
    public string? Doubt { get; private init; }

    /// <summary>Whether the stored records are text although the topic has a subject.</summary>
    public bool HoldsText { get; private init; }

    /// <summary>Whether the stored bytes begin with the schema id.</summary>
    public bool HasPrefix => Schema is not null && Format != PayloadFormat.Unprefixed;

    /// <summary>A phrase such as "Avro with schema 3 of orders-value".</summary>
    public string Description
    {
        get
        {
            if (Schema is null)
            {
                return Format == PayloadFormat.Auto ? PayloadFormat.Text.Name() : Format.Name();
            }

            string language = Schema.Type == SchemaType.Json ? "JSON" : Schema.Type.ToString();
            string owner = Subject is null ? "" : $" of {Subject}";
            return $"{(HasPrefix ? "" : "unprefixed ")}{language} with schema {SchemaId}{owner}";
        }
    }

    /// <summary>Decides by the user's choice, then by the topic's subject, then by the stored records. Lookups block.</summary>
    /// <exception cref="SchemaException">The choice needs a schema and there is none, or the schema is invalid.</exception>
    /// <exception cref="RegistryClientException">The registry cannot be asked, or refuses to answer.</exception>
    public static TopicFormat Decide(
        RemoteSchemas? registry, string topic, bool isKey, FormatChoice choice = default, StoredSample? stored = null)
    {
        if (choice.Format.IsPlain())
        {
            return choice.Subject is null
                ? new TopicFormat(choice.Format, FormatSource.Option)
                : throw new SchemaException($"The format {choice.Format.Name()} uses no schema. Leave out one of the two.");
        }

        string subject = choice.Subject ?? WireFormat.SubjectOf(topic, isKey);
        string storedParts = $"The stored {(isKey ? "keys" : "values")} of {topic}";
        SubjectSchema? latest = registry?.FetchLatest(subject);
        var decoder = new PayloadDecoder(registry, topic, isKey, PayloadFormat.Auto) { Subject = subject, Message = choice.Message };
        var evidence = new FormatEvidence(stored, decoder);
        if (latest is not null)
        {
            return OfSubject(latest, subject, choice, evidence, storedParts);
        }

        if (choice.Subject is null && choice.Format != PayloadFormat.Unprefixed && evidence.Decoded is [.., { Id: { } id } newest])
        {
            bool isMixed = evidence.Decoded.Exists(other => other.Schema.Name != newest.Schema.Name || other.Message != newest.Message);
            return new TopicFormat(choice.Format, FormatSource.Records)
            {
                Schema = newest.Schema,
                SchemaId = id.Guid is null ? id.Number : registry!.Client.NumberOf(id.Guid, out _),
                Message = choice.Message ?? newest.Message,
                Doubt = isMixed && choice.Message is null ? $"{storedParts} have several types." : null,
            };
        }

        if (choice.NamesSchema)
        {
            throw new SchemaException(registry is null ? "No schema registry is in use." : RemoteSchemas.MissingSubject(subject));
        }

        return new TopicFormat(PayloadFormat.Auto, FormatSource.None) { Doubt = DoubtOfText(evidence, storedParts, registry is not null) };
    }

    /// <summary>The stored bytes of a text; null for Avro's null.</summary>
    /// <exception cref="SchemaException">The text does not fit.</exception>
    public byte[]? Encode(ReadOnlySpan<byte> text, ValueSyntax syntax = ValueSyntax.JsonOrString)
    {
        if (Schema is null)
        {
            return PlainFormats.Encode(Format, text);
        }

        _encoder ??= new PayloadEncoder();
        return _encoder.Encode(Schema, text, Message, syntax, Format.Form()) is { } payload ? Frame(payload.Span) : null;
    }

    /// <summary>The stored bytes of what <see cref="PayloadEncoder"/> has encoded with the <see cref="Schema"/>.</summary>
    public byte[] Frame(ReadOnlySpan<byte> payload) =>
        HasPrefix ? WireFormat.WithPrefix(SchemaId, payload) : WireFormat.WithoutPrefix(Schema!.Type, payload);

    private static TopicFormat OfSubject(
        SubjectSchema latest, string subject, FormatChoice choice, FormatEvidence evidence, string storedParts)
    {
        bool omitsPrefix = evidence.IsUnprefixed && choice.Format != PayloadFormat.AvroJson;
        FormatSource found = omitsPrefix ? FormatSource.Records : FormatSource.Registry;
        List<string?> messages =
            [.. evidence.Decoded.Where(each => each.Schema.Name == latest.Schema.Name).Select(each => each.Message).Distinct()];
        string? doubt = null;
        if (omitsPrefix && choice.Format != PayloadFormat.Unprefixed && !evidence.IsMostlyDecoded)
        {
            doubt = $"{storedParts} fit the schema of {subject} only in part. Those that fit have no schema id.";
        }
        else if (omitsPrefix && choice.Format != PayloadFormat.Unprefixed && evidence.HasEarlierSchema)
        {
            doubt = $"{storedParts} have an earlier schema of {subject}, and no schema id would tell consumers of the latest one.";
        }
        else if (choice.Message is null && messages.Count(name => name is not null) > 1)
        {
            doubt = $"{storedParts} have several Protobuf messages.";
        }

        return new TopicFormat(omitsPrefix ? PayloadFormat.Unprefixed : choice.Format, choice.NamesSchema ? FormatSource.Option : found)
        {
            Schema = latest.Schema,
            SchemaId = latest.Id,
            Subject = subject,
            Message = choice.Message ?? (messages is [var only] ? only : null),
            Doubt = doubt,
            HoldsText = evidence.IsText,
        };
    }

    private static string? DoubtOfText(FormatEvidence evidence, string storedParts, bool hasRegistry)
    {
        if (evidence.HasUndecodedIds && !hasRegistry)
        {
            return $"{storedParts} seem to have schema ids, but no schema registry is in use.";
        }

        return evidence.IsUnknownBinary ? $"{storedParts} are binary. Choose their format." : null;
    }
}
