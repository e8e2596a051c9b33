using System.Globalization;
using System.Text;

namespace Compat.Operations.Masking;

/// <summary>What a <see cref="MaskRule"/> does with the fields that it selects.</summary>
public enum MaskType
{
    /// <summary>Deletes the field.</summary>
    Remove,

    /// <summary>Writes a fixed text.</summary>
    Replace,

    /// <summary>Replaces each character by one for its class.</summary>
    Mask,

    /// <summary>Writes a pseudonym that depends only on the value.</summary>
    Hash,
}

/// <summary>One rule, with the meaning that it has in kafbat's UI. It remembers what it has matched.</summary>
public sealed class MaskRule(MaskType type)
{
    /// <summary>What it does.</summary>
    public MaskType Type => type;

    /// <summary>Names at any depth, or the ends of paths, such as <c>customer.email</c>. Case does not matter.</summary>
    public string[] Fields { get; init; } = [];

    /// <summary>Selects further fields by their name.</summary>
    public Func<string, bool>? MatchesName { get; init; }

    /// <summary>The text of <see cref="MaskType.Replace"/>.</summary>
    public string Replacement { get; init; } = "***DATA_MASKED***";

    /// <summary>What <see cref="MaskType.Mask"/> writes for upper case, lower case, digits and other characters.</summary>
    public string[] Characters { get; init; } = ["X", "x", "n", "-"];

    /// <summary>Whether it has selected anything.</summary>
    public bool HasMatched { get; internal set; }

    /// <summary>Those of <see cref="Fields"/> that a record had.</summary>
    public HashSet<string> FoundFields { get; } = [];

    /// <summary>Whether it names no field, and so selects all.</summary>
    public bool SelectsAll => Fields.Length == 0 && MatchesName is null;

    /// <summary>Whether it selects a field of this name under some path.</summary>
    internal bool MaySelect(string name)
    {
        foreach (string field in Fields)
        {
            if (field.AsSpan(field.LastIndexOf('.') + 1).Equals(name, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return MatchesName?.Invoke(name) == true;
    }

    internal string MaskCharacters(string text)
    {
        var masked = new StringBuilder(text.Length);
        foreach (Rune rune in text.EnumerateRunes())
        {
            masked.Append(Rune.GetUnicodeCategory(rune) switch
            {
                UnicodeCategory.UppercaseLetter => Characters[0],
                UnicodeCategory.LowercaseLetter => Characters[1],
                UnicodeCategory.DecimalDigitNumber => Characters[2],
                UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator => rune.ToString(),
                _ => Characters[3],
            });
        }

        return masked.ToString();
    }
}
