using Compat.Web.Console.Api;

namespace Compat.Web.Console.Broker;

/// <summary>The routes of this area.</summary>
internal static class BrokerRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
