using System.Collections.Concurrent;

namespace Compat.Server.TestClusters.Api;

/// <summary>The last warnings and errors that a cluster's brokers have logged.</summary>
internal sealed class RecentWarnings
{
    private const int Limit = 10;

    private readonly ConcurrentQueue<string> _lines = new();

    public IReadOnlyList<string> Lines => _lines.ToArray();

    public void Add(string line)
    {
        _lines.Enqueue(line);
        if (_lines.Count > Limit)
        {
            _lines.TryDequeue(out _);
        }
    }
}
