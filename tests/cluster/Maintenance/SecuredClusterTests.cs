using Compat.Server.Tests.Hosting;

namespace Compat.Cluster.Tests.Maintenance;

/// <summary>Processes with --secure and one shared secret.</summary>
[Trait("Needs", "Time")]
public sealed class SecuredClusterTests : IDisposable
{
    private const string Secret = "0123456789abcdef0123456789abcdef";

    private readonly TemporaryDirectory _directory = new();
    private readonly HeldPorts _ports = new(9);
    private readonly List<ServerProcess> _nodes = [];

    [Fact]
    public async Task Apply_brings_the_cluster_to_the_files_and_deletes_only_on_request()
    {
        await Task.WhenAll(Enumerable.Range(1, 3).Select(id => Start(id, Secret).ReadyAsync()));
        Commands admin = LogIn("admin", "PLAIN");
        Commands shop = LogIn("shop", "SCRAM-SHA-512");
        await admin.HealthyAsync(brokers: 3);

        string first = Declare("{partitions: 2}", "Read, Write");
        Assert.Contains("The plan has", await admin.RunAsync("apply", first, "--dry-run"), StringComparison.Ordinal);
        Assert.DoesNotContain("orders", await admin.RunAsync("topics", "--list"), StringComparison.Ordinal);
        await admin.RunAsync("apply", first);
        await shop.RunAsync("send", "orders", "hello");
        await shop.RefuseAsync("cluster", "balance");
        await shop.RefuseAsync("save", Path.Combine(_directory.Path, "denied.tar.zst"));

        Assert.Contains("--delete-records", await admin.RefuseAsync("apply", Declare("{configs: {retention.ms: 1}}", "Read")), StringComparison.Ordinal);
        Assert.Contains("cannot lose any", await admin.RefuseAsync("apply", Declare("{partitions: 1}", "Read")), StringComparison.Ordinal);
        await shop.RunAsync("send", "orders", "still allowed");

        await admin.RunAsync("apply", Declare("{partitions: 4, replication: 2}", "Read"));
        await shop.RefuseAsync("send", "orders", "denied");
        Assert.Contains("still allowed", await shop.RunAsync("read", "orders"), StringComparison.Ordinal);
        Assert.Matches(@"PartitionCount: 4\s+ReplicationFactor: 2", await admin.RunAsync("topics", "--describe", "--topic", "orders"));
        Assert.Contains("producer_byte_rate=1000000", await admin.RunAsync("configs", "--describe", "--user", "shop"), StringComparison.Ordinal);

        await admin.RunAsync("apply", "--delete-user", "shop", "--delete-topic", "orders");
        await shop.RefuseAsync("topics", "--list");
        Assert.DoesNotContain("shop", await admin.RunAsync("acls", "--list"), StringComparison.Ordinal);
        Assert.DoesNotContain("orders", await admin.RunAsync("topics", "--list"), StringComparison.Ordinal);

        using var http = new HttpClient();
        string metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{_ports[6]}/metrics"));
        Assert.Matches("""failed_authentication_total\{listener="SASL_SSL"\} [1-9]""", metrics);
        Assert.Matches("""certificate_expiry_timestamp_seconds\{listener="SASL_SSL"\} [1-9]""", metrics);
        Assert.Matches("logdirectory_usable_bytes.* [1-9]", metrics);
    }

    [Fact]
    public async Task A_node_says_that_it_lacks_the_secret_or_has_another_one()
    {
        ServerProcess without = Start(1, secret: "");
        Assert.Equal(1, await without.ExitAsync(Wait.Limit));
        Assert.Contains("needs the same secret", string.Join('\n', without.Errors), StringComparison.Ordinal);

        Start(1, Secret);
        ServerProcess other = Start(2, Secret.ToUpperInvariant());
        await other.UntilAsync(
            () => other.Output.Any(line => line.Contains($"{_ports[1]}", StringComparison.Ordinal) && line.Contains("certificate", StringComparison.Ordinal)),
            "a line about the certificate of node 1");
    }

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        _ports.Dispose();
        _directory.Dispose();
    }

    private ServerProcess Start(int id, string secret)
    {
        string settings = Write($"{id}.properties", $"""
            node.id={id}
            cluster.id=ThreeBrokersOfOneHouse
            process.roles=broker,controller
            controller.quorum.voters=1@127.0.0.1:{_ports[1]},2@127.0.0.1:{_ports[3]},3@127.0.0.1:{_ports[5]}
            controller.listener.names=CONTROLLER
            listeners=SASL_SSL://127.0.0.1:{_ports[(2 * id) - 2]},CONTROLLER://127.0.0.1:{_ports[(2 * id) - 1]}
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:admin
            metrics.host=127.0.0.1
            metrics.port={_ports[5 + id]}
            """);
        Dictionary<string, string> environment = new()
        {
            ["COMPAT_DATA_HOME"] = Path.Combine(_directory.Path, $"{id}"),
            ["COMPAT_CLUSTER_SECRET"] = secret,
            ["COMPAT_USERS"] = "admin:admin-secret",
        };
        _nodes.Add(ServerProcess.StartCommand([.. Commands.Program, "--secure", "--config", settings], environment));
        return _nodes[^1];
    }

    // The authority's file is from another node than the one that the client dials.
    private Commands LogIn(string user, string mechanism)
    {
        string module = mechanism == "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        string authority = Directory.GetFiles(Path.Combine(_directory.Path, "3"), "ca.pem", SearchOption.AllDirectories).Single();
        string settings = Write($"{user}.properties", $"""
            security.protocol=SASL_SSL
            sasl.mechanism={mechanism}
            sasl.jaas.config=org.apache.kafka.common.security.{module} required username="{user}" password="{user}-secret";
            socket.connection.setup.timeout.ms=60000
            ssl.truststore.type=PEM
            ssl.truststore.location={authority.Replace('\\', '/')}
            """);
        return new Commands("-b", $"127.0.0.1:{_ports[0]}", "--command-config", settings);
    }

    private string Declare(string topic, string operations) => Write("team.yaml", $$"""
        topics:
          orders: {{topic}}
        ---
        apiVersion: kafka.strimzi.io/v1beta2
        kind: KafkaUser
        metadata: {name: shop}
        spec:
          authentication: {type: scram-sha-512}
          quotas: {producerByteRate: 1000000}
          authorization:
            type: simple
            acls: [{resource: {type: topic, name: orders}, operations: [{{operations}}]}]
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: shop}
        stringData: {password: shop-secret}
        """);

    private string Write(string name, string text)
    {
        string path = Path.Combine(_directory.Path, name);
        File.WriteAllText(path, text);
        return path;
    }
}
