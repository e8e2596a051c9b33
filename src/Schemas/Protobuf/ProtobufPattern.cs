using System.Buffers;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Values;
using Compat.Schemas.Values;

namespace Compat.Schemas.Protobuf;

/// <summary>
/// Compares a partial message with a decoded one. It writes the pattern's values over the message's and encodes the result. The pattern
/// matches if that changes nothing, so it takes every form that the encoder takes. An instance serves one comparison.
/// </summary>
internal sealed class ProtobufPattern(ProtobufSchema schema, string? messageName)
{
    private bool _hasOtherShape;

    private Message Root => MessageIndexes.Write(new ProtoWriter(), schema.Files.Effective, messageName);

    /// <summary>Why the message cannot have the pattern's fields; null if it can. Unlike a comparison, this also checks unset fields.</summary>
    /// <param name="pattern">The pattern.</param>
    /// <param name="budget">A part that it cannot pay for counts as fitting.</param>
    public string? FindMisfit(JsonValue pattern, FormBudget budget) => FindMisfit(Root, pattern, budget);

    /// <exception cref="SchemaException">The pattern does not fit the message.</exception>
    public bool Matches(JsonValue pattern, JsonValue actual)
    {
        JsonValue merged = JsonValue.WrittenBy(json => Merge(json, Root, pattern, actual));
        var payload = new ArrayBufferWriter<byte>();
        schema.EncodeAs(ValueForm.Either, SchemaJson.Parse(merged.ToJson(JsonStyle.AsWritten), "The value"), payload, messageName);
        return !_hasOtherShape && JsonValue.WrittenBy(json => schema.DecodeAs(ValueForm.Logical, payload.WrittenSpan, json)).IsSameAs(actual);
    }

    private static string NoField(Message type, JsonValue member) => $"The message {type.FullName} has no field {SchemaJson.Quote(member.Name)}.";

    private string? FindMisfit(Message? type, JsonValue pattern, FormBudget budget)
    {
        if (type is null || WellKnown.Of(type) is not null || pattern.Kind == JsonValueKind.Null)
        {
            return null;
        }

        if (!budget.TrySpend(FormBudget.StepsOfVisit * (1L + pattern.Children.Length)))
        {
            return null;
        }

        return pattern.IsObject
            ? pattern.Children.Select(member => FindMisfitOfField(type, member, budget)).FirstOrDefault(problem => problem is not null)
            : $"The message {type.FullName} needs an object.";
    }

    private string? FindMisfitOfField(Message type, JsonValue member, FormBudget budget)
    {
        if (schema.Files.FieldsOf(type, ValueForm.Either).Find(member.Name) is not { } field)
        {
            return NoField(type, member);
        }

        var content = (field.MapEntry?.Value ?? field).Type as Message;
        bool isCollection = field.MapEntry is null ? field.IsRepeated && member.IsArray : member.IsObject;
        JsonValue[] values = isCollection ? member.Children : [member];
        return budget.TrySpend(values.Length)
            ? values.Select(value => FindMisfit(content, value, budget)).FirstOrDefault(problem => problem is not null)
            : null;
    }

    private void Merge(Utf8JsonWriter json, Message? type, JsonValue pattern, JsonValue actual)
    {
        if (actual.Contains(pattern))
        {
            Copy(json, actual);
        }
        else if (type is not null && WellKnown.Of(type) is null && pattern.IsObject && actual.IsObject)
        {
            MergeFields(json, type, pattern, actual);
        }
        else
        {
            Copy(json, pattern);
        }
    }

    private void MergeFields(Utf8JsonWriter json, Message type, JsonValue pattern, JsonValue actual)
    {
        var fields = schema.Files.FieldsOf(type, ValueForm.Either);
        Dictionary<Field, JsonValue> wanted = [];
        foreach (JsonValue member in pattern.Children)
        {
            Field field = fields.Find(member.Name) ?? throw new SchemaException(NoField(type, member));
            wanted[field] = member;
        }

        json.WriteStartObject();
        foreach (JsonValue member in actual.Children)
        {
            json.WritePropertyName(member.Name);
            if (fields.Find(member.Name) is { } field && wanted.Remove(field, out JsonValue? value))
            {
                MergeField(json, field, value, member);
            }
            else
            {
                Copy(json, member);
            }
        }

        json.WriteEndObject();

        // The remaining fields are not set, and only null stands for that.
        _hasOtherShape |= wanted.Values.Any(value => value.Kind != JsonValueKind.Null);
    }

    private void MergeField(Utf8JsonWriter json, Field field, JsonValue pattern, JsonValue actual)
    {
        if (field.MapEntry is { } entry && pattern.IsObject)
        {
            MergeMap(json, entry.Value.Type as Message, pattern, actual);
        }
        else if (field.IsRepeated && pattern.IsArray && actual.IsArray)
        {
            MergeList(json, field.Type as Message, pattern, actual);
        }
        else
        {
            Merge(json, field.Type as Message, pattern, actual);
        }
    }

    private void MergeMap(Utf8JsonWriter json, Message? type, JsonValue pattern, JsonValue actual)
    {
        _hasOtherShape |= pattern.Children.Any(entry => actual[entry.Name] is null);
        json.WriteStartObject();
        foreach (JsonValue entry in actual.Children)
        {
            json.WritePropertyName(entry.Name);
            Merge(json, type, pattern[entry.Name] ?? entry, entry);
        }

        json.WriteEndObject();
    }

    private void MergeList(Utf8JsonWriter json, Message? type, JsonValue pattern, JsonValue actual)
    {
        _hasOtherShape |= pattern.Children.Length != actual.Children.Length;
        json.WriteStartArray();
        foreach ((JsonValue wanted, JsonValue item) in pattern.Children.Zip(actual.Children))
        {
            Merge(json, type, wanted, item);
        }

        json.WriteEndArray();
    }

    private static void Copy(Utf8JsonWriter json, JsonValue value) => json.WriteRawValue(value.ToJson(JsonStyle.AsWritten), skipInputValidation: true);
}
