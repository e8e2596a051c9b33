using Compat.Operations.Filtering;
using Compat.Operations.Pulling;
using Compat.Operations.Sending;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>Applies a search to dead letters as they are stored. It may block while it asks a registry.</summary>
public sealed class LetterSearch(Selection selection, RecordText text)
{
    private readonly bool _excludesByContent = selection.Filters.Exists(filter => filter.ExcludesByContent);
    private string? _problem;
    private bool _hasMatched;
    private bool _hasSearchedEmpty;

    /// <summary>Whether the user has named neither a registry nor the format of the values.</summary>
    public bool LacksRegistry { get; init; }

    internal Selection Selection => selection;

    /// <summary>Whether the search may have missed a dead letter that it cannot decode.</summary>
    internal bool IsIncomplete => _problem is not null;

    /// <summary>How the search was read. Without a match, a warning says that instead.</summary>
    internal List<string> Explain() => _hasMatched ? selection.Explain() : [];

    internal IEnumerable<string> Warnings()
    {
        if (_problem is not null)
        {
            yield return $"Some dead letters cannot be decoded, so the search did not see their fields. {_problem}";
        }

        if (_hasSearchedEmpty)
        {
            yield return "Some dead letters have neither key nor value. The search saw only their headers, and not their originals.";
        }

        if (selection.FindEmptyFilter() is { } empty)
        {
            yield return empty;
        }

        if (!_hasMatched)
        {
            yield return $"No record matches the search. {string.Join(' ', selection.Explain())}";
        }
    }

    internal bool Includes(int partition) => selection.Includes(partition);

    internal bool Matches(int partition, in Record record)
    {
        if (!Includes(partition))
        {
            return false;
        }

        bool matches = selection.Matches(record, text);
        _problem ??= text.Value.Problem ?? text.Key.Problem;
        if (LacksRegistry && text.Value.WasRead && ImportedIds.IdOf(record.Value) is not null)
        {
            _problem ??= "They seem to have a schema. To decode them, add --registry.";
        }

        _hasSearchedEmpty |= record.IsKeyNull && record.IsValueNull && (text.Key.WasRead || text.Value.WasRead);
        _hasMatched |= matches;
        return matches;
    }

    /// <summary>Why the record that has just matched may be one that the user means to exclude; null if the match is certain.</summary>
    internal string? FindProblem(in Record record)
    {
        if (record.IsKeyNull && record.IsValueNull)
        {
            return _excludesByContent ? "the dead letter has no key or value for the filter to test; select it by its headers or offset" : null;
        }

        return selection.MatchedUndecoded(record, text)
            ? "the filter cannot decode the dead letter; use --registry, --key-format or --value-format, or select it by its headers or offset"
            : null;
    }
}
