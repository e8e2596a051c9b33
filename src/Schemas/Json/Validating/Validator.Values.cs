using System.Text.Json;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Validating;

/// <summary>The keywords for each type of value.</summary>
internal sealed partial class Validator
{
    private static Failure? Unless(bool fits, JsonValue value, Keyword keyword, string problem) => fits ? null : new Failure(value, keyword.Value, problem, keyword.Value);

    private static bool HasType(JsonValue value, string type, Draft draft) => value.Kind switch
    {
        JsonValueKind.Object => type == "object",
        JsonValueKind.Array => type == "array",
        JsonValueKind.String => type == "string",
        JsonValueKind.Null => type == "null",

        // Draft 4 goes by the spelling, so 1.0 is no integer there.
        JsonValueKind.Number => type == "number" || (type == "integer" && (draft == Draft.V4 ? value.IsInteger : value.Number!.IsInteger)),
        _ => type == "boolean",
    };

    private Failure? CheckAnyValue(Subschema schema, Keyword keyword, JsonValue value)
    {
        if (keyword.Name != "type")
        {
            return keyword.Name == "enum"
                ? Unless(keyword.Set.Contains(value), value, keyword, "must be one of")
                : Unless(keyword.Value.IsSameAs(value), value, keyword, "must be");
        }

        bool fits = keyword.Value.IsString && HasType(value, keyword.Value.Text, schema.Draft);
        _budget.Spend(keyword.Value.Children.Length);
        foreach (JsonValue type in keyword.Value.Children)
        {
            fits |= HasType(value, type.Text, schema.Draft);
        }

        return Unless(fits, value, keyword, "must have the type");
    }

    private Failure? CheckNumber(Subschema schema, Keyword keyword, JsonValue value)
    {
        if (keyword.Value.Number is not { } limit)
        {
            return null;
        }

        int order = value.Number!.CompareTo(limit);
        switch (keyword.Name)
        {
            case "minimum" when schema["exclusiveMinimum"]?.Value.IsTrue != true:
                return Unless(order >= 0, value, keyword, "must be at least");
            case "minimum" or "exclusiveMinimum":
                return Unless(order > 0, value, keyword, "must be greater than");
            case "maximum" when schema["exclusiveMaximum"]?.Value.IsTrue != true:
                return Unless(order <= 0, value, keyword, "must be at most");
            case "maximum" or "exclusiveMaximum":
                return Unless(order < 0, value, keyword, "must be less than");
            case "multipleOf":
                _budget.Spend(value.Text.Length + keyword.Value.Text.Length);
                return Unless(value.Number.IsMultipleOf(limit), value, keyword, "must be a multiple of");
            default:
                return null;
        }
    }

    private Failure? CheckString(Subschema schema, Keyword keyword, JsonValue value)
    {
        _budget.Spend(keyword.Name is "minLength" or "maxLength" or "format" ? value.Text.Length / 32 : 0);
        return keyword.Name switch
        {
            "minLength" or "maxLength" => CheckCount(keyword, value, CodePoints(value.Text)),
            "pattern" => Unless(keyword.Patterns[0].Matches(value.Text, _budget), value, keyword, "must match the pattern"),

            // Since 2019-09 a format is only an annotation.
            "format" => Unless(schema.Draft >= Draft.V2019 || StringFormats.Fits(keyword.Value.Text, value.Text), value, keyword, "must have the format"),
            _ => null,
        };
    }

    private static int CodePoints(string text)
    {
        int count = text.Length;
        foreach (char unit in text)
        {
            count -= char.IsLowSurrogate(unit) ? 1 : 0;
        }

        return count;
    }

    private static Failure? CheckCount(Keyword keyword, JsonValue value, int count) => keyword.Name.StartsWith("min", StringComparison.Ordinal)
        ? Unless(keyword.Value.Number!.CompareTo(count) <= 0, value, keyword, "must have a size of at least")
        : Unless(keyword.Value.Number!.CompareTo(count) >= 0, value, keyword, "must have a size of at most");

