using System.Globalization;
using System.Text.RegularExpressions;

namespace Compat.Operations.Repeating;

/// <summary>A placeholder in a sample.</summary>
internal enum Placeholder
{
    Id,
    Uuid,
    Number,
    Key,
}

/// <summary>The placeholder values of numbered copies. Ids count up from a random start, so they are unique without a table.</summary>
internal sealed partial class IdSequence(Placeholders start, int keys)
{
    private const int CounterDigits = 12;
    private const long CounterMask = (1L << (4 * CounterDigits)) - 1;

    // Ascending UUIDs would be cheaper for a database index than real ones. This factor scatters their first digits.
    private const long Scatter = 2_654_435_761;

    private readonly long _firstCounter = CounterOf(start.Id);
    private readonly long _firstNumber = long.Parse(start.Number, CultureInfo.InvariantCulture);
    private readonly string _uuidMiddle = start.Uuid[8..^CounterDigits];

    public string ValueOf(Placeholder placeholder, long copy)
    {
        long counter = (_firstCounter + copy) & CounterMask;
        return placeholder switch
        {
            Placeholder.Id => $"chk{counter:x12}",
            Placeholder.Uuid => $"{unchecked((uint)(counter * Scatter)):x8}{_uuidMiddle}{counter:x12}",
            Placeholder.Number => $"{_firstNumber + copy}",
            _ => $"{(copy % keys) + 1}",
        };
    }

    /// <summary>The copy of each value in a text. A foreign value gives a number outside the range of the sent copies.</summary>
    public IEnumerable<long> FindIn(string text, Placeholder placeholder) => placeholder switch
    {
        Placeholder.Id => Id().Matches(text).Select(CopyOf),
        Placeholder.Uuid => Uuid().Matches(text).Select(CopyOf),
        Placeholder.Number => Number().Matches(text).Select(match => long.Parse(match.Value, CultureInfo.InvariantCulture) - _firstNumber),
        _ => [],
    };

    private static long CounterOf(string id) =>
        long.Parse(id.AsSpan(id.Length - CounterDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private long CopyOf(Match id) => (CounterOf(id.Value) - _firstCounter) & CounterMask;

    [GeneratedRegex(Placeholders.IdPattern, RegexOptions.IgnoreCase)]
    private static partial Regex Id();

    [GeneratedRegex(Placeholders.UuidPattern, RegexOptions.IgnoreCase)]
    private static partial Regex Uuid();

    [GeneratedRegex(Placeholders.NumberPattern)]
    private static partial Regex Number();
}
