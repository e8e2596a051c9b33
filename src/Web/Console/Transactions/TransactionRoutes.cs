using Compat.Web.Console.Api;

namespace Compat.Web.Console.Transactions;

/// <summary>The routes of this area.</summary>
internal static class TransactionRoutes
{
    public static void Add(RouteTable routes)
    {
    }
}
