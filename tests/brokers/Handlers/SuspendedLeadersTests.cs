using System.Net;
using Compat.Brokers.Handlers;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Handlers;

public sealed class SuspendedLeadersTests
{
    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(true, 14, false)]
    [InlineData(true, 15, true)]
    public void Only_a_recent_connection_to_a_broker_with_healthy_partitions_stays_open(bool hasHealthy, int ageSeconds, bool isClosed)
    {
        var time = new FakeTimeProvider();
        var address = new IPEndPoint(IPAddress.Loopback, 1);
        var connection = new ConnectionInfo(1, "PLAINTEXT", address, address) { OpenedAt = time.GetTimestamp() };
        var context = new RequestContext(connection, ApiKey.Metadata, 12, 1, "app");
        time.Advance(TimeSpan.FromSeconds(ageSeconds));

        new SuspendedLeaders(() => hasHealthy, time).Disconnect(context);

        Assert.Equal(isClosed, context.ClosesConnection);
    }
}
