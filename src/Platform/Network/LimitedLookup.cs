using System.Net;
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

    /// <summary>The addresses of a host, within <see cref="Long"/>.</summary>
    /// <exception cref="SocketException">The name is unknown, or the limit has passed.</exception>
    public static IPAddress[] AddressesOf(string host) => AddressesOf(host, Dns.GetHostAddresses, Long);

    internal static IPAddress[] AddressesOf(string host, Func<string, IPAddress[]> resolve, TimeSpan limit)
    {
        Task<IPAddress[]> running = BlockingCall.Start(() => resolve(host));
        if (Task.WaitAny([running], limit) < 0)
        {
            throw new SocketException((int)SocketError.TryAgain, $"no name server has answered for {host}; check DNS or use an IP address");
        }

        return running.GetAwaiter().GetResult();
    }
}
