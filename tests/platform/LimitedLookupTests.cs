using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

public class LimitedLookupTests
{
    [Fact]
    public void AddressesOf_names_the_host_if_the_resolver_still_blocks()
    {
        var resolver = new Lock();
        lock (resolver)
        {
            SocketException failure = Assert.Throws<SocketException>(() => LimitedLookup.AddressesOf("broker", Resolve, TimeSpan.Zero));
            Assert.Contains("no name server has answered for broker", failure.Message, StringComparison.Ordinal);
        }

        IPAddress[] Resolve(string host)
        {
            lock (resolver)
            {
                return [];
            }
        }
    }

    [Fact]
    public void Run_returns_the_answer() => Assert.Equal("a", LimitedLookup.Run(() => "a", Wait.Limit));

    [Fact]
    public void Run_returns_null_for_an_unknown_name() =>
        Assert.Null(LimitedLookup.Run<string>(() => throw new SocketException((int)SocketError.HostNotFound), Wait.Limit));

    [Fact]
    public void Run_returns_null_while_the_resolver_still_blocks()
    {
        var resolver = new Lock();
        lock (resolver)
        {
            Assert.Null(LimitedLookup.Run(Resolve, TimeSpan.Zero));
        }

        string Resolve()
        {
            lock (resolver)
            {
                return "late";
            }
        }
    }
}
