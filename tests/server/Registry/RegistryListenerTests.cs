using System.Net;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Platform.Files;
using Compat.Testing.Tests.Registry;
using Compat.Text.Settings;
using static Compat.Testing.Tests.Registry.RegistryHttp;

namespace Compat.Server.Tests.Registry;

public class RegistryListenerTests
{
    private const string AnyPort = "schema.registry.listeners=http://127.0.0.1:0";

    [Theory]
    [InlineData("http://localhost:8081")]
    [InlineData("http://localhost:8081", "log.dirs=/other")]
    [InlineData("", "schema.registry.listeners=")]
    [InlineData("", "listeners=PLAINTEXT://localhost:9092")]
    [InlineData("", "advertised.listeners=PLAINTEXT://kafka:9092")]
    [InlineData("", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")]
    [InlineData("http://:1,https://[::1]:2", "listeners=PLAINTEXT://:9092", "schema.registry.listeners=HTTP://:1/, https://[::1]:2")]
    public void Only_an_unconfigured_broker_has_a_registry_by_default(string expected, params string[] settings) =>
        Assert.Equal(expected, string.Join(',', TestConfig.Load(settings).Registry.Listeners));

    [Theory]
    [InlineData("localhost:8081")]
    [InlineData("http://localhost")]
    [InlineData("ftp://localhost:21")]
    [InlineData("http://localhost:8081/prefix")]
    public void A_malformed_URL_is_refused(string url) =>
        Assert.Contains("http://HOST:PORT", Assert.Throws<ConfigException>(() => TestConfig.Load($"schema.registry.listeners={url}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(",")]
    [InlineData("http://localhost:8081,http://localhost:8082", "schema.registry.listeners=http://localhost:8081")]
    public void The_brokers_of_one_process_have_consecutive_ports_if_one_is_set(string expected, params string[] settings)
    {
        IReadOnlyList<BrokerConfig> configs = LocalCluster.Configure(
            new ConfigInputs { Host = TestConfig.Machine, Overrides = OverrideSource.Parse(settings) }, 2, new MemoryStorage(TimeProvider.System), new Random(1));

        Assert.Equal(expected, string.Join(',', configs.Select(config => string.Concat(config.Registry.Listeners))));
    }

    [Fact]
    public async Task A_taken_port_stops_the_start_only_if_the_user_has_set_it()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        string taken = $"schema.registry.listeners=http://{other.LocalEndpoint}";

        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => BrokerFixture.StartAsync(taken));
        Assert.Matches("^schema.registry.listeners .*: cannot listen .* is in use", refusal.Message);

        // The real default would need the machine's ports 8081 and 9092.
        BrokerOptions options = BrokerFixture.Options(new MemoryStorage(TimeProvider.System), new LevelLoggers(), taken);
        typeof(RegistryConfig).GetProperty(nameof(RegistryConfig.IsOptional))!.SetValue(options.Config.Registry, true);
        await using BrokerFixture broker = await BrokerFixture.StartAsync(options);
        Assert.Empty(broker.Broker.RegistryUrls);
        Assert.Single(broker.Loggers.Lines, line => line.Text.Contains("schema registry is off", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_start_names_the_URL_and_metrics_count_the_responses()
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync(AnyPort, "metrics.port=0", "faults.enable=true", "schema.registry.compatibility.level=full");
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);
        using var metrics = new RegistryHttp($"http://localhost:{broker.Broker.MetricsPort}");
        Assert.Contains($"schema registry on {broker.Broker.RegistryUrls[0]};", broker.Broker.DescribeStart(TimeSpan.Zero), StringComparison.Ordinal);
        Assert.Null(broker.Broker.Parts.Registry.Server);

        Assert.Equal(502, (int?)(await metrics.AskAsync(HttpMethod.Post, "/faults", new { api = "SchemaRegistry", answer = 502, times = 1 })).Body["answer"]);
        Assert.Equal(HttpStatusCode.BadGateway, await registry.StatusOfAsync("/config"));
        Assert.Equal("FULL", (string?)(await registry.AskAsync(HttpMethod.Get, "/config")).Body["compatibilityLevel"]);

        Assert.Contains("\nkafka_schema_registry_responses_total{status=\"5xx\"} 1\n", await metrics.GetStringAsync("/metrics"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("registry.example.com", null, null, true)]
    [InlineData("localhost:8081", "http://localhost:8081", null, true)]
    [InlineData("registry:8081", "http://localhost:8000", "same-origin", true)]
    [InlineData("localhost:8081", "http://localhost:8000", "same-site", false)]
    [InlineData("localhost:8081", "https://example.com", "cross-site", false)]
    [InlineData("localhost:8081", "null", null, false)]
    [InlineData("example.com:8081", "http://example.com:8081", "same-origin", false)]
    public async Task Programs_may_write_without_a_content_type_and_foreign_pages_may_not(string host, string? origin, string? site, bool isAllowed)
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync(AnyPort);
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/subjects/a/versions") { Content = new ByteArrayContent("""{"schema":"\"int\""}"""u8.ToArray()) };
        request.Headers.Host = host;
        request.Headers.Add("Origin", origin is null ? [] : [origin]);
        request.Headers.Add("Sec-Fetch-Site", site is null ? [] : [site]);

        using HttpResponseMessage response = await registry.SendAsync(request);

        Assert.Equal(isAllowed ? HttpStatusCode.OK : HttpStatusCode.Forbidden, response.StatusCode);
        Assert.Equal(isAllowed ? "\"int\"" : null, await registry.FindAsync(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Large_bodies_are_served_up_to_the_limit(bool isChunked)
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync(AnyPort);
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);
        registry.DefaultRequestHeaders.TransferEncodingChunked = isChunked;

        // More than can be read at a time.
        await Task.WhenAll(Enumerable.Range(0, 12).Select(index => registry.RegisterAsync($"s{index}", Documented(index == 0 ? 2 << 20 : 100_000))));
        using var tooLarge = new StringContent(new string(' ', 17 << 20), Encoding.ASCII, "application/json");
        using HttpResponseMessage refusal = await registry.PostAsync("/subjects/a/versions", tooLarge);

        Assert.Contains("42209", await refusal.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(3, await registry.RegisterAsync("a", Schema("A")));

        static string Documented(int length) => $$"""{"type":"record","name":"R","doc":"{{new string('x', length)}}","fields":[]}""";
    }
}
