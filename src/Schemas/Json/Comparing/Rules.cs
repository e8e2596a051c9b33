using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Comparing;

/// <summary>
/// Confluent's rules for one pair of shapes: the changes from a writer to a reader that are incompatible. A subclass decides what happens with a finding, and
/// answers for the pairs below. No rule turns an incompatible pair below into a compatible result, which <see cref="Verdicts"/> relies on.
/// </summary>
internal abstract partial class Rules(ShapeBuilder shapes, WorkBudget budget, bool isLenient)
{
    protected ShapeBuilder Shapes => shapes;

    protected WorkBudget Budget => budget;

    /// <summary>True if further findings are of no use.</summary>
    protected abstract bool IsDone { get; }

    /// <summary>Whether the reader accepts the writer's data. It causes no finding.</summary>
    public abstract bool Reads(Shape writer, Shape reader);

    /// <summary>Takes an incompatible change.</summary>
    protected abstract void Found(Change change);

    /// <summary>Adds the findings of a pair below, and returns whether it is compatible.</summary>
    protected abstract bool Descend(string keyword, string? name, Shape writer, Shape reader);

    /// <summary>Compares two shapes whose references have been followed once.</summary>
    protected void Compare(Shape writer, Shape reader)
    {
        budget.Spend(10);
        if (writer.IsCombination != reader.IsCombination && BranchFits(writer, reader))
        {
            return;
        }

        if (writer.Kind != reader.Kind && !(writer.IsCombination && reader.IsCombination))
        {
            if (writer.Kind != "false" && reader.Kind != "true" && !(writer.IsConnectBytes && reader.IsConnectBytes))
            {
                Found(new Change("TYPE_CHANGED") { Writer = writer, Reader = reader });
            }

            return;
        }

        switch (writer.Kind)
        {
            case "string":
                CompareStrings(writer, reader);
                break;
            case "number":
                CompareNumbers(writer, reader);
                break;
            case "object":
                CompareObjects(writer, reader);
                break;
            case "array":
                CompareArrays(writer, reader);
                break;
            case "enum":
                CompareSets(writer["enum"]!.Value, reader["enum"]!);
                break;
            case "const" when !writer["const"]!.Value.IsSameAs(reader["const"]!.Value):
                Found(new Change("ENUM_ARRAY_CHANGED", "const") { Was = writer["const"]!.Value, Is = reader["const"]!.Value });
                break;
            case "not" when !Reads(shapes.Of(reader["not"]!.Schema), shapes.Of(writer["not"]!.Schema)):
                Found(new Change("NOT_TYPE_EXTENDED", "not"));
                break;
            case "$ref":
                CompareReferences(writer, reader);
                break;
            case "allOf" or "anyOf" or "oneOf":
                CompareCombinations(writer, reader);
                break;
        }
    }

