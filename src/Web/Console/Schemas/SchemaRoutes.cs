using Compat.Web.Console.Api;

namespace Compat.Web.Console.Schemas;

/// <summary>The routes of this area.</summary>
internal static class SchemaRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
