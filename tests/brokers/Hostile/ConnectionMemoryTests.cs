using System.Buffers.Binary;
using System.Net.Security;
using System.Net.Sockets;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Brokers.Tests.Transport;
using Compat.Security.Tests;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Hostile;

/// <summary>Tests that measure memory, or need much of it: beside others they would measure those.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class MemoryCollection
{
    public const string Name = "memory";
}

[Collection(MemoryCollection.Name)]
[Trait("Needs", "Time")]
public class ConnectionMemoryTests
{
    [Fact]
    public async Task A_connection_costs_no_more_than_what_arrived_on_it_whatever_it_announces()
    {
        await using BrokerFixture fixture = await BrokerFixture.StartAsync();
        await AskAsync(fixture);
        long before = SettledMemory();
        var clients = new List<TcpClient>();
        byte[] start = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(start, 100 * 1024 * 1024);
        for (int i = 0; i < 200; i++)
        {
            TcpClient client = await fixture.ConnectAsync();
            await client.GetStream().WriteAsync(start);
            clients.Add(client);
        }

        await AskAsync(fixture);
        long after = SettledMemory();

        // The clients are in this process too: half of it is theirs. Pools of the tests before may give memory back meanwhile.
        Assert.InRange(after - before, long.MinValue, 200 * 32 * 1024);
        clients.ForEach(client => client.Dispose());
    }

    /// <summary>What a client has sent of a request is decrypted and kept. What else was needed for that is for others when the client stops.</summary>
    [Fact]
    public async Task A_TLS_client_that_stops_in_the_midst_of_a_request_costs_what_it_has_sent_and_one_record()
    {
        const int Clients = 100;
        const int Announced = 63 * 1024;
        await using BrokerFixture fixture = await BrokerFixture.StartAsync(["listeners=SSL://localhost:0", "inter.broker.listener.name=SSL", .. TestStores.KeyStore("PEM")]);
        var clients = new List<SslStream>();
        for (int i = 0; i < Clients; i++)
        {
            SslStream client = await TlsTests.ConnectAsync(fixture, SystemFeatures.NewestTls, certificate: null);
            await TlsTests.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(client, new(), 0);
            clients.Add(client);
        }

        byte[] start = new byte[Announced - 1024];
        BinaryPrimitives.WriteInt32BigEndian(start, Announced);
        long before = SettledMemory();
        long sent = SteadyClock.Shared.GetTimestamp();
        foreach (SslStream client in clients)
        {
            await client.WriteAsync(start);
        }

        await Eventually.True(() => fixture.Broker.Server.Connections.Connections.All(connection => connection.LastActiveAt > sent));
        Assert.InRange(SettledMemory() - before, long.MinValue, Clients * (Announced + (48 * 1024)));
        clients.ForEach(client => client.Dispose());
    }

    // What the tests before have left may take several collections to go.
    private static long SettledMemory()
    {
        long memory = GC.GetTotalMemory(forceFullCollection: true);
        for (long before = long.MaxValue; memory < before;)
        {
            GC.WaitForPendingFinalizers();
            before = memory;
            memory = GC.GetTotalMemory(forceFullCollection: true);
        }

        return memory;
    }

    private static async Task AskAsync(BrokerFixture fixture)
    {
        using SocketClient client = await fixture.ConnectClientAsync();
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
    }
}
