using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transport;

/// <summary>The limit on concurrent logins, when clients connect faster than closed connections end.</summary>
public class PendingLoginLimitTests
{
    [Fact]
    public void Each_login_over_the_limit_closes_another_one()
    {
        const int Excess = 3;
        var time = new FakeTimeProvider();
        var logins = new PendingLogins(time);
        var address = new IPEndPoint(IPAddress.Loopback, 9093);
        List<LinkedListNode<Connection>> entries = [];
        for (int id = 0; id < PendingLogins.Most + Excess; id++)
        {
            // The connections do not run, so none of them leaves after it is closed.
            MemoryChannel channel = MemoryChannel.CreatePair(address, address).Server;
            var info = new ConnectionInfo(id, "SASL_PLAINTEXT", address, address);
            entries.Add(logins.Enter(new Connection(channel, info, maxFrameBytes: 1, dispatcher: null!, time, NullLogger.Instance)));
        }

        Assert.Equal([0, 1, 2], entries.Select(entry => entry.Value.Info).Where(info => info.CloseReason is not null).Select(info => info.Id));

        // The closed ones still leave when they end.
        entries.ForEach(logins.Leave);
    }
}