    /// <summary>A plain shape may become a branch of a choice, and an allOf may become one of its branches.</summary>
    private bool BranchFits(Shape writer, Shape reader)
    {
        Shape combination = writer.IsCombination ? writer : reader;
        if (combination.Branches.Count == 1 || (combination.Kind == "allOf") == writer.IsCombination)
        {
            foreach (Shape branch in combination.DistinctBranches)
            {
                if (writer.IsCombination ? Reads(branch, reader) : Reads(writer, branch))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private void CompareCombinations(Shape writer, Shape reader)
    {
        bool writerIsSingle = writer.Branches.Count == 1;
        bool readerIsSingle = reader.Branches.Count == 1;
        if (writer.Kind != reader.Kind && reader.Kind != "anyOf" && !(writerIsSingle && (readerIsSingle || reader.Kind == "oneOf")) && !(readerIsSingle && writer.Kind == "allOf"))
        {
            Found(new Change("COMBINED_TYPE_CHANGED") { Writer = writer, Reader = reader });
            return;
        }

        int growth = reader.DistinctBranches.Length - writer.DistinctBranches.Length;
        if ((growth > 0 && reader.Kind == "allOf") || (growth < 0 && writer.Kind != "allOf"))
        {
            Found(new Change(growth > 0 ? "PRODUCT_TYPE_EXTENDED" : "SUM_TYPE_NARROWED") { Writer = writer, Reader = reader });
        }

        if (!IsDone && new BranchMatching(this, shapes, budget, writer.DistinctBranches, reader.DistinctBranches).FindUnmatched() is { } unmatched)
        {
            Found(unmatched);
        }
    }

    /// <summary>Compares references that lead to further references, or to documents that the registry does not have.</summary>
    private void CompareReferences(Shape writer, Shape reader)
    {
        Keyword was = ShapeBuilder.ReferenceOf(writer);
        Keyword now = ShapeBuilder.ReferenceOf(reader);
        if (was.Schemas.Length + now.Schemas.Length > 0)
        {
            Descend("", null, writer, reader);
        }
        else if (WithoutScheme(was.Value.Text) != WithoutScheme(now.Value.Text))
        {
            Found(new Change("TYPE_CHANGED") { Writer = writer, Reader = reader });
        }
    }

    private static string WithoutScheme(string url) => url[(url.IndexOf(':') + 1)..].TrimEnd('#');

    private void CompareStrings(Shape writer, Shape reader)
    {
        CompareLimit("maxLength", "MAX_LENGTH", writer, reader);
        CompareLimit("minLength", "MIN_LENGTH", writer, reader);
        JsonValue? was = writer["pattern"]?.Value;
        if (reader["pattern"]?.Value is { } now && was?.IsSameAs(now) != true)
        {
            Found(new Change(was is null ? "PATTERN_ADDED" : "PATTERN_CHANGED", "pattern") { Was = was, Is = now });
        }
    }

    private void CompareNumbers(Shape writer, Shape reader)
    {
        CompareLimit("maximum", "MAXIMUM", writer, reader);
        CompareLimit("minimum", "MINIMUM", writer, reader);
        CompareLimit("exclusiveMaximum", "EXCLUSIVE_MAXIMUM", writer, reader);
        CompareLimit("exclusiveMinimum", "EXCLUSIVE_MINIMUM", writer, reader);
        JsonValue? was = writer["multipleOf"]?.Value;
        if (reader["multipleOf"]?.Value is { } now)
        {
            budget.Spend(now.Text.Length + (was?.Text.Length ?? 0));
            if (was?.Number!.IsMultipleOf(now.Number!) != true)
            {
                string kind = was is null ? "MULTIPLE_OF_ADDED" : now.Number!.IsMultipleOf(was.Number!) ? "MULTIPLE_OF_EXPANDED" : "MULTIPLE_OF_CHANGED";
                Found(new Change(kind, "multipleOf") { Was = was, Is = now });
            }
        }

        if (reader.Type == "integer" && writer.Type != "integer")
        {
            Found(new Change("TYPE_NARROWED"));
        }
    }

    private void CompareLimit(string keyword, string kind, Shape writer, Shape reader)
    {
        // In draft 4 the exclusive limits are flags, which are not compared.
        if (reader[keyword]?.Value is not { Number: { } limit } now)
        {
            return;
        }

        bool isUpper = kind.Contains("MAX", StringComparison.Ordinal);
        JsonValue? was = writer[keyword]?.Value is { Number: not null } number ? number : null;
        if (was is null || (isUpper ? limit.CompareTo(was.Number!) < 0 : limit.CompareTo(was.Number!) > 0))
        {
            Found(new Change(kind + (was is null ? "_ADDED" : isUpper ? "_DECREASED" : "_INCREASED"), keyword) { Was = was, Is = now });
        }
    }

    private void CompareSets(JsonValue written, Keyword read)
    {
        budget.Spend(written.Children.Length + read.Value.Children.Length);
        if (FirstMissing(written, read.Set) is { } lost)
        {
            bool isSubset = FirstMissing(read.Value, SameJson.SetOf(written.Children)) is null;
            Found(new Change(isSubset ? "ENUM_ARRAY_NARROWED" : "ENUM_ARRAY_CHANGED", "enum") { Was = lost });
        }
    }

    private static JsonValue? FirstMissing(JsonValue values, HashSet<JsonValue> set)
    {
        foreach (JsonValue value in values.Children)
        {
            if (!set.Contains(value))
            {
                return value;
            }
        }

        return null;
    }
}

/// <summary>An incompatible change, with the facts that its description needs.</summary>
/// <param name="kind">Confluent's name for it.</param>
/// <param name="keyword">The first step from the pair to the change.</param>
/// <param name="name">The second step: the name of a property, or the index of an item.</param>
internal sealed class Change(string kind, string keyword = "", string? name = null)
{
    /// <summary>The kind of a step to an incompatible pair below, which is never reported.</summary>
    public const string Below = "";

    public string Kind => kind;

    public string Keyword => keyword;

    public string? Name => name;

    /// <summary>The writer's value.</summary>
    public JsonValue? Was { get; init; }

    /// <summary>The reader's value.</summary>
    public JsonValue? Is { get; init; }

    public Shape? Writer { get; init; }

    public Shape? Reader { get; init; }
}
