using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Compat.Checking.Inputs;

/// <summary>The values of one input's placeholders. They are random, so that rows of earlier runs in a database match no input.</summary>
internal sealed record Placeholders(string Id, string Uuid, string Number)
{
    // Ten digits that fit a 32-bit integer and are no current time in seconds.
    private const int FirstNumber = 1_000_000_000;
    private const int LastNumber = 1_500_000_000;

    public static Placeholders Create(Random random)
    {
        return new($"chk{Hex(12)}", $"{Hex(8)}-{Hex(4)}-4{Hex(3)}-a{Hex(3)}-{Hex(12)}", $"{random.Next(FirstNumber, LastNumber)}");

        string Hex(int digits) => random.GetHexString(digits, lowercase: true);
    }

    public string Fill(string text) => text.Replace("{id}", Id, StringComparison.Ordinal)
        .Replace("{uuid}", Uuid, StringComparison.Ordinal)
        .Replace("{number}", Number, StringComparison.Ordinal);
}

/// <summary>Finds the inputs whose ids a text contains, in one pass for each kind of id. Any thread may search.</summary>
internal sealed partial class InputIds(Random random)
{
    private static readonly Regex[] Patterns = [Id(), Uuid(), Number()];

    private readonly ConcurrentDictionary<string, int> _inputs = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentDictionary<int, Placeholders> _values = new();

    /// <summary>An input's values, which are added at the first call.</summary>
    public Placeholders Of(int input) => _values.GetValueOrDefault(input) ?? Add(input);

    public Placeholders Add(int input)
    {
        Placeholders values;
        do
        {
            values = Placeholders.Create(random);
        }
        while (!_inputs.TryAdd(values.Number, input));

        _values[input] = values;
        _inputs[values.Id] = input;
        _inputs[values.Uuid] = input;
        _inputs[values.Uuid.Replace("-", "", StringComparison.Ordinal)] = input;
        return values;
    }

    public HashSet<int> FindIn(string text)
    {
        HashSet<int> found = [];
        string searched = string.Join('\n', EmbeddedBytes.In(text).Prepend(text));
        foreach (Regex pattern in Patterns)
        {
            foreach (ValueMatch match in pattern.EnumerateMatches(searched))
            {
                if (_inputs.TryGetValue(searched.Substring(match.Index, match.Length), out int input))
                {
                    found.Add(input);
                }
            }
        }

        return found;
    }

    /// <summary>Replaces each id with its input's number, which is the same in every run.</summary>
    public string ReplaceIn(string text) => Patterns.Aggregate(text, (result, pattern) => pattern.Replace(result, NameOf));

    private string NameOf(Match id) => _inputs.TryGetValue(id.Value, out int input) ? $"<input {input + 1}>" : id.Value;

    [GeneratedRegex("chk[0-9a-f]{12}", RegexOptions.IgnoreCase)]
    private static partial Regex Id();

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{32}", RegexOptions.IgnoreCase)]
    private static partial Regex Uuid();

    [GeneratedRegex("(?<![0-9])[0-9]{10}(?![0-9])")]
    private static partial Regex Number();
}
