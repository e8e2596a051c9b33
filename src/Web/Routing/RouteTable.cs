namespace Compat.Web.Routing;

/// <summary>The routes of an HTTP site. The site adds them before its first request, and reports a miss in its own error format.</summary>
public class RouteTable<TRoute>(params TRoute[] routes)
    where TRoute : Route
{
    private readonly List<TRoute> _routes = [.. routes];

    /// <summary>The routes in the order of their addition.</summary>
    public IReadOnlyList<TRoute> All => _routes;

    /// <summary>Adds a route and returns it.</summary>
    public TRoute Add(TRoute route)
    {
        _routes.Add(route);
        return route;
    }

    /// <summary>Finds the first route for a request.</summary>
    /// <param name="method">The request's method.</param>
    /// <param name="path">The decoded segments of its path.</param>
    /// <param name="isVisible">Selects the routes that exist for this client; null for all.</param>
    public RouteMatch<TRoute> Match(string method, string[] path, Func<TRoute, bool>? isVisible = null)
    {
        List<TRoute> matching = _routes.FindAll(route => route.Matches(path) && (isVisible is null || isVisible(route)));
        return new RouteMatch<TRoute>(matching.Find(route => route.Takes(method)), matching.ConvertAll(route => route.Method));
    }
}

/// <summary>The result of a lookup.</summary>
/// <param name="Route">The route; null if the path is unknown or does not take the method.</param>
/// <param name="Methods">The methods that the path takes; empty if it is unknown.</param>
public sealed record RouteMatch<TRoute>(TRoute? Route, IReadOnlyList<string> Methods)
    where TRoute : Route;
