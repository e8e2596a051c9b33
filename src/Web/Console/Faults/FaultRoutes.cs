using Compat.Web.Console.Api;

namespace Compat.Web.Console.Faults;

/// <summary>The routes of this area.</summary>
internal static class FaultRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
