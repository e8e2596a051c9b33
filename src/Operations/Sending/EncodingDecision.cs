using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

internal enum EncodingAction
{
    Keep,
    Encode,

    /// <summary>Keep the payload, and replace or remove the schema id before it.</summary>
    ReplaceId,

    /// <summary>Encode the JSON that an export has beside the bytes.</summary>
    EncodeDecoded,
    Refuse,
}

internal enum SchemaOrigin
{
    None,

    /// <summary>A schema file or serializer setting that comes with the input.</summary>
    Given,

    /// <summary>The schema of the topic's format.</summary>
    Topic,

    /// <summary>The id or subject that the record names.</summary>
    Record,

    /// <summary>The subject that the record names, or else the topic's. The record's id is discarded.</summary>
    Subject,
}

/// <summary>Why a decision was made. <see cref="EncodingMessages"/> has the text for each.</summary>
internal enum EncodingReason
{
    /// <summary>An option or the record states it.</summary>
    Stated,
    TopicHasSchema,
    TopicHasNoSchema,
    TopicHoldsText,
    RawBesideSchema,
    IdInUnprefixedTopic,
    IdOfOtherRegistry,
    IdOfUnrelatedSubject,
    UnconfirmedId,
    BytesDoNotFit,
}

/// <summary>What to do with one key or value.</summary>
internal readonly record struct EncodingDecision(
    EncodingAction Action, EncodingReason Reason, SchemaOrigin Schema = SchemaOrigin.None, PayloadFormat Format = PayloadFormat.Auto)
{
    /// <summary>Whether the user can allow input that does not fit the schema, which is then stored as written.</summary>
    public bool KeepsMisfit { get; init; }
}
