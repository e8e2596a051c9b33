using System.Globalization;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Comparing;

/// <summary>
/// The rules for objects and arrays. A content model says what a schema allows beside the properties or items that it lists: anything (open), nothing (closed),
/// or what another schema accepts (partially open).
/// </summary>
internal abstract partial class Rules
{
    private void CompareObjects(Shape writer, Shape reader)
    {
        Keyword? written = writer["properties"];
        Keyword? read = reader["properties"];
        foreach (Subschema property in read?.Schemas ?? [])
        {
            if (IsDone)
            {
                return;
            }

            budget.Spend(5);
            string name = property.Json.Name;
            Shape now = shapes.Of(property);
            if (written?[name] is not { } was)
            {
                CompareAddedProperty(name, writer, now, Requires(reader, property));
                continue;
            }

            if (!now.HasDefault && Requires(reader, property) && !Requires(writer, property))
            {
                Found(new Change("REQUIRED_ATTRIBUTE_ADDED", "required", name));
            }

            Descend("properties", name, shapes.Of(was), now);
        }

        foreach (Subschema property in IsDone || HasOpenProperties(reader) ? [] : written?.Schemas ?? [])
        {
            budget.Spend(1);
            if (!IsDone && read?[property.Json.Name] is null)
            {
                CompareRemoved("PROPERTY", "properties", property.Json.Name, shapes.Of(property), OtherProperty(reader, property.Json.Name), isLenient);
            }
        }

        CompareDependencies(writer["dependencies"] ?? writer["dependentRequired"], reader["dependencies"] ?? reader["dependentRequired"]);
        CompareSchemaDependencies(writer["dependencies"] ?? writer["dependentSchemas"], reader["dependencies"] ?? reader["dependentSchemas"]);
        CompareAdditional("additionalProperties", "ADDITIONAL_PROPERTIES", Additional(writer["additionalProperties"]), Additional(reader["additionalProperties"]), isLenient);
        CompareUnevaluated("unevaluatedProperties", "UNEVALUATED_PROPERTIES", writer, reader, isLenient);
        CompareLimit("maxProperties", "MAX_PROPERTIES", writer, reader);
        CompareLimit("minProperties", "MIN_PROPERTIES", writer, reader);
    }

    private static bool Requires(Shape shape, Subschema property) => shape["required"]?.Set.Contains(property.Json.NameAsValue()) == true;

    private void CompareAddedProperty(string name, Shape writer, Shape added, bool isRequired)
    {
        if (HasOpenProperties(writer))
        {
            bool needsValue = isRequired && !added.HasDefault;
            if (added.Kind != "true" && (needsValue || !isLenient))
            {
                string which = needsValue ? "REQUIRED_PROPERTY" : isRequired ? "REQUIRED_PROPERTY_WITH_DEFAULT" : "OPTIONAL_PROPERTY";
                Found(new Change(which + "_ADDED_TO_OPEN_CONTENT_MODEL", "properties", name));
            }

            return;
        }

        if (OtherProperty(writer, name) is { } other && !Descend("properties", name, other, added) && !isLenient)
        {
            Found(new Change("PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", "properties", name));
        }

        if (isRequired && !added.HasDefault)
        {
            Found(new Change("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", "properties", name));
        }
    }

    /// <summary>Checks a property or item that a reader without an open content model does not list.</summary>
    private void CompareRemoved(string what, string keyword, string name, Shape removed, Shape? other, bool isAllowed)
    {
        if ((other is null ? removed.Kind != "false" : !Descend(keyword, name, removed, other)) && !isAllowed)
        {
            Found(new Change(what + (other is null ? "_REMOVED_FROM_CLOSED_CONTENT_MODEL" : "_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL"), keyword, name));
        }
    }

    private bool HasOpenProperties(Shape shape) =>
        shape["patternProperties"] is not { Schemas.Length: > 0 } && IsOpen(Additional(shape["additionalProperties"]), shape["unevaluatedProperties"]);

    private bool IsOpen(Shape? additional, Keyword? unevaluated) => additional is null && (unevaluated is null || shapes.Of(unevaluated.Schema).Kind == "true");

    /// <summary>The schema of a property that a partially open shape does not list.</summary>
    private Shape? OtherProperty(Shape shape, string name)
    {
        Keyword? patterns = shape["patternProperties"];
        for (int i = 0; i < patterns?.Patterns.Length; i++)
        {
            if (patterns.Patterns[i].Matches(name, budget))
            {
                return shapes.Of(patterns.Schemas[i]);
            }
        }

        return Other(Additional(shape["additionalProperties"]), shape["unevaluatedProperties"]);
    }

    private Shape? Other(Shape? additional, Keyword? unevaluated) =>
        additional is not null ? (additional.Kind == "false" ? null : additional)
        : unevaluated is not null && shapes.Of(unevaluated.Schema) is { Kind: not ("true" or "false") } other ? other
        : null;

    /// <summary>The schema for further properties or items; null if it is missing or <c>true</c>. The empty schema counts as a constraint.</summary>
    private Shape? Additional(Keyword? keyword) => keyword is null || keyword.Value.IsTrue ? null : shapes.Of(keyword.Schema);

    private void CompareAdditional(string keyword, string kind, Shape? was, Shape? now, bool mayNarrow)
    {
        if (now is null || was?.Kind == "false")
        {
            return;
        }

        if (was is not null && now.Kind != "false")
        {
            Descend(keyword, null, was, now);
        }
        else if (!mayNarrow)
        {
            Found(new Change(kind + (now.Kind == "false" ? "_REMOVED" : "_NARROWED"), keyword));
        }
    }

