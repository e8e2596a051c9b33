using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

/// <summary>The routes of this area.</summary>
internal static class GroupRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
