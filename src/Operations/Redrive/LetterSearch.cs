using Compat.Operations.Filtering;
using Compat.Operations.Pulling;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>Applies a search to dead letters as they are stored. It may block while it asks a registry.</summary>
public sealed class LetterSearch(Selection selection, RecordText text)
{
    private string? _problem;
    private bool _hasMatched;

    internal IEnumerable<string> Warnings()
    {
        if (_problem is not null)
        {
            yield return $"Some dead letters cannot be decoded, so the search did not see their fields. {_problem}";
        }

        if (!_hasMatched)
        {
            yield return $"No record matches the search. {string.Join(' ', selection.Explain())}";
        }
    }

    internal bool Matches(int partition, in Record record)
    {
        bool matches = selection.Includes(partition) && selection.Matches(record, text);
        _problem ??= text.Value.Problem ?? text.Key.Problem;
        _hasMatched |= matches;
        return matches;
    }
}
