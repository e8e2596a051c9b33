using Compat.Web.Console.Api;

namespace Compat.Web.Console.Topics;

/// <summary>The routes of this area.</summary>
internal static class TopicRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
