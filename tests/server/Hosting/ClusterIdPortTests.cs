using System.Net;
using Compat.Security.Tests;

namespace Compat.Server.Tests.Hosting;

public class ClusterIdPortTests
{
    private const string Id = "AAAAAAAAAAAAAAAAAAAAQg";

    [Fact]
    public async Task Confluent_s_listeners_report_the_cluster_id_and_nothing_else()
    {
        using var ports = new HeldPorts(3);
        using var directory = new TemporaryDirectory();
        using var broker = ServerProcess.Start([], new Dictionary<string, string>
        {
            ["CLUSTER_ID"] = Id,
            ["KAFKA_LISTENERS"] = "PLAINTEXT://127.0.0.1:0",
            ["KAFKA_LOG_DIRS"] = directory.Path,
            ["KAFKA_CONFLUENT_HTTP_SERVER_LISTENERS"] = $"http://127.0.0.1:{ports[0]},https://127.0.0.1:{ports[2]}",
            ["KAFKA_CONFLUENT_METADATA_SERVER_LISTENERS"] = $"https://127.0.0.1:{ports[1]}",
            ["KAFKA_CONFLUENT_METADATA_SERVER_SSL_KEYSTORE_LOCATION"] = TestStores.PathOf("server.pem"),
        });
        await broker.ReadyAsync();
        using var handler = new HttpClientHandler { UseProxy = false, ServerCertificateCustomValidationCallback = (_, shown, _, _) => shown?.Thumbprint == TestStores.Stranger.Thumbprint };
        using var http = new HttpClient(handler);

        foreach (string url in (string[])[$"http://127.0.0.1:{ports[0]}", $"https://127.0.0.1:{ports[1]}"])
        {
            Assert.Equal(
                $$$$"""{"id":"{{{{Id}}}}","scope":{"path":[],"clusters":{"kafka-cluster":"{{{{Id}}}}"}}}""",
                await http.GetStringAsync(new Uri($"{url}/v1/metadata/id"), TestContext.Current.CancellationToken));
            foreach (string path in (string[])["/groups", "/metrics", "/security/1.0/authenticate"])
            {
                using HttpResponseMessage response = await http.GetAsync(new Uri(url + path), TestContext.Current.CancellationToken);
                Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
            }

            Assert.Single(broker.Output, line => line.Contains($"{url} serves only /v1/metadata/id", StringComparison.Ordinal));
        }

        // This listener has no key store.
        Assert.Single(broker.Output, line => line.Contains($":{ports[2]} does not report the cluster id", StringComparison.Ordinal));
        await broker.SignalAsync("TERM");
        Assert.Equal(0, await broker.ExitAsync());
    }
}
