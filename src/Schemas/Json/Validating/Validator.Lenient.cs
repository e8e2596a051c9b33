using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Validating;

/// <summary>Accepts the values that Confluent's serializer for .NET writes, although they break the schema that it registers.</summary>
internal sealed partial class Validator
{
    /// <summary>The broken rules that were excused; null in a strict check.</summary>
    private List<Failure>? Excused { get; init; }

    /// <summary>Returns the rules that the value breaks as that serializer does. A valid value has none.</summary>
    /// <exception cref="SchemaException">The value breaks another rule, or checking it exceeds a limit.</exception>
    public static List<Failure> ValidateLeniently(Subschema schema, JsonValue value)
    {
        // The strict check comes first, because an excuse can make a valid value fit two branches.
        if (new Validator().Check(schema, value, null) is not { } strict)
        {
            return [];
        }

        List<Failure> excused = [];
        if (new Validator { Excused = excused }.Check(schema, value, null) is { } failure)
        {
            throw new SchemaException(failure.Message);
        }

        // A remembered reference does not repeat the excuses of a discarded branch.
        return excused.Count > 0 ? excused : [strict];
    }

    /// <summary>Null if the failure is excused.</summary>
    private Failure? Excuse(Failure? failure, Keyword keyword, JsonValue value)
    {
        if (failure is null || Excused is null || FindExcuse(keyword, value) is not { } problem)
        {
            return failure;
        }

        Excused.Add(new Failure(value, keyword.Value, problem));
        return null;
    }

    private string? FindExcuse(Keyword keyword, JsonValue value) => keyword.Name switch
    {
        "format" => StringFormats.FindExcuse(keyword.Value.Text, value.Text),
        "pattern" when keyword.Patterns[0].WithUnicodeWords.Matches(value.Text, _budget) =>
            @"matches its pattern only if \w includes letters outside ASCII",
        "minLength" when keyword.Value.Number!.CompareTo(value.Text.Length) <= 0 => "is long enough only in UTF-16 units",

        // A nullable member of the type object has the branches {} and null.
        "oneOf" when value.Kind == JsonValueKind.Null => "fits more than one branch",
        _ => null,
    };
}
