using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Finds why no value of a type can match a pattern. Unlike a comparison, it also checks the parts below a null.</summary>
/// <param name="form">The form of the pattern.</param>
/// <param name="budget">A part that it cannot pay for counts as fitting.</param>
internal sealed class AvroMisfit(ValueForm form, FormBudget budget)
{
    // The encoder may throw.
    private const int StepsOfEncoding = 200;

    /// <summary>Null if a value can match.</summary>
    public string? Find(AvroType type, JsonValue pattern)
    {
        if (!budget.TrySpend(FormBudget.StepsOfVisit + pattern.Children.Length + type.Branches.Length))
        {
            return null;
        }

        return type.Kind switch
        {
            AvroKind.Union => FindInUnion(type, pattern),
            AvroKind.Record when pattern.IsObject => FindInRecord(type, pattern),
            AvroKind.Map when pattern.IsObject => FirstOf(pattern.Children.Select(entry => Find(type.Element, entry))),
            AvroKind.Array when pattern.IsArray => FirstOf(pattern.Children.Select(item => Find(type.Element, item))),
            _ => FindRefusal(type, pattern),
        };
    }

    private static string? FirstOf(IEnumerable<string?> problems) => problems.FirstOrDefault(problem => problem is not null);

    // The names come first, because they rule out a wrong branch without a descent.
    private string? FindInRecord(AvroType record, JsonValue pattern) =>
        Array.Find(pattern.Children, member => record.PositionOf(member.Name) < 0) is { } unknown
            ? AvroPattern.NoField(record, unknown)
            : FirstOf(pattern.Children.Select(member => Find(record.Fields[record.PositionOf(member.Name)].Type, member)));

    private string? FindInUnion(AvroType union, JsonValue pattern)
    {
        if (pattern is { IsObject: true, Children: [var named] } && union.PositionOf(named.Name) is >= 0 and int position)
        {
            return Find(union.Branches[position], named);
        }

        // The branch with the pattern's form has the most useful message.
        IEnumerable<AvroType> branches = union.Branches
            .OrderByDescending(branch => branch.HasFormOf(pattern))
            .ThenBy(branch => branch.Kind == AvroKind.Null);
        string? first = null;
        foreach (AvroType branch in branches)
        {
            if (Find(branch, pattern) is not { } problem)
            {
                return null;
            }

            first ??= problem;
        }

        return first;
    }

    private string? FindRefusal(AvroType type, JsonValue pattern)
    {
        if (!budget.TrySpend(StepsOfEncoding + pattern.Text.Length))
        {
            return null;
        }

        try
        {
            AvroPattern.Normalize(type, pattern, form);
            return null;
        }
        catch (SchemaException e)
        {
            return e.Message;
        }
    }
}
