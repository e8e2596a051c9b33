using Compat.Web.Routing;

namespace Compat.Web.Tests.Routing;

public sealed class RouteTableTests
{
    [Theory]
    [InlineData("GET", "topics/a", "read", "GET DELETE")]
    [InlineData("HEAD", "topics/a", "read", "GET DELETE")]
    [InlineData("DELETE", "topics/a", "delete", "GET DELETE")]
    [InlineData("PUT", "topics/a", null, "GET DELETE")]
    [InlineData("GET", "topics", null, "")]
    [InlineData("GET", "topics/a/b", null, "")]
    [InlineData("GET", "files", null, "")]
    [InlineData("GET", "files/index", "index", "GET *")]
    [InlineData("PUT", "files/a/b", "rest", "*")]
    public void Match_returns_the_first_route_and_the_methods_of_the_path(string method, string path, string? handler, string methods)
    {
        var routes = new RouteTable<Route<Func<string>>>();
        routes.Add(new("GET", "topics/{topic}", () => "read"));
        routes.Add(new("DELETE", "topics/{topic}", () => "delete"));
        routes.Add(new("GET", "files/index", () => "index"));
        routes.Add(new(Route.AnyMethod, "files/**", () => "rest"));

        RouteMatch<Route<Func<string>>> match = routes.Match(method, path.Split('/'));

        Assert.Equal(handler, match.Route?.Handler());
        Assert.Equal(methods, string.Join(' ', match.Methods));
    }
}
