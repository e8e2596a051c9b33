using System.Text;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Records;

/// <summary>A decoded key or value. The default stands for one that is not decoded.</summary>
public readonly ref struct DecodedPayload
{
    /// <summary>The schema, if one has decoded it.</summary>
    public SchemaId? Id { get; init; }

    /// <summary>The user's choice.</summary>
    public PayloadFormat Format { get; init; }

    /// <summary>JSON that can be encoded again with the schema or format; empty if there is none.</summary>
    public ReadOnlySpan<byte> Json { get; init; }

    /// <summary>What it means, if <see cref="Json"/> does not show that.</summary>
    public ReadOnlySpan<byte> Logical { get; init; }

    /// <summary>The Protobuf message.</summary>
    public string? MessageName { get; init; }

    /// <summary>The bytes after the decoded value.</summary>
    public ReadOnlySpan<byte> Suffix { get; init; }

    /// <summary>The suffix as a window of Kafka Streams.</summary>
    public string? Window { get; init; }

    /// <summary>Whether encoding <see cref="Json"/> would not give the stored bytes.</summary>
    public bool IsLossy { get; init; }

    /// <summary>A decoded text for people, followed by its window or its unread bytes.</summary>
    public static ReadOnlySpan<byte> WithSuffix(ReadOnlySpan<byte> text, ReadOnlySpan<byte> suffix, string? window)
    {
        if (suffix.IsEmpty)
        {
            return text;
        }

        byte[] joined = [.. text, .. Encoding.UTF8.GetBytes(window is null ? $" + 0x{Convert.ToHexStringLower(suffix)}" : $" @ {window}")];
        return joined;
    }
}
