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
    NowMs,
    NowIso,
}

/// <summary>What distinguishes one copy of a sample from the others.</summary>
internal readonly record struct CopyFacts(long Number, long Key, DateTimeOffset Now);

/// <summary>The placeholder values of numbered copies. Ids count up from a random start, so they are unique without a table.</summary>
internal sealed class IdSequence(Placeholders start)
{
    private const int CounterDigits = 12;
    private const long CounterMask = (1L << (4 * CounterDigits)) - 1;

    // Ascending UUIDs would be cheaper for a database index than real ones. This factor scatters their first digits.
    private const long Scatter = 2_654_435_761;

    private readonly long _firstCounter = CounterOf(start.Id);
    private readonly long _firstNumber = long.Parse(start.Number, CultureInfo.InvariantCulture);
    private readonly string _uuidMiddle = start.Uuid[8..^CounterDigits];

    public string ValueOf(Placeholder placeholder, CopyFacts copy)
    {
        long counter = (_firstCounter + copy.Number) & CounterMask;
        return placeholder switch
        {
            Placeholder.Id => $"chk{counter:x12}",
            Placeholder.Uuid => $"{unchecked((uint)(counter * Scatter)):x8}{_uuidMiddle}{counter:x12}",
            Placeholder.Number => $"{_firstNumber + copy.Number}",
            Placeholder.Key => $"{copy.Key}",
            Placeholder.NowMs => $"{copy.Now.ToUnixTimeMilliseconds()}",
            _ => copy.Now.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
        };
    }

    /// <summary>The copy of each value in a text. A foreign value gives a number outside the range of the sent copies.</summary>
    public IEnumerable<long> FindIn(string text, Placeholder placeholder) => placeholder switch
    {
        Placeholder.Id => IdPatterns.Id().Matches(text).Select(CopyOf),
        Placeholder.Uuid => IdPatterns.Uuid().Matches(text).Select(CopyOf),
        Placeholder.Number =>
            IdPatterns.Number().Matches(text).Select(match => long.Parse(match.Value, CultureInfo.InvariantCulture) - _firstNumber),
        _ => [],
    };

    private static long CounterOf(string id) =>
        long.Parse(id.AsSpan(id.Length - CounterDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private long CopyOf(Match id) => (CounterOf(id.Value) - _firstCounter) & CounterMask;
}
