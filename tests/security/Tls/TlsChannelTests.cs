using System.Net;
using Compat.Brokers.Tests.Configuration;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Security.Configuration;
using Compat.Security.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Security.Tests.Tls;

/// <summary>The end of a connection with TLS, by whichever thread.</summary>
public class TlsChannelTests
{
    private static readonly IPEndPoint Somewhere = new(IPAddress.Loopback, 1);

    [Fact]
    public async Task The_other_side_is_told_that_nothing_was_cut_off()
    {
        (TlsChannel client, TlsChannel server) = await ConnectAsync();
        ValueTask<int> waiting = server.ReceiveAsync(new byte[10]);
        server.Abort();
        Assert.Equal(0, await client.ReceiveAsync(new byte[10]));
        Assert.InRange(await waiting, IByteChannel.Failed, 0);
        client.Dispose();
        server.Dispose();
    }

    [Fact]
    public async Task A_TLS_channel_can_be_closed_during_reads_and_writes()
    {
        for (int round = 0; round < 50; round++)
        {
            (TlsChannel client, TlsChannel server) = await ConnectAsync();
            Task[] busy = [SendAsync(client), SendAsync(server), ReceiveAsync(client), ReceiveAsync(server)];
            server.Abort();
            client.Abort();
            await Task.WhenAll(busy);
            client.Dispose();
            server.Dispose();
        }
    }

    [Fact]
    public void Closing_waits_for_running_TLS_operations_and_refuses_new_ones()
    {
        var use = new TlsUse();
        use.Enter();
        Assert.False(use.TryEnd());
        use.Leave();
        Assert.True(use.TryEnd());
        Assert.Throws<IOException>(use.Enter);
        use.Leave();
        Assert.Throws<IOException>(use.Enter);
    }

    private static async Task<(TlsChannel Client, TlsChannel Server)> ConnectAsync()
    {
        TlsConfig config = TestConfig.Load(
            ["listeners=SSL://:9092", "inter.broker.listener.name=SSL", .. TestStores.KeyStore("PEM"), .. TestStores.TrustStore("PEM")]).Security!.ByListener["SSL"].Tls!;
        var settings = new TlsSettings("SSL", config, isServed: true, new SettingFiles(), TimeProvider.System, NullLogger.Instance);
        (MemoryChannel one, MemoryChannel two) = MemoryChannel.CreatePair(Somewhere, Somewhere);
        var client = new TlsChannel(one, settings);
        var server = new TlsChannel(two, settings);
        Task<CloseReason?> connecting = client.ConnectAsync("localhost").AsTask();
        Assert.NotNull(await server.AuthenticateAsync());
        Assert.Null(await connecting);
        return (client, server);
    }

    private static Task SendAsync(TlsChannel channel) => Task.Run(async () =>
    {
        while (await channel.SendAsync([new byte[100]]))
        {
        }
    });

    private static Task ReceiveAsync(TlsChannel channel) => Task.Run(async () =>
    {
        byte[] buffer = new byte[10_000];
        while (await channel.ReceiveAsync(buffer) > 0)
        {
        }
    });
}
