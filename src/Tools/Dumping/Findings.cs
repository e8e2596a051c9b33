using Compat.Tools.Framework;

namespace Compat.Tools.Dumping;

/// <summary>Collects inconsistencies under their headings, so that they follow the dump instead of scrolling away within it.</summary>
internal sealed class Findings(ToolRun run)
{
    private const int MaxLines = 10_000;

    private readonly Dictionary<string, List<string>> _byHeading = [];
    private int _lines;

    /// <summary>Whether a file is damaged. Gaps between offsets are no damage, because compaction leaves them.</summary>
    public bool HasDamage { get; set; }

    public void Add(string heading, string line, bool isDamage = true)
    {
        _byHeading.TryAdd(heading, []);
        _byHeading[heading].Add(line);
        HasDamage |= isDamage;
        if (++_lines == MaxLines)
        {
            Flush();
        }
    }

    public void Flush()
    {
        run.Out.Flush();
        foreach ((string heading, List<string> lines) in _byHeading)
        {
            run.Error.WriteLine(string.Join('\n', lines.Prepend(heading)));
        }

        _byHeading.Clear();
        _lines = 0;
    }
}
