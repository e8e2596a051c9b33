using Compat.Operations.Filtering;
using Compat.Operations.Pulling;
using Compat.Operations.Sending;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>Applies a search to dead letters as they are stored. It may block while it asks a registry.</summary>
public sealed class LetterSearch(Selection selection, RecordText text)
{
    private string? _problem;
    private bool _hasMatched;

    /// <summary>Whether the user has named neither a registry nor the format of the values.</summary>
    public bool LacksRegistry { get; init; }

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
        if (LacksRegistry && text.Value.WasRead && ImportedIds.IdOf(record.Value) is not null)
        {
            _problem ??= "They seem to have a schema. To decode them, add --registry.";
        }

        _hasMatched |= matches;
        return matches;
    }
}
