namespace Compat.Web.Console.Topics;

/// <summary>The figures of some topics, from all their leaders. They do not depend on the caller's rights.</summary>
internal sealed class ClusterFigures(Dictionary<string, Figures> figures)
{
    private readonly Figures _none = new();

    /// <summary>A sentence for each leader whose figures are missing or incomplete.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The figures of a topic or of a partition's number; zeros if no leader has reported it.</summary>
    public Figures this[string key] => figures.GetValueOrDefault(key) ?? _none;

    public void Add(LeaderFigures part)
    {
        Missing.AddRange(part.Missing);
        foreach ((string key, Figures row) in part.Rows)
        {
            if (!figures.TryAdd(key, row))
            {
                figures[key].Add(row);
            }
        }
    }
}