    private void CompareUnevaluated(string keyword, string kind, Shape writer, Shape reader, bool mayNarrow)
    {
        Shape? was = writer[keyword] is { } written ? shapes.Of(written.Schema) : null;
        Shape? now = reader[keyword] is { } read ? shapes.Of(read.Schema) : null;
        if (was is null || now?.Kind != "true")
        {
            CompareAdditional(keyword, kind, was?.Kind == "true" ? null : was, now, mayNarrow);
        }
    }

    private void CompareDependencies(Keyword? written, Keyword? read)
    {
        foreach (JsonValue now in IsDone ? [] : read?.Value.Children ?? [])
        {
            JsonValue? was = written?.Value[now.Name] is { IsArray: true, Children.Length: > 0 } names ? names : null;
            budget.Spend(1 + now.Children.Length + (was?.Children.Length ?? 0));
            if (now.IsArray && FirstMissing(now, SameJson.SetOf(was?.Children ?? [])) is { } added)
            {
                string how = was is null ? "ADDED" : FirstMissing(was, SameJson.SetOf(now.Children)) is null ? "EXTENDED" : "CHANGED";
                Found(new Change("DEPENDENCY_ARRAY_" + how, "dependencies", now.Name) { Is = added });
            }
        }
    }

    private void CompareSchemaDependencies(Keyword? written, Keyword? read)
    {
        foreach (Subschema now in IsDone ? [] : read?.Schemas ?? [])
        {
            budget.Spend(1);
            if (written?[now.Json.Name] is { } was)
            {
                Descend("dependencies", now.Json.Name, shapes.Of(was), shapes.Of(now));
            }
            else
            {
                Found(new Change("DEPENDENCY_SCHEMA_ADDED", "dependencies", now.Json.Name));
            }
        }
    }

    private void CompareArrays(Shape writer, Shape reader)
    {
        if (EveryItem(reader) is { } now)
        {
            if (EveryItem(writer) is { } was)
            {
                Descend("items", null, was, now);
            }
            else
            {
                Found(new Change("SCHEMA_ADDED", "items"));
            }
        }

        CompareTuples(writer, reader);
        CompareAdditional("additionalItems", "ADDITIONAL_ITEMS", AdditionalItems(writer), AdditionalItems(reader), mayNarrow: false);
        CompareUnevaluated("unevaluatedItems", "UNEVALUATED_ITEMS", writer, reader, mayNarrow: false);
        CompareLimit("maxItems", "MAX_ITEMS", writer, reader);
        CompareLimit("minItems", "MIN_ITEMS", writer, reader);
        if (reader["uniqueItems"]?.Value is { IsTrue: true } unique && writer["uniqueItems"]?.Value.IsTrue != true)
        {
            Found(new Change("UNIQUE_ITEMS_ADDED", "uniqueItems") { Is = unique });
        }

        CompareLimit("maxContains", "MAX_CONTAINS", writer, reader);
        CompareMinContains(writer, reader);
    }

    /// <summary>Since 2019-09, <c>contains</c> implies a <c>minContains</c> of 1. Its schema is not compared.</summary>
    private void CompareMinContains(Shape writer, Shape reader)
    {
        if (MinContains(reader) is { } now && (MinContains(writer) is not { } was || now.CompareTo(was) > 0))
        {
            Found(new Change(MinContains(writer) is null ? "MIN_CONTAINS_ADDED" : "MIN_CONTAINS_INCREASED", "minContains"));
        }
    }

    private static JsonNumber? MinContains(Shape shape) =>
        shape["minContains"]?.Value.Number ?? (shape["contains"] is { Schema.Draft: >= Draft.V2019 } ? new JsonNumber("1") : null);

    private void CompareTuples(Shape writer, Shape reader)
    {
        Subschema[] written = Tuple(writer);
        Subschema[] read = Tuple(reader);
        Shape shorter = written.Length < read.Length ? writer : reader;
        bool isOpen = IsOpen(AdditionalItems(shorter), shorter["unevaluatedItems"]);
        Shape? other = Other(AdditionalItems(shorter), shorter["unevaluatedItems"]);
        for (int i = 0; i < Math.Max(written.Length, read.Length) && !IsDone; i++)
        {
            budget.Spend(2);
            string index = i.ToString(CultureInfo.InvariantCulture);
            if (i >= read.Length)
            {
                CompareRemoved("ITEM", "items", index, shapes.Of(written[i]), other, isAllowed: isOpen);
            }
            else if (i < written.Length)
            {
                Descend("items", index, shapes.Of(written[i]), shapes.Of(read[i]));
            }
            else if (isOpen ? shapes.Of(read[i]).Kind != "true" : other is not null && !Descend("items", index, other, shapes.Of(read[i])))
            {
                Found(new Change(isOpen ? "ITEM_ADDED_TO_OPEN_CONTENT_MODEL" : "ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", "items", index));
            }
        }
    }

    private static Subschema[] Tuple(Shape shape) => (shape["items"] is { Value.IsArray: true } items ? items : shape["prefixItems"])?.Schemas ?? [];

    /// <summary>Since 2019-09, <c>items</c> describes the items after the tuple if there is one, and so does a plain true or false.</summary>
    private static bool ItemsAreAdditional(Shape shape) =>
        shape["items"] is { Value.IsArray: false, Schema.Draft: >= Draft.V2019 } items && (items.Value.IsBoolean || Tuple(shape).Length > 0);

    private Shape? EveryItem(Shape shape) => shape["items"] is { Value.IsArray: false } items && !ItemsAreAdditional(shape) ? shapes.Of(items.Schema) : null;

    private Shape? AdditionalItems(Shape shape) =>
        ItemsAreAdditional(shape) ? Additional(shape["items"])
        : shape["additionalItems"] is { Value.IsFalse: true } && EveryItem(shape) is not null ? null
        : Additional(shape["additionalItems"]);
}
