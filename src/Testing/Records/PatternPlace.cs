using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Testing.Records;

/// <summary>A whole pattern, or one of its members or items, with what the records have shown of it.</summary>
/// <param name="wanted">Its JSON; null for a whole pattern that is not JSON.</param>
internal sealed class PatternPlace(JsonValue? wanted)
{
    private const int StepsOfPlace = 50;

    // Null until a record has reached this place.
    private PatternPlace[]? _children = wanted?.Children is [_, ..] ? null : [];
    private ILookup<string, PatternPlace>? _members;
    private int _settledChildren;

    public JsonValue? Wanted => wanted;

    public FormEvidence Evidence { get; } = new();

    /// <summary>Whether no further record can raise a doubt.</summary>
    public bool IsSettled()
    {
        if (!Evidence.HasFit || _children is null)
        {
            return false;
        }

        while (_settledChildren < _children.Length && _children[_settledChildren].IsSettled())
        {
            _settledChildren++;
        }

        return _settledChildren == _children.Length;
    }

    /// <summary>Its members or items; none if the budget cannot pay for them.</summary>
    public PatternPlace[] OpenChildren(FormBudget budget) => _children ??= budget.TrySpend((long)StepsOfPlace * wanted!.Children.Length)
        ? Array.ConvertAll(wanted.Children, child => new PatternPlace(child))
        : [];

    /// <summary>The opened members that have this name in any spelling.</summary>
    public IEnumerable<PatternPlace> MembersLike(string name) => (_members ??= _children!.ToLookup(child => child.Wanted!.Name, Forms.Alike))[name];

    public void Settle()
    {
        Evidence.NoteFit(null);
        _children = [];
        _members = null;
        _settledChildren = 0;
    }

    public Mismatch? FindDoubt() => Evidence.Doubt ?? _children?.Select(child => child.FindDoubt()).FirstOrDefault(doubt => doubt is not null);
}
