using Compat.Web.Console.Api;

namespace Compat.Web.Console.Records;

/// <summary>The routes of this area.</summary>
internal static class RecordRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
