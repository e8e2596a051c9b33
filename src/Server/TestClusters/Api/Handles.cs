using Compat.Web.Control;

namespace Compat.Server.TestClusters.Api;

/// <summary>Objects that a client names by a number from 1.</summary>
internal sealed class Handles<T>(string kind, int limit)
    where T : class
{
    private readonly Lock _lock = new();
    private readonly List<T> _items = [];

    /// <summary>Creates an object unless the limit is reached, and returns its number.</summary>
    public int Add(Func<T> create)
    {
        lock (_lock)
        {
            if (_items.Count == limit)
            {
                throw ControlException.Failed($"A cluster can have at most {limit} {kind}s. Start a new cluster.");
            }

            _items.Add(create());
            return _items.Count;
        }
    }

    public T Find(int number)
    {
        lock (_lock)
        {
            return _items.ElementAtOrDefault(number - 1) ?? throw ControlException.NotFound($"This cluster has no {kind} {number}.");
        }
    }
}
