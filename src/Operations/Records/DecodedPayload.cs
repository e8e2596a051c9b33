using Compat.Schemas.Serdes;

namespace Compat.Operations.Records;

/// <summary>A key or value as its schema decodes it. The default stands for one that is not decoded.</summary>
public readonly ref struct DecodedPayload(SchemaId id, ReadOnlySpan<byte> json)
{
    /// <summary>The schema; null if it is not decoded.</summary>
    public SchemaId? Id { get; } = id;

    /// <summary>The JSON.</summary>
    public ReadOnlySpan<byte> Json { get; } = json;

    /// <summary>The last result of a decoder.</summary>
    public static DecodedPayload Of(RecordDecoder? decoder) => decoder?.Id is { } found ? new(found, decoder.Json) : default;
}
