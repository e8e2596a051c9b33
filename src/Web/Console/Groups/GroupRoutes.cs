using Compat.Web.Console.Api;

namespace Compat.Web.Console.Groups;

/// <summary>Groups of every type: the list, holders and lag, moving offsets, and deletion.</summary>
internal static class GroupRoutes
{
    public static void Add(RouteTable routes)
    {
        routes.Get("groups", GroupList.ReplyAsync);
        routes.Get("groups/{group}", GroupPage.ReplyAsync);
        routes.Post("groups/{group}/offsets", GroupChanges.MoveAsync);
        routes.Delete("groups/{group}", GroupChanges.DeleteAsync);
    }
}
