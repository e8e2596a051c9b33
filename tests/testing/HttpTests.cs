using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Compat.Server.Hosting;

namespace Compat.Testing.Tests;

/// <summary>This project has no reference to ASP.NET Core, like most test projects. On .NET 8 it is also self-contained, so none is installed beside it.</summary>
public class HttpTests
{
    [Fact]
    public async Task A_metrics_port_uses_the_installed_ASP_NET_Core_or_says_that_it_is_missing()
    {
        int port = FreePort();
        var options = new TestKafkaOptions
        {
            Settings = new Dictionary<string, string> { ["metrics.port"] = $"{port}", ["metrics.host"] = "127.0.0.1", ["faults.enable"] = "true" },
        };
        if (!Directory.Exists(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../Microsoft.AspNetCore.App")))
        {
            BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => TestKafka.StartAsync(options));
            Assert.Contains("metrics.port needs the ASP.NET Core", refusal.Message, StringComparison.Ordinal);
            await using TestKafka plain = await TestKafka.StartAsync();
            Assert.Contains("registry needs the ASP.NET Core", Assert.Throws<BrokerStartException>(() => plain.SchemaRegistryUrl).Message, StringComparison.Ordinal);
            Assert.Contains("console needs the ASP.NET Core", Assert.Throws<BrokerStartException>(() => plain.ConsoleUrl).Message, StringComparison.Ordinal);
            return;
        }

        await using TestKafka kafka = await TestKafka.StartAsync(options);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        Assert.Contains("\nkafka_brokers 1\n", await http.GetStringAsync("/metrics"), StringComparison.Ordinal);
        using HttpResponseMessage added = await http.PostAsJsonAsync("/faults", new { api = "Produce", drop = true, optional = true });
        Assert.Equal(HttpStatusCode.Created, added.StatusCode);

        await kafka.Brokers[0].RestartAsync();
        Assert.Equal("alive\n", await http.GetStringAsync("/health/live"));
        Assert.Contains("<title>", await http.GetStringAsync(kafka.ConsoleUrl), StringComparison.Ordinal);
        using HttpResponseMessage created = await http.PostAsJsonAsync($"{kafka.ConsoleUrl}/api/v1/topics", new { name = "orders" });
        Assert.True(created.IsSuccessStatusCode);
        Assert.Empty(kafka.Traffic);
    }

    /// <summary>A port below the range from which the system gives ports to other tests.</summary>
    private static int FreePort()
    {
        while (true)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Bind(new IPEndPoint(IPAddress.Loopback, Random.Shared.Next(20_000, 30_000)));
                return ((IPEndPoint)socket.LocalEndPoint!).Port;
            }
            catch (SocketException)
            {
                // It is in use.
            }
        }
    }
}
