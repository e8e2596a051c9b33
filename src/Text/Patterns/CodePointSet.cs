using System.Globalization;
using System.Text;

namespace Compat.Text.Patterns;

/// <summary>An immutable set of Unicode code points, stored as ascending ranges with gaps between them.</summary>
internal sealed class CodePointSet
{
    /// <summary>The highest code point.</summary>
    public const int MaxCodePoint = 0x10FFFF;

    private static readonly Lazy<(int From, int To)[]> CasePairs = new(FindCasePairs);

    private readonly List<(int First, int Last)> _ranges = [];

    private CodePointSet(IEnumerable<(int First, int Last)> ranges)
    {
        foreach ((int first, int last) in ranges.OrderBy(range => range.First))
        {
            if (_ranges.Count > 0 && first <= _ranges[^1].Last + 1)
            {
                _ranges[^1] = (_ranges[^1].First, Math.Max(last, _ranges[^1].Last));
            }
            else
            {
                _ranges.Add((first, last));
            }
        }
    }

    /// <summary>No code points.</summary>
    public static CodePointSet Empty { get; } = new([]);

    /// <summary>All code points.</summary>
    public static CodePointSet Any { get; } = Range(0, MaxCodePoint);

    /// <summary>The ASCII characters.</summary>
    public static CodePointSet Ascii { get; } = Range(0, 0x7F);

    /// <summary>The code points from the first to the last, inclusive.</summary>
    public static CodePointSet Range(int first, int last) => new([(first, last)]);

    /// <summary>The ranges in a text in which each two characters are a first and a last code point.</summary>
    public static CodePointSet Ranges(string pairs) => new(pairs.Chunk(2).Select(pair => ((int)pair[0], (int)pair[1])));

    /// <summary>The characters of the Basic Multilingual Plane that satisfy a condition.</summary>
    public static CodePointSet Where(Func<char, bool> condition) =>
        new(Enumerable.Range(0, char.MaxValue + 1).Where(code => condition((char)code)).Select(code => (code, code)));

    /// <summary>The code points in any of the sets.</summary>
    public static CodePointSet Union(IEnumerable<CodePointSet> sets) => new(sets.SelectMany(set => set._ranges));

    /// <summary>The code points in either set.</summary>
    public CodePointSet Union(CodePointSet other) => new(_ranges.Concat(other._ranges));

    /// <summary>The code points in both sets.</summary>
    public CodePointSet Intersect(CodePointSet other) => Complement().Union(other.Complement()).Complement();

    /// <summary>The code points outside the set.</summary>
    public CodePointSet Complement() => new(
        _ranges.Select(range => range.Last + 1).Prepend(0)
            .Zip(_ranges.Select(range => range.First - 1).Append(MaxCodePoint))
            .Where(gap => gap.First <= gap.Second));

    /// <summary>The set with all cases of its letters, or only of its ASCII letters.</summary>
    public CodePointSet WithAllCases(bool isAsciiOnly)
    {
        (int From, int To)[] pairs = CasePairs.Value;
        List<(int, int)> ranges = [.. _ranges];
        foreach ((int first, int last) in _ranges)
        {
            for (int index = ~Array.BinarySearch(pairs, (first, -1)); index < pairs.Length && pairs[index].From <= last; index++)
            {
                (int from, int to) = pairs[index];
                if ((to < first || to > last) && (!isAsciiOnly || Math.Max(from, to) <= 0x7F))
                {
                    ranges.Add((to, to));
                }
            }
        }

        return new CodePointSet(ranges);
    }

    /// <summary>A .NET pattern for one code point of the set, to which a quantifier may be appended. .NET matches UTF-16 units, hence the surrogate pairs.</summary>
    public string ToPattern()
    {
        var basic = new StringBuilder();
        var pairs = new StringBuilder();
        foreach ((int first, int last) in _ranges)
        {
            basic.Append(Units(first, Math.Min(last, 0xD7FF))).Append(Units(Math.Max(first, 0xE000), Math.Min(last, char.MaxValue)));
            for (int start = Math.Max(first, char.MaxValue + 1), end; start <= last; start = end + 1)
            {
                // The low surrogates repeat every 0x400 code points, so a range has a head, whole blocks and a tail.
                end = start % 0x400 == 0 && last - start >= 0x3FF ? ((last + 1) & ~0x3FF) - 1 : Math.Min(last, start | 0x3FF);
                (string from, string to) = (char.ConvertFromUtf32(start), char.ConvertFromUtf32(end));
                pairs.Append("|[").Append(Units(from[0], to[0])).Append("][").Append(Units(from[1], to[1])).Append(']');
            }
        }

        string units = basic.Length == 0 ? @"[^\u0000-\uFFFF]" : $"[{basic}]";
        return pairs.Length == 0 ? units : $"(?:{units}{pairs})";
    }

    private static string Units(int first, int last) =>
        first > last ? ""
        : first == last ? string.Create(CultureInfo.InvariantCulture, $@"\u{first:X4}")
        : string.Create(CultureInfo.InvariantCulture, $@"\u{first:X4}-\u{last:X4}");

    // The invariant culture does not map the long s and the Kelvin sign to ASCII letters, but Unicode's case folding does.
    private static (int, int)[] FindCasePairs() =>
    [
        .. Enumerable.Range(0, char.MaxValue + 1)
            .Select(code => (Code: code, Folded: code switch { 0x17F => 's', 0x212A => 'k', _ => (int)char.ToLowerInvariant(char.ToUpperInvariant((char)code)) }))
            .Where(letter => letter.Code != letter.Folded)
            .GroupBy(letter => letter.Folded, letter => letter.Code)
            .Select(cases => cases.Append(cases.Key).ToArray())
            .SelectMany(cases => cases.SelectMany(from => cases.Select(to => (from, to))))
            .Order(),
    ];
}
