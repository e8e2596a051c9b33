using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Loading;

/// <summary>A schema at one place of a document, with its references resolved. It does not change after loading.</summary>
internal sealed class Subschema(JsonValue json, Resource resource)
{
    public JsonValue Json => json;

    public Resource Resource => resource;

    public Draft Draft => resource.Draft;

    /// <summary>The keywords that apply in the schema's draft, in their order.</summary>
    public Dictionary<string, Keyword> Keywords { get; } = [];

    public Keyword? this[string name] => Keywords.TryGetValue(name, out Keyword? keyword) ? keyword : null;
}

/// <summary>A keyword whose value has the right syntax.</summary>
internal sealed class Keyword(JsonValue value)
{
    private HashSet<JsonValue>? _set;

    public string Name => value.Name;

    public JsonValue Value => value;

    /// <summary>The subschemas in the value, or the target of a reference. A reference to a document that the registry does not have has none.</summary>
    public Subschema[] Schemas { get; set; } = [];

    public Subschema Schema => Schemas[0];

    /// <summary>The subschemas by name, if the value is a table of them.</summary>
    public Dictionary<string, Subschema>? Named { get; set; }

    /// <summary>The value of <c>pattern</c>, or the patterns of <see cref="Schemas"/> in <c>patternProperties</c>.</summary>
    public SchemaPattern[] Patterns { get; set; } = [];

    /// <summary>The items of the value.</summary>
    public HashSet<JsonValue> Set => _set ??= SameJson.SetOf(value.Children);

    public Subschema? this[string name] => Named is not null && Named.TryGetValue(name, out Subschema? schema) ? schema : null;
}

/// <summary>A document, or a subschema with its own <c>$id</c>: what a reference's fragment is relative to.</summary>
internal sealed class Resource(string uri, JsonValue root, Draft draft, Resource? document, string? documentName)
{
    public string Uri => uri;

    public JsonValue Root => root;

    public Draft Draft => draft;

    public Resource Document => document ?? this;

    /// <summary>The name of the registry's reference that has this resource; null in the schema itself.</summary>
    public string? DocumentName => documentName;

    public Dictionary<string, JsonValue> Anchors { get; } = [];

    /// <summary>The targets of dynamic references. <c>$recursiveAnchor</c> has the empty name.</summary>
    public Dictionary<string, Subschema> DynamicAnchors { get; } = [];
}
