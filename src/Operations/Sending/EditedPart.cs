using System.Text;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Schemas.Values;
using Compat.Wire.Records;

namespace Compat.Operations.Sending;

/// <summary>The original of an edited key or value. It keeps the bytes around the edit.</summary>
internal sealed class EditedPart
{
    // The schema id and Protobuf's message index, unless a header has them.
    private readonly byte[] _prefix;

    /// <param name="original">The decoder that has just decoded <paramref name="stored"/>.</param>
    /// <param name="stored">The original record.</param>
    public EditedPart(PayloadDecoder original, in Record stored) =>
        _prefix = original.BytesOf(stored)[..^(original.Suffix.Length + original.BodyOf(stored).Length)].ToArray();

    /// <summary>The stored bytes of an edit. The schema id keeps its form and its place, and JSON stays as it is written.</summary>
    public byte[] Frame(SchemaType type, ReadOnlySpan<byte> encoded, LinePart part)
    {
        ReadOnlySpan<byte> text = part.Bytes.GetValueOrDefault().Span;
        ReadOnlySpan<byte> body = type == SchemaType.Json && IsJsonOf(text, encoded) ? text : WireFormat.WithoutPrefix(type, encoded);
        return [.. _prefix, .. body];
    }

    /// <summary>False for a string whose quotes the encoder has added.</summary>
    private static bool IsJsonOf(ReadOnlySpan<byte> text, ReadOnlySpan<byte> encoded)
    {
        try
        {
            return JsonValue.From(SchemaJson.Parse(text, "It")).ToJson(JsonStyle.AsWritten) == Encoding.UTF8.GetString(encoded);
        }
        catch (SchemaException)
        {
            return false;
        }
    }
}
