using Compat.Web.Console.Api;

namespace Compat.Web.Console.Clients;

/// <summary>The routes of this area.</summary>
internal static class ClientRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
