using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>Limits the wait for the system's resolver, which blocks for half a minute or more if no name server answers.</summary>
public static class LimitedLookup
{
    /// <summary>For a result that the broker can do without.</summary>
    public static TimeSpan Short => TimeSpan.FromSeconds(1);

    /// <summary>For a result that decides a node's address or role. The resolver asks its second name server after 5 s.</summary>
    public static TimeSpan Long => TimeSpan.FromSeconds(8);

    /// <summary>The result of the lookup; null if the name is invalid or unknown, or if the limit has passed.</summary>
    public static T? Run<T>(Func<T> lookup, TimeSpan limit)
        where T : class
    {
        Task<T> running = BlockingCall.Start(lookup);
        try
        {
            return running.Wait(limit) ? running.Result : null;
        }
        catch (AggregateException e) when (e.InnerException is SocketException or ArgumentException)
        {
            return null;
        }
    }
}
