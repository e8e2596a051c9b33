using Compat.Schemas.Serdes;

namespace Compat.Operations.Redrive;

/// <summary>How a dead letter holds the original's key or value.</summary>
public enum PartEncoding
{
    /// <summary>JSON, which is sent as it is written.</summary>
    Json,

    /// <summary>The content of a string, or the bytes of a header.</summary>
    Text,

    /// <summary>Base 64 in a string or a header.</summary>
    Base64,
}

/// <summary>
/// Where a team's own dead letters have their original. Each place is <c>header.NAME</c>, or a field of the JSON value such as
/// <c>original.topic</c>. Without a place, the dead letter's own key, value or headers are sent.
/// </summary>
public sealed record LetterEnvelope
{
    /// <summary>The names of <see cref="PartEncoding"/>, for help and errors.</summary>
    public const string Encodings = "json, text or base64";

    /// <summary>The place of the original's topic.</summary>
    public string? TopicFrom { get; init; }

    /// <summary>The place of its key.</summary>
    public string? KeyFrom { get; init; }

    /// <summary>Null if the key is no string, so that it needs no decision.</summary>
    public PartEncoding? KeyAs { get; init; }

    /// <summary>The place of its value.</summary>
    public string? ValueFrom { get; init; }

    /// <summary>Null if the value is no string.</summary>
    public PartEncoding? ValueAs { get; init; }

    /// <summary>The field with its headers: an object, or a list of names and values.</summary>
    public string? HeadersFrom { get; init; }

    /// <summary>Null if no header's value is a string.</summary>
    public PartEncoding? HeadersAs { get; init; }

    /// <summary>Decodes an envelope that has a schema; null without a registry.</summary>
    public ISchemaLookup? Schemas { get; init; }

    internal bool IsUsed => (TopicFrom ?? KeyFrom ?? ValueFrom ?? HeadersFrom) is not null;

    /// <summary>The encoding of a name; null if there is none.</summary>
    public static PartEncoding? FindEncoding(string name) => name switch
    {
        "json" => PartEncoding.Json,
        "text" => PartEncoding.Text,
        "base64" => PartEncoding.Base64,
        _ => null,
    };

    internal string? FindConflict(RedriveOptions options) => this switch
    {
        { KeyAs: not null, KeyFrom: null } => "--key-as needs --key-from",
        { ValueAs: not null, ValueFrom: null } => "--value-as needs --value-from",
        { HeadersAs: not null, HeadersFrom: null } => "--headers-as needs --headers-from",
        { IsUsed: false } => null,
        _ when options.Headers is not null => "--headers reads a framework's format, so leave out --topic-from, --key-from, --value-from and --headers-from",
        { TopicFrom: null } when options.To is null => "the records need a destination; add --topic-from or --to",
        _ => null,
    };
}
