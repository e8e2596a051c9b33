using Compat.Web.Console.Api;

namespace Compat.Web.Console.Connect;

/// <summary>The routes of this area.</summary>
internal static class ConnectRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
