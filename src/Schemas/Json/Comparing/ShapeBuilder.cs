using System.Text.Json;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Comparing;

/// <summary>
/// Turns subschemas into shapes, each once and only when a comparison reaches it. Confluent's registry reads the drafts up to 7 and the later ones with two
/// libraries that group keywords differently. Its verdicts depend on that, so both ways are here.
/// </summary>
internal sealed class ShapeBuilder
{
    private readonly Dictionary<Subschema, Shape> _shapes = [];

    public Shape Of(Subschema schema)
    {
        if (!_shapes.TryGetValue(schema, out Shape? shape))
        {
            shape = schema.Json.IsBoolean ? OfType(schema.Json.Text) : schema.Draft < Draft.V2019 ? UpToDraft7(schema) : Since2019(schema);
            Annotate(shape, schema);
            _shapes[schema] = shape;
        }

        return shape;
    }

    /// <summary>The target of a reference, or the shape itself.</summary>
    public Shape Followed(Shape shape) => shape.Kind == "$ref" && ReferenceOf(shape) is { Schemas: [var target] } ? Of(target) : shape;

    public static Keyword ReferenceOf(Shape shape) => shape["$ref"] ?? shape["$dynamicRef"]!;

    private static void Annotate(Shape shape, Subschema schema)
    {
        shape.Source = schema;
        bool hidesKeywords = false;
        foreach (JsonValue member in schema.Json.IsObject ? schema.Json.Children : [])
        {
            bool isUnknown = schema[member.Name] is null || member.Name == "$recursiveRef" || (member.Name == "$defs" && member.Children.Length > 0)
                || (member.Name == "additionalItems" && schema.Draft == Draft.V2019 && schema["items"] is not { Value.IsArray: true });
            hidesKeywords |= isUnknown;
            if (isUnknown || member.Name is "title" or "description" or "default" || (schema.Draft < Draft.V2019 && member.Name is "id" or "$id" or "readOnly" or "writeOnly"))
            {
                shape.Annotations.Add(member);
            }
        }

        // Confluent's registry sees neither a default beside a reference nor, since 2019-09, a default of null.
        shape.HasDefault = shape.Kind != "$ref" && schema["default"] is { } given && (schema.Draft < Draft.V2019 || given.Value.Kind != JsonValueKind.Null);

        // It keeps these keywords in one table with the unknown ones. Up to draft 7 it therefore compares two of them, although they have no effect there.
        // Since 2019-09, definitions or an unknown keyword replace that table.
        foreach (string name in (string[])["minContains", "maxContains", "contains", "unevaluatedItems", "unevaluatedProperties"])
        {
            if (schema.Draft >= Draft.V2019 && hidesKeywords)
            {
                shape.Keywords.Remove(name);
            }
            else if (schema.Draft < Draft.V2019 && shape.Kind == "array" && name.StartsWith('m') && schema.Json[name] is { Number: not null } count)
            {
                shape.With(new Keyword(count));
            }
        }
    }

    private static Shape OfType(string type) => new(type == "integer" ? "number" : type) { Type = type };

    private static Shape OfTypes(JsonValue types)
    {
        if (types.IsString)
        {
            return OfType(types.Text);
        }

        var any = new Shape("anyOf") { IsImplied = true };
        foreach (JsonValue type in types.Children)
        {
            any.Branches.Add(OfType(type.Text));
        }

        return any;
    }

    private static Shape Conditional(Subschema schema) => new Shape("if").With(schema["if"]).With(schema["then"]).With(schema["else"]);

    private static Shape Unwrapped(Shape shape) => !IsImpliedAll(shape) || shape.Branches.Count > 1 ? shape : shape.Branches is [var only] ? only : new Shape("true");

    private static bool IsImpliedAll(Shape shape) => shape is { IsImplied: true, Kind: "allOf" };

    private static List<Shape> PartsOf(Shape shape) => IsImpliedAll(shape) ? shape.Branches : [shape];

    private static Shape? BranchOfKind(Shape combination, string kind)
    {
        foreach (Shape branch in combination.Branches)
        {
            if (branch.Kind == kind)
            {
                return branch;
            }
        }

        return null;
    }

    private static bool AddToKind(List<Shape> shapes, string kind, Keyword keyword)
    {
        bool isAdded = false;
        foreach (Shape shape in shapes)
        {
            if (shape.Kind == kind)
            {
                shape.With(keyword);
                isAdded = true;
            }
        }

        return isAdded;
    }

    private static bool IsTypeWithKeywords(Shape shape) => shape.Kind is "string" or "number" or "array" or "object";

    private static Shape Merge(Shape into, Shape from)
    {
        into.Type ??= from.Type;
        foreach (Keyword keyword in from.Keywords.Values)
        {
            into.With(keyword);
        }

        return into;
    }

