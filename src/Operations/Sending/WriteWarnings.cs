namespace Compat.Operations.Sending;

/// <summary>Passes on the first warning of each cause, for up to 100 causes.</summary>
/// <param name="report">Receives the line and the text.</param>
/// <param name="spell">Writes an option with a value as the user would give it.</param>
public sealed class WriteWarnings(Action<long, string> report, Func<string, string, string> spell)
{
    private const int MaxCauses = 100;

    private readonly HashSet<string> _causes = [];

    // The kinds of decision bound it.
    private readonly HashSet<string> _notes = [];

    /// <summary>Receives each inference once. An inference is expected behaviour, so it is no warning.</summary>
    public Action<string>? Inform { get; init; }

    /// <summary>If it is set, it receives the warnings that fail a strict test, instead of the usual receiver.</summary>
    public Action<long, string>? ReportStrict { get; init; }

    /// <summary>Discards all warnings.</summary>
    public static WriteWarnings Silent() => new((_, _) => { }, (name, value) => $"{name}={value}");

    /// <summary>Adds a warning whose text is its cause.</summary>
    public void Add(long line, string text) => Add(line, text, text);

    internal void Add(long line, string cause, string text, bool failsStrict = false)
    {
        if (_causes.Count <= MaxCauses && _causes.Add(cause))
        {
            Action<long, string> receiver = failsStrict ? ReportStrict ?? report : report;
            receiver(line, _causes.Count > MaxCauses ? $"There are more than {MaxCauses} warnings. The others are not shown." : text);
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
