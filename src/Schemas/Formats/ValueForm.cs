namespace Compat.Schemas.Formats;

/// <summary>How JSON states the values of logical types.</summary>
public enum ValueForm
{
    /// <summary>As their underlying types, as in Avro's JSON encoding and Confluent's tools.</summary>
    Underlying,

    /// <summary>As what they mean: <c>19.99</c>, <c>"2026-01-31"</c>.</summary>
    Logical,

    /// <summary>Input may have either form, and is refused if it could be both. Output is logical.</summary>
    Either,

    /// <summary>For output only: logical, and an optional Avro value names no branch.</summary>
    Brief,
}

/// <summary>What decoding has found besides the JSON.</summary>
/// <param name="UnreadBytes">The bytes after the value.</param>
/// <param name="MessageName">The full name of the Protobuf message, unless it is the only one of its file.</param>
/// <param name="DependsOnForm">Whether the value has parts whose JSON depends on the <see cref="ValueForm"/>.</param>
/// <param name="HasUnknownFields">Whether a Protobuf message has fields that its schema does not declare.</param>
public readonly record struct DecodeResult(int UnreadBytes, string? MessageName, bool DependsOnForm, bool HasUnknownFields = false)
{
    /// <summary>Whether the JSON names a branch that <see cref="ValueForm.Brief"/> leaves out.</summary>
    public bool NamesOptionalBranch { get; init; }
}
