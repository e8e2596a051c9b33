using Compat.Brokers.Requests;

namespace Compat.Brokers.Handlers;

/// <summary>Handles clients that look for a leader or coordinator whose successor this broker cannot know.</summary>
internal static class SuspendedLeaders
{
    /// <summary>Closes the connection after the response. Clients prefer an open connection, and would never ask another broker.</summary>
    public static void Disconnect(RequestContext context)
    {
        if (!context.Connection.IsFromConsole)
        {
            context.CloseConnection("this broker is cut off from its cluster, so the client must ask another broker for the leader");
        }
    }
}
