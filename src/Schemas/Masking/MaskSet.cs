using System.Text;

namespace Compat.Schemas.Masking;

/// <summary>
/// The rules for the keys, the values or the headers of one topic, and the path of the current field. A selection has one bit for each rule.
/// A rule that selects a field also selects everything in it, and the rules of a selection apply in their order.
/// </summary>
public sealed class MaskSet(Pseudonyms pseudonyms)
{
    /// <summary>The rules of one set.</summary>
    public const int MaxRules = 64;

    private readonly List<MaskRule> _rules = [];
    private readonly List<string> _names = [];
    private readonly List<string> _aliases = [];
    private ulong _removing, _selectingAll, _maskingWhole;

    /// <summary>The number of rules.</summary>
    public int Count => _rules.Count;

    /// <summary>Adds a rule. With <paramref name="masksWhole"/>, it also applies to a payload whose fields cannot be read.</summary>
    public void Add(MaskRule rule, bool masksWhole)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(Count, MaxRules);
        ulong bit = 1UL << Count;
        _removing |= rule.Type == MaskType.Remove ? bit : 0;
        _selectingAll |= rule.SelectsAll ? bit : 0;
        _maskingWhole |= masksWhole ? bit : 0;
        _rules.Add(rule);
    }

    /// <summary>Begins a payload, and returns the rules that select all of it.</summary>
    internal ulong Start()
    {
        _names.Clear();
        _aliases.Clear();
        for (int i = 0; i < Count; i++)
        {
            _rules[i].HasMatched |= Has(_selectingAll, i);
        }

        return _selectingAll;
    }

    /// <summary>The rules for a payload without fields: those that name no field, or else the first one.</summary>
    internal ulong Whole() => _selectingAll != 0 ? Start() : _maskingWhole & (~_maskingWhole + 1);

    /// <summary>Enters a field, and adds the rules that select it. The alias is Protobuf's JSON name.</summary>
    internal ulong Enter(ulong selection, string name, string? alias = null)
    {
        _names.Add(name);
        _aliases.Add(alias ?? name);
        for (int i = 0; i < Count; i++)
        {
            MaskRule rule = _rules[i];
            bool isSelected = rule.MatchesName is { } matches && (matches(name) || (alias is not null && matches(alias)));
            foreach (string field in rule.Fields)
            {
                if (EndsWith(_names, field) || EndsWith(_aliases, field))
                {
                    rule.FoundFields.Add(field);
                    isSelected = true;
                }
            }

            rule.HasMatched |= isSelected;
            selection |= isSelected ? 1UL << i : 0;
        }

        return selection;
    }

    internal void Leave()
    {
        _names.RemoveAt(_names.Count - 1);
        _aliases.RemoveAt(_aliases.Count - 1);
    }

    internal bool Removes(ulong selection) => (selection & _removing) != 0;

    internal bool OnlyHashes(ulong selection)
    {
        for (int i = 0; i < Count; i++)
        {
            if (Has(selection, i) && _rules[i].Type != MaskType.Hash)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Masks text or bytes. What is removed is empty.</summary>
    internal ReadOnlySpan<byte> Apply(ulong selection, ReadOnlySpan<byte> text)
    {
        for (int i = 0; i < Count; i++)
        {
            MaskRule rule = _rules[i];
            text = !Has(selection, i) ? text : rule.Type switch
            {
                MaskType.Hash => pseudonyms.Of(text),
                MaskType.Mask => Encoding.UTF8.GetBytes(rule.MaskCharacters(Encoding.UTF8.GetString(text))),
                _ => Encoding.UTF8.GetBytes(rule.Replacement),
            };
        }

        return Removes(selection) ? default : text;
    }

    /// <summary>Masks a number that must remain one. Only a hash has a result other than 0.</summary>
    internal long Apply(ulong selection, long number)
    {
        for (ulong left = selection; left != 0; left &= left - 1)
        {
            number = OnlyHashes(selection) ? pseudonyms.Of(number) : 0;
        }

        return number;
    }

    private static bool Has(ulong selection, int rule) => ((selection >> rule) & 1) != 0;

    /// <summary>Whether the last names, joined by dots, are the field. A name may itself contain dots.</summary>
    private static bool EndsWith(List<string> path, ReadOnlySpan<char> field)
    {
        for (int i = path.Count - 1; i >= 0 && field.EndsWith(path[i]); i--)
        {
            field = field[..^path[i].Length];
            if (field is not [.., '.'])
            {
                return field.IsEmpty;
            }

            field = field[..^1];
        }

        return false;
    }
}