    /// <summary>Adds one keyword's shape to what the earlier keywords gave.</summary>
    private static Shape Join(Shape? earlier, Shape next)
    {
        if (earlier is null || (earlier.Kind == next.Kind && IsTypeWithKeywords(next)))
        {
            return earlier is null ? next : Merge(earlier, next);
        }

        // A list of types takes a keyword into its branch, unless a keyword of another kind came first.
        Shape list = earlier is { IsImplied: true, Kind: "anyOf" } ? earlier : next;
        Shape other = list == earlier ? next : earlier;
        if (list is { IsImplied: true, Kind: "anyOf" } && IsTypeWithKeywords(other) && BranchOfKind(list, other.Kind) is { } branch)
        {
            Merge(branch, other);
            return list;
        }

        var all = new Shape("allOf") { IsImplied = true };
        all.Branches.AddRange(PartsOf(earlier));
        foreach (Shape part in PartsOf(next))
        {
            if (IsTypeWithKeywords(part) && BranchOfKind(all, part.Kind) is { } same)
            {
                Merge(same, part);
            }
            else
            {
                all.Branches.Add(part);
            }
        }

        return all;
    }

    /// <summary>The keywords in the order of a Java HashMap. <see cref="Join"/> depends on the order, and Confluent's registry takes it from such a table.</summary>
    private static List<Keyword> InConfluentsOrder(Subschema schema)
    {
        int buckets = 16;
        while (schema.Json.Children.Length > buckets / 4 * 3)
        {
            buckets *= 2;
        }

        var ordered = new List<Keyword>(schema.Keywords.Count);
        foreach (Keyword keyword in schema.Keywords.Values)
        {
            int bucket = JavaHash(keyword.Name) & (buckets - 1);
            ordered.Insert(ordered.FindLastIndex(earlier => (JavaHash(earlier.Name) & (buckets - 1)) <= bucket) + 1, keyword);
        }

        return ordered;
    }

    private static int JavaHash(string name)
    {
        int hash = 0;
        foreach (char unit in name)
        {
            hash = (31 * hash) + unit;
        }

        return hash ^ (hash >>> 16);
    }

    private Shape UpToDraft7(Subschema schema)
    {
        var all = new Shape("allOf") { IsImplied = true };
        Shape? types = schema["type"] is { } type ? OfTypes(type.Value) : null;
        List<Shape> named = types is null ? [] : types.IsCombination ? types.Branches : [types];
        all.Branches.AddRange(types is null ? [] : [types]);
        foreach (Keyword keyword in schema.Keywords.Values)
        {
            if (Vocabulary.TypeOf(keyword.Name) is { } kind)
            {
                // A keyword that belongs to none of the named types adds its own type.
                if (!AddToKind(named, kind, keyword) && !AddToKind(all.Branches, kind, keyword))
                {
                    all.Branches.Add(new Shape(kind).With(keyword));
                }
            }
            else if (OfKeyword(keyword, schema) is { } part && (part.Kind != "if" || BranchOfKind(all, "if") is null))
            {
                all.Branches.Add(part);
            }
        }

        return Unwrapped(all);
    }

    private Shape Since2019(Subschema schema)
    {
        Shape? shape = null;
        foreach (Keyword keyword in InConfluentsOrder(schema))
        {
            Shape? part = keyword.Name switch
            {
                "properties" or "patternProperties" or "unevaluatedItems" or "unevaluatedProperties" or "minContains" or "maxContains" or "additionalItems" or "then" or "else" => null,
                "format" or "readOnly" or "writeOnly" when !keyword.Value.IsFalse => new Shape("allOf") { IsImplied = true },
                "type" => OfTypes(keyword.Value),
                "contains" => new Shape("array").With(keyword).With(schema["minContains"]).With(schema["maxContains"]),
                "items" => new Shape("array").With(keyword).With(keyword.Value.IsArray ? schema["additionalItems"] : null),
                _ => Vocabulary.TypeOf(keyword.Name) is { } kind ? new Shape(kind).With(keyword) : OfKeyword(keyword, schema),
            };
            shape = part is null ? shape : Join(shape, part);
        }

        shape ??= new Shape("allOf") { IsImplied = true };
        foreach (string name in (string[])["properties", "patternProperties", "unevaluatedItems", "unevaluatedProperties"])
        {
            shape = schema[name] is { Schemas.Length: > 0 } keyword ? Join(shape, new Shape(Vocabulary.TypeOf(name)!).With(keyword)) : shape;
        }

        return Unwrapped(shape);
    }

    private Shape? OfKeyword(Keyword keyword, Subschema schema)
    {
        if (keyword.Name is not ("allOf" or "anyOf" or "oneOf"))
        {
            return keyword.Name switch
            {
                "enum" or "const" or "not" => new Shape(keyword.Name).With(keyword),
                "$ref" or "$dynamicRef" => new Shape("$ref").With(keyword),
                "if" or "then" or "else" => Conditional(schema),
                _ => null,
            };
        }

        var combination = new Shape(keyword.Name);
        foreach (Subschema branch in keyword.Schemas)
        {
            // Since 2019-09, the parts of a branch count as branches.
            combination.Branches.AddRange(schema.Draft < Draft.V2019 ? [Of(branch)] : PartsOf(Of(branch)));
        }

        return combination;
    }
}
