using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Loading;

/// <summary>What the value of a keyword must be.</summary>
internal enum Syntax
{
    /// <summary>The draft has no such keyword.</summary>
    Unknown,
    Anything,
    Text,
    Id,
    Flag,
    Count,
    Number,
    Divisor,
    Values,
    Names,
    NamesByName,
    Types,
    Pattern,
    Reference,
    Schema,
    Schemas,
    SchemaOrSchemas,
    SchemasByName,
    SchemasByPattern,
    SchemasOrNamesByName,
}

/// <summary>The keywords of each draft, and the values that they take.</summary>
internal static class Vocabulary
{
    public static Syntax SyntaxOf(string keyword, Draft draft) => keyword switch
    {
        "default" => Syntax.Anything,
        "title" or "description" or "format" => Syntax.Text,
        "uniqueItems" => Syntax.Flag,
        "minLength" or "maxLength" or "minItems" or "maxItems" or "minProperties" or "maxProperties" => Syntax.Count,
        "minimum" or "maximum" => Syntax.Number,
        "exclusiveMinimum" or "exclusiveMaximum" => draft == Draft.V4 ? Syntax.Flag : Syntax.Number,
        "multipleOf" => Syntax.Divisor,
        "enum" => Syntax.Values,
        "required" => Syntax.Names,
        "type" => Syntax.Types,
        "pattern" => Syntax.Pattern,
        "$ref" => Syntax.Reference,
        "not" or "additionalProperties" => Syntax.Schema,
        "allOf" or "anyOf" or "oneOf" => Syntax.Schemas,
        "items" => draft == Draft.V2020 ? Syntax.Schema : Syntax.SchemaOrSchemas,
        "properties" => Syntax.SchemasByName,
        "patternProperties" => Syntax.SchemasByPattern,
        "additionalItems" when draft < Draft.V2020 => Syntax.Schema,
        "dependencies" when draft < Draft.V2019 => Syntax.SchemasOrNamesByName,
        _ when keyword == draft.IdKeyword() => Syntax.Id,

        _ when draft < Draft.V6 => Syntax.Unknown,
        "const" => Syntax.Anything,
        "contains" or "propertyNames" => Syntax.Schema,

        _ when draft < Draft.V7 => Syntax.Unknown,
        "readOnly" or "writeOnly" => Syntax.Flag,
        "if" or "then" or "else" => Syntax.Schema,

        // Confluent's registry reads 2019-09 as 2020-12, so prefixItems and dynamic references count in both.
        _ when draft < Draft.V2019 => Syntax.Unknown,
        "$schema" or "$anchor" or "$dynamicAnchor" => Syntax.Text,
        "$vocabulary" => Syntax.Anything,
        "deprecated" => Syntax.Flag,
        "minContains" or "maxContains" => Syntax.Count,
        "dependentRequired" => Syntax.NamesByName,
        "$dynamicRef" => Syntax.Reference,
        "$recursiveRef" when draft == Draft.V2019 => Syntax.Reference,
        "unevaluatedItems" or "unevaluatedProperties" => Syntax.Schema,
        "prefixItems" => Syntax.Schemas,
        "$defs" or "dependentSchemas" => Syntax.SchemasByName,
        _ => Syntax.Unknown,
    };

    /// <summary>The type of values that a keyword constrains; null if it is not specific to one.</summary>
    public static string? TypeOf(string keyword) => keyword switch
    {
        "minLength" or "maxLength" or "pattern" or "format" => "string",
        "minimum" or "maximum" or "exclusiveMinimum" or "exclusiveMaximum" or "multipleOf" => "number",
        "items" or "prefixItems" or "additionalItems" or "unevaluatedItems" or "minItems" or "maxItems" or "uniqueItems"
            or "contains" or "minContains" or "maxContains" => "array",
        "properties" or "patternProperties" or "additionalProperties" or "unevaluatedProperties" or "required" or "minProperties" or "maxProperties"
            or "propertyNames" or "dependencies" or "dependentRequired" or "dependentSchemas" => "object",
        _ => null,
    };

    public static bool IsSchema(JsonValue value) => value.IsObject || value.IsBoolean;

    /// <summary>What a keyword's value must be; null if it is that. Subschemas are checked on their own.</summary>
    public static string? Expectation(Syntax syntax, JsonValue value, Draft draft) => syntax switch
    {
        Syntax.Text or Syntax.Pattern or Syntax.Reference when !value.IsString => "a string",
        Syntax.Id when !value.IsString || value.Text.AsSpan().IndexOfAny(" \t\r\n\"<>\\^`{|}") >= 0 => "a URI, in which spaces and other special characters are percent-encoded",
        Syntax.Flag when !value.IsBoolean => value.Name.StartsWith('e') ? "true or false in draft 4" : "true or false",
        Syntax.Count when value.Number is not { IsInteger: true } => "an integer",
        Syntax.Number when value.Number is null => value.IsBoolean && value.Name.StartsWith('e') ? "a number (only draft 4 takes true or false)" : "a number",
        Syntax.Divisor when value.Number is not { Sign: not 0 } => "a number greater than 0",
        Syntax.Values when !value.IsArray => "an array",
        Syntax.Names when !IsNames(value) => "an array of property names, in the schema of the object that has the properties",
        Syntax.NamesByName when !value.IsObject || !Array.TrueForAll(value.Children, IsNames) => "an object with arrays of property names",
        Syntax.Types when !(value.IsArray ? Array.TrueForAll(value.Children, IsType) : IsType(value)) =>
            "\"string\", \"number\", \"integer\", \"boolean\", \"null\", \"array\" or \"object\", or an array of these",
        Syntax.Schema when !IsSchema(value) =>
            value.IsArray && value.Name == "items" ? "one schema in draft 2020-12 (an array of schemas belongs in \"prefixItems\")" : "a schema (an object, true or false)",
        Syntax.Schemas when !value.IsArray => "an array of schemas",
        Syntax.SchemaOrSchemas when !value.IsArray && !(draft == Draft.V4 ? value.IsObject : IsSchema(value)) => "a schema or an array of schemas",
        Syntax.SchemasByName or Syntax.SchemasByPattern when !value.IsObject => "an object with schemas",
        Syntax.SchemasOrNamesByName when !value.IsObject || !Array.TrueForAll(value.Children, entry => IsNames(entry) || IsSchema(entry)) =>
            "an object with schemas or arrays of property names",
        _ => null,
    };

    /// <summary>The subschemas in a keyword's value.</summary>
    public static JsonValue[] SchemasIn(Syntax syntax, JsonValue value) => syntax switch
    {
        Syntax.Schema => [value],
        Syntax.SchemaOrSchemas => value.IsArray ? value.Children : [value],
        Syntax.Schemas or Syntax.SchemasByName or Syntax.SchemasByPattern => value.Children,
        Syntax.SchemasOrNamesByName => Array.FindAll(value.Children, IsSchema),
        _ => [],
    };

    private static bool IsNames(JsonValue value) => value.IsArray && Array.TrueForAll(value.Children, name => name.IsString);

    private static bool IsType(JsonValue value) => value is { IsString: true, Text: "string" or "number" or "integer" or "boolean" or "null" or "array" or "object" };
}
