using Compat.Operations.Findings;

namespace Compat.Operations.Records;

/// <summary>
/// The verdict on one input. A finding refuses it, unless the user allows that. A doubt becomes a finding unless another record
/// settles it, so the order of the records decides nothing.
/// </summary>
/// <param name="report">Receives the line and the text of the first warning of each cause, for up to 100 causes.</param>
/// <param name="spell">Writes an option with a value as the user would give it.</param>
public sealed class WriteWarnings(Action<long, string> report, Func<string, string, string> spell)
{
    private const int MaxCauses = 100;

    private readonly HashSet<string> _causes = [];

    // The kinds of decision and the columns bound these three.
    private readonly HashSet<string> _notes = [];
    private readonly HashSet<string> _settled = [];
    private readonly Dictionary<string, LineException> _doubts = [];

    /// <summary>Receives each decision that no option has made, once.</summary>
    public Action<string>? Inform { get; init; }

    /// <summary>The findings that are only warnings.</summary>
    public AllowedFindings Allowed { get; init; }

    /// <summary>If it is set, it decides about each finding.</summary>
    public Action<FindingKind, string>? OnFinding { get; init; }

    internal bool HasDoubts => _doubts.Count > 0;

    /// <summary>For a pass over an input that was checked before.</summary>
    public static WriteWarnings Silent() => new((_, _) => { }, (name, value) => $"{name}={value}") { Allowed = AllowedFindings.All };

    internal void Warn(long line, string text, string? cause = null)
    {
        if (_causes.Count <= MaxCauses && _causes.Add(cause ?? text))
        {
            report(line, _causes.Count > MaxCauses ? $"There are more than {MaxCauses} warnings. The others are not shown." : text);
        }
    }

    /// <exception cref="LineException">The user does not allow the finding.</exception>
    internal void Found(long line, string text, string? cause = null, FindingKind kind = FindingKind.AlteredData)
    {
        if (OnFinding is not null)
        {
            OnFinding(kind, text);
        }
        else if (Allowed.Contains(kind))
        {
            Warn(line, text, cause);
        }
        else
        {
            throw new LineException(line, $"{text} To accept this, use {spell(AllowedFindings.OptionName, AllowedFindings.NameOf(kind))}.") { Finding = kind };
        }
    }

    /// <summary>Notes the first record that has two readings. With <paramref name="isError"/>, nobody can allow it.</summary>
    internal void Doubt(string question, long line, string text, bool isError = false)
    {
        if (!_settled.Contains(question) && !_doubts.ContainsKey(question))
        {
            _doubts[question] = new LineException(line, text) { Finding = isError ? null : FindingKind.AlteredData };
        }
    }

    /// <summary>Notes a record that answers a question for the whole input.</summary>
    internal void Settle(string question)
    {
        _settled.Add(question);
        _doubts.Remove(question);
    }

    /// <exception cref="LineException">A doubt remains, and the user does not allow it.</exception>
    internal void DecideDoubts()
    {
        if (!HasDoubts)
        {
            return;
        }

        foreach ((string question, LineException doubt) in _doubts.OrderBy(each => each.Value.Line).ToList())
        {
            Settle(question);
            Found(doubt.Line, doubt.Finding is null ? throw doubt : doubt.Reason);
        }
    }

    internal void Note(string text)
    {
        if (_notes.Add(text))
        {
            Inform?.Invoke(text);
        }
    }

    internal string Spell(string option, string value) => spell(option, value);
}
