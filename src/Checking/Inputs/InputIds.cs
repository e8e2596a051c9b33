using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Compat.Operations.Repeating;

namespace Compat.Checking.Inputs;

/// <summary>Finds the inputs whose ids a text contains, in one pass for each kind of id. Any thread may search.</summary>
internal sealed class InputIds(Random random)
{
    private static readonly Regex[] Patterns = [IdPatterns.Id(), IdPatterns.Uuid(), IdPatterns.Number()];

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
        string searched = IdPatterns.WithEmbedded(text);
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
}
