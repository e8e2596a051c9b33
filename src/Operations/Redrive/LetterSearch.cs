using Compat.Operations.Filtering;
using Compat.Operations.Pulling;
using Compat.Operations.Sending;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>Applies a search to dead letters as they are stored. It may block while it asks a registry.</summary>
public sealed class LetterSearch(Selection selection, RecordText text)
{
    private readonly PastedJson[] _pieces = [.. selection.Filters.SelectMany(filter => filter.FindPastedPieces())];
    private string? _problem;
    private string? _firstPartialMatch;
    private bool _hasMatched;

    /// <summary>Whether the user has named neither a registry nor the format of the values.</summary>
    public bool LacksRegistry { get; init; }

    internal IEnumerable<string> Warnings()
    {
        if (_problem is not null)
        {
            yield return $"Some dead letters cannot be decoded, so the search did not see their fields. {_problem}";
        }

        if (_firstPartialMatch is not null)
        {
            yield return $"The pasted JSON may match only a part of a value in {_firstPartialMatch}, as 7 matches 77. "
                + "For an exact value, write PATH=VALUE, such as customer.id=7.";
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

        foreach (PastedJson piece in _pieces)
        {
            if (matches && _firstPartialMatch is null && piece.MatchesOnlyPart(record, text))
            {
                _firstPartialMatch = $"{partition}@{record.Offset}";
            }
        }

        _hasMatched |= matches;
        return matches;
    }
}
