namespace Compat.Operations.Sending;

/// <summary>Passes on the first warning of each cause, for up to 100 causes.</summary>
/// <param name="report">Receives the line and the text.</param>
/// <param name="spell">Writes an option with a value as the user would give it.</param>
public sealed class WriteWarnings(Action<long, string> report, Func<string, string, string> spell)
{
    private const int MaxCauses = 100;

    private readonly HashSet<string> _causes = [];

    /// <summary>Discards all warnings.</summary>
    public static WriteWarnings Silent() => new((_, _) => { }, (name, value) => $"{name}={value}");

    /// <summary>Adds a warning whose text is its cause.</summary>
    public void Add(long line, string text) => Add(line, text, text);

    internal void Add(long line, string cause, string text)
    {
        if (_causes.Count <= MaxCauses && _causes.Add(cause))
        {
            report(line, _causes.Count > MaxCauses ? $"There are more than {MaxCauses} warnings. The others are not shown." : text);
        }
    }

    internal string Spell(string option, string value) => spell(option, value);
}
