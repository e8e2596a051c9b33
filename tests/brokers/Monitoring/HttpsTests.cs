using System.Net;
using System.Net.Http.Json;
using Compat.Brokers.Http;
using Compat.Brokers.Tests.Hosting;
using Compat.Security.Tests;
using Compat.Web;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Brokers.Tests.Monitoring;

public class HttpsTests
{
    [Fact]
    public async Task A_port_with_a_listener_s_TLS_serves_HTTPS()
    {
        await using BrokerFixture fixture = await BrokerFixture.StartAsync(
            ["listeners=SSL://localhost:0", "inter.broker.listener.name=SSL", "metrics.port=0", "faults.enable=true", .. TestStores.KeyStore("PEM")]);
        await using var port = new HttpPort(() => MetricsSite.Create(fixture.Broker), TimeProvider.System, NullLogger.Instance)
        {
            Security = fixture.Broker.Parts.Security!.Of("SSL", versions: null!),
        };
        port.Listen([IPAddress.Loopback], 0);
        string origin = $"https://127.0.0.1:{port.Port}";
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null } });
        http.DefaultRequestHeaders.Add("Origin", origin);

        Assert.Contains("\nkafka_brokers 1\n", await http.GetStringAsync($"{origin}/metrics"), StringComparison.Ordinal);
        using HttpResponseMessage added = await http.PostAsJsonAsync($"{origin}/faults", new { drop = true });
        Assert.Equal(HttpStatusCode.Created, added.StatusCode);
    }
}
