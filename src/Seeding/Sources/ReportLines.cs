namespace Compat.Seeding.Sources;

/// <summary>Lines of a load for the command that has caused it. Any thread may add one.</summary>
internal sealed class ReportLines
{
    private const int MaxLines = 20;

    private readonly Lock _lock = new();
    private readonly List<string> _lines = [];
    private int _dropped;

    public void Add(string line)
    {
        lock (_lock)
        {
            if (_lines.Count < MaxLines)
            {
                _lines.Add(line);
            }
            else
            {
                _dropped++;
            }
        }
    }

    public List<string> ToList()
    {
        lock (_lock)
        {
            return _dropped == 0 ? [.. _lines] : [.. _lines, $"The broker logs {_dropped} more of these lines."];
        }
    }
}
