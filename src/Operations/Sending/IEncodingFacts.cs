namespace Compat.Operations.Sending;

/// <summary>What the registry and the stored records say about a topic's keys or values.</summary>
internal readonly record struct TopicEncoding(bool HasSchema, bool HasSubject, bool IsUnprefixed, bool HoldsText);

/// <summary>What a schema id in the input means in this registry.</summary>
internal enum IdStanding
{
    /// <summary>The registry lacks it.</summary>
    Unknown,

    /// <summary>Its schema does not explain the bytes.</summary>
    Misfit,

    /// <summary>It belongs neither to the topic nor to the record's origin.</summary>
    Unrelated,
    Related,
}

/// <summary>
/// The facts that <see cref="EncodingRules"/> reads about one key or value. They are read on demand, because a write that states its
/// format must work without the registry and without the right to read.
/// </summary>
internal interface IEncodingFacts
{
    TopicEncoding Topic { get; }

    bool HasGivenSchema { get; }

    bool HasRegistry { get; }

    /// <summary>The id that the record names beside its JSON.</summary>
    IdStanding NamedId { get; }

    /// <summary>The id at the start of the bytes.</summary>
    IdStanding PrefixId { get; }

    /// <summary>Whether the topic's schema explains all bytes without an id, whatever JSON an export has beside them.</summary>
    bool FitsTopicWithoutId { get; }

    /// <summary>Whether a schema decodes all serialized bytes, and gives the record's JSON if it has any.</summary>
    bool FitsWithoutId(SchemaOrigin schema);

    /// <summary>The same for the bytes after the id.</summary>
    bool FitsAfterId(SchemaOrigin schema);
}
