using Compat.Web.Console.Api;

namespace Compat.Web.Console.DeadLetters;

/// <summary>The routes of this area.</summary>
internal static class DeadLetterRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
