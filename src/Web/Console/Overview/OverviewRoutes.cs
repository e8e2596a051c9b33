using Compat.Web.Console.Api;

namespace Compat.Web.Console.Overview;

/// <summary>The routes of this area.</summary>
internal static class OverviewRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
