using System.Buffers;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Compares a partial value with a decoded one. The encoder reads each scalar, so both take the same forms.</summary>
/// <param name="form">The form of the pattern. The decoded value has the underlying form.</param>
internal sealed class AvroPattern(ValueForm form)
{
    /// <exception cref="SchemaException">The pattern does not fit the type.</exception>
    public bool Matches(AvroType type, JsonValue pattern, JsonValue actual) => type.Kind switch
    {
        AvroKind.Union => MatchesBranch(type, pattern, actual),
        AvroKind.Record when pattern.IsObject => MatchesFields(type, pattern, actual),
        AvroKind.Map when pattern.IsObject =>
            pattern.Children.All(entry => actual[entry.Name] is { } found && Matches(type.Element, entry, found)),
        AvroKind.Array when pattern.IsArray => pattern.Children.Length == actual.Children.Length
            && pattern.Children.Zip(actual.Children).All(pair => Matches(type.Element, pair.First, pair.Second)),
        _ => Normalize(type, actual, ValueForm.Underlying).IsSameAs(Normalize(type, pattern, form)),
    };

    public static string NoField(AvroType record, JsonValue member) => $"The {record} has no field {SchemaJson.Quote(member.Name)}.";

    /// <summary>The value as the decoder would show it.</summary>
    /// <exception cref="SchemaException">It does not fit the type.</exception>
    public static JsonValue Normalize(AvroType type, JsonValue value, ValueForm formOfValue)
    {
        var payload = new ArrayBufferWriter<byte>();
        new AvroEncoder(payload, formOfValue).Encode(type, value);
        return JsonValue.WrittenBy(json => AvroDecoder.Decode(type, payload.WrittenSpan, json, ValueForm.Logical));
    }

    private bool MatchesFields(AvroType record, JsonValue pattern, JsonValue actual)
    {
        // Every member is compared, so that a difference does not hide a misspelt name.
        bool isMatch = true;
        foreach (JsonValue member in pattern.Children)
        {
            int position = record.PositionOf(member.Name);
            if (position < 0)
            {
                throw new SchemaException(NoField(record, member));
            }

            isMatch &= Matches(record.Fields[position].Type, member, actual[member.Name]!);
        }

        return isMatch;
    }

    private bool MatchesBranch(AvroType union, JsonValue pattern, JsonValue actual)
    {
        JsonValue content = actual.IsObject ? actual.Children[0] : actual;
        AvroType branch = union.Branches[union.PositionOf(actual.IsObject ? content.Name : "null")];
        if (pattern is { IsObject: true, Children: [var named] } && union.PositionOf(named.Name) >= 0)
        {
            return named.Name == branch.FullName && Matches(branch, named, content);
        }

        if (pattern.Kind == JsonValueKind.Null || branch.Kind == AvroKind.Null)
        {
            return pattern.Kind == actual.Kind;
        }

        try
        {
            return Matches(branch, pattern, content);
        }
        catch (SchemaException) when (Array.Exists(union.Branches, other => other != branch && MayFit(other, pattern)))
        {
            return false;
        }
    }

    private static bool MayFit(AvroType type, JsonValue pattern) => type.Kind == AvroKind.Record && pattern.IsObject
        ? pattern.Children.All(member => type.PositionOf(member.Name) >= 0)
        : type.HasFormOf(pattern) || type.Logical.Kind != LogicalKind.None;
}
