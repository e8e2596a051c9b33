using Compat.Brokers.Hosting;

namespace Compat.Web.Console.Api;

/// <summary>Answers a call, or throws <see cref="ConsoleException"/> or the client's KafkaException.</summary>
internal delegate Task ConsoleHandler(ConsoleCall call);

/// <summary>A method and a path below <c>/api/v1/</c>. A segment in braces, such as <c>{topic}</c>, matches any one segment.</summary>
internal sealed class ConsoleRoute(string method, string pattern, ConsoleHandler handler)
{
    public string Method => method;

    public string Pattern => pattern;

    public ConsoleHandler Handler => handler;

    public string[] Segments { get; } = pattern.Split('/', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The limit for the body, which is in memory before the handler runs.</summary>
    public int MaxBodyBytes { get; set; } = 1 << 20;

    /// <summary>Whether only <see cref="ConsoleCall.AskAsync"/> reaches it. HTTP clients get status 404.</summary>
    public bool IsForBrokers { get; set; }

    public bool Matches(string[] path)
    {
        bool matches = path.Length == Segments.Length;
        for (int index = 0; matches && index < path.Length; index++)
        {
            matches = Segments[index].StartsWith('{') || Segments[index] == path[index];
        }

        return matches;
    }
}

/// <summary>The console's routes and the state that they share. Both are created at the first request, and dropped when the console is idle.</summary>
internal sealed class RouteTable(ConsoleHost host)
{
    private readonly List<object> _states = [];

    public ConsoleHost Host => host;

    public CallLimits Limits { get; } = new();

    /// <summary>The routes. The first that matches a request answers it.</summary>
    public List<ConsoleRoute> All { get; } = [];

    /// <summary>Adds a route that changes nothing.</summary>
    public ConsoleRoute Get(string pattern, ConsoleHandler handler) => Add("GET", pattern, handler);

    public ConsoleRoute Post(string pattern, ConsoleHandler handler) => Add("POST", pattern, handler);

    public ConsoleRoute Patch(string pattern, ConsoleHandler handler) => Add("PATCH", pattern, handler);

    public ConsoleRoute Delete(string pattern, ConsoleHandler handler) => Add("DELETE", pattern, handler);

    /// <summary>The one instance of a class, such as a cache or the samples of a chart. All callers share it, and it must be thread-safe.</summary>
    public T State<T>(Func<T> create)
        where T : class
    {
        lock (_states)
        {
            foreach (object state in _states)
            {
                if (state is T found)
                {
                    return found;
                }
            }

            T created = create();
            _states.Add(created);
            return created;
        }
    }

    /// <summary>Returns its argument, and disposes it when the console is idle. Call it while the routes are added.</summary>
    public T Own<T>(T resource)
        where T : IDisposable
    {
        _states.Add(resource);
        return resource;
    }

    /// <summary>Disposes the states that are <see cref="IDisposable"/>.</summary>
    public void Release()
    {
        lock (_states)
        {
            _states.ForEach(state => (state as IDisposable)?.Dispose());
            _states.Clear();
        }
    }

    private ConsoleRoute Add(string method, string pattern, ConsoleHandler handler)
    {
        All.Add(new ConsoleRoute(method, pattern, handler));
        return All[^1];
    }
}
