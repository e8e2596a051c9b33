using Compat.Brokers.Requests;

namespace Compat.Brokers.Handlers;

/// <summary>Handles clients that look for a leader or coordinator whose successor this broker cannot know.</summary>
/// <param name="leadsHealthyPartition">Whether this broker has a leadership that is not suspended.</param>
/// <param name="time">Measures the age of connections.</param>
internal sealed class SuspendedLeaders(Func<bool> leadsHealthyPartition, TimeProvider time)
{
    /// <summary>librdkafka doubles its reconnect delay unless a connection has lasted 10 s, its default reconnect.backoff.max.ms.</summary>
    private static TimeSpan MinConnectionAge => TimeSpan.FromSeconds(15);

    /// <summary>
    /// Closes the connection after the response. Clients prefer an open connection, and would never ask another broker. A recent
    /// connection stays open if the client may have returned for a healthy partition.
    /// </summary>
    public void Disconnect(RequestContext context)
    {
        if (context.Connection.IsFromConsole)
        {
            return;
        }

        if (time.GetElapsedTime(context.Connection.OpenedAt) < MinConnectionAge && leadsHealthyPartition())
        {
            return;
        }

        context.CloseConnection("this broker is cut off from its cluster, so the client must ask another broker for the leader");
    }
}
