using Compat.Web.Console.Api;

namespace Compat.Web.Console.Why;

/// <summary>The routes of this area.</summary>
internal static class WhyRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
