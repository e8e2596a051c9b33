using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

public class LimitedLookupTests
{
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