    private Failure? CheckObject(Subschema schema, Keyword keyword, JsonValue value, HashSet<JsonValue>? evaluated)
    {
        switch (keyword.Name)
        {
            case "minProperties" or "maxProperties":
                return CheckCount(keyword, value, value.Children.Length);
            case "required":
                return CheckRequired(keyword.Value, value);
            case "properties" or "patternProperties" or "additionalProperties" or "propertyNames" or "dependencies" or "dependentRequired" or "dependentSchemas":
                foreach (JsonValue member in value.Children)
                {
                    _budget.Spend(1);
                    if (CheckMember(schema, keyword, member, evaluated) is { } failure)
                    {
                        return failure;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private Failure? CheckRequired(JsonValue names, JsonValue value)
    {
        foreach (JsonValue name in names.Children)
        {
            _budget.Spend(1);
            if (value[name.Text] is null)
            {
                return new Failure(value, names, "lacks the required property", name);
            }
        }

        return null;
    }

    private Failure? CheckMember(Subschema schema, Keyword keyword, JsonValue member, HashSet<JsonValue>? evaluated)
    {
        switch (keyword.Name)
        {
            case "properties":
                return keyword[member.Name] is { } property ? CheckChild(property, member, evaluated) : null;
            case "patternProperties":
                Failure? failure = null;
                for (int i = 0; i < keyword.Patterns.Length && failure is null; i++)
                {
                    failure = keyword.Patterns[i].Matches(member.Name, _budget) ? CheckChild(keyword.Schemas[i], member, evaluated) : null;
                }

                return failure;
            case "additionalProperties":
                return IsListed(schema, member.Name) ? null : CheckChild(keyword.Schema, member, evaluated);
            case "propertyNames":
                return Check(keyword.Schema, member.NameAsValue(), null);
            default:
                return keyword[member.Name] is { } dependent ? Check(dependent, member.Parent!, evaluated)
                    : keyword.Value[member.Name] is { IsArray: true } names ? CheckRequired(names, member.Parent!)
                    : null;
        }
    }

    private bool IsListed(Subschema schema, string name)
    {
        bool isListed = schema["properties"]?[name] is not null;
        foreach (SchemaPattern pattern in isListed ? [] : schema["patternProperties"]?.Patterns ?? [])
        {
            isListed = isListed || pattern.Matches(name, _budget);
        }

        return isListed;
    }

    private Failure? CheckChild(Subschema schema, JsonValue child, HashSet<JsonValue>? evaluated)
    {
        evaluated?.Add(child);
        return Check(schema, child, null);
    }

    private Failure? CheckArray(Subschema schema, Keyword keyword, JsonValue value, HashSet<JsonValue>? evaluated) => keyword.Name switch
    {
        "minItems" or "maxItems" => CheckCount(keyword, value, value.Children.Length),
        "uniqueItems" when keyword.Value.IsTrue => CheckUnique(keyword, value),
        "contains" => CheckContains(schema, keyword, value, schema.Draft == Draft.V2020 ? evaluated : null),
        "items" or "prefixItems" => CheckItems(keyword, value, keyword.Value.IsArray ? 0 : schema["prefixItems"]?.Schemas.Length ?? 0, evaluated),
        "additionalItems" when schema["items"] is { Value.IsArray: true } tuple => CheckItems(keyword, value, tuple.Schemas.Length, evaluated),
        _ => null,
    };

    private Failure? CheckItems(Keyword keyword, JsonValue value, int start, HashSet<JsonValue>? evaluated)
    {
        bool isTuple = keyword.Value.IsArray;
        int end = isTuple ? Math.Min(keyword.Schemas.Length, value.Children.Length) : value.Children.Length;
        Failure? failure = null;
        for (int i = start; i < end && failure is null; i++)
        {
            failure = CheckChild(keyword.Schemas[isTuple ? i : 0], value.Children[i], evaluated);
        }

        return failure;
    }

    private Failure? CheckUnique(Keyword keyword, JsonValue value)
    {
        _budget.Spend(value.Children.Length);
        var seen = new HashSet<JsonValue>(new SameJson());
        foreach (JsonValue item in value.Children)
        {
            if (!seen.Add(item))
            {
                return new Failure(item, keyword.Value, "repeats an earlier item");
            }
        }

        return null;
    }

    private Failure? CheckContains(Subschema schema, Keyword keyword, JsonValue value, HashSet<JsonValue>? evaluated)
    {
        int count = 0;
        foreach (JsonValue item in value.Children)
        {
            if (Check(keyword.Schema, item, null) is null)
            {
                count++;
                evaluated?.Add(item);
            }
        }

        return (schema["minContains"] is { } min
                ? Unless(min.Value.Number!.CompareTo(count) <= 0, value, min, "has too few items that fit \"contains\"; the minimum is")
                : Unless(count > 0, value, keyword, "must have an item that fits"))
            ?? (schema["maxContains"] is { } max ? Unless(max.Value.Number!.CompareTo(count) >= 0, value, max, "has too many items that fit \"contains\"; the maximum is") : null);
    }
}
