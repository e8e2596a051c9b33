namespace Compat.Images.Tests.Dialects;

public class RedpandaTests
{
    [Theory]
    [InlineData("--smp 1", true)]
    [InlineData("--mode dev-container", false)]
    [InlineData("--unsafe-bypass-fsync", false)]
    [InlineData("--unsafe-bypass-fsync=true", false)]
    [InlineData("--unsafe-bypass-fsync 1", false)]
    [InlineData("--unsafe-bypass-fsync=0", true)]
    [InlineData("--mode dev-container --unsafe-bypass-fsync=false", true)]
    [InlineData("--set redpanda.write_caching_default=true", false)]
    [InlineData("--set write_caching_default=disabled", true)]
    public void Flags_that_skip_flushes_keep_their_meaning(string flags, bool flushes)
    {
        var service = new Service { Command = ["redpanda", "start", .. flags.Split(' ')] };

        Assert.Equal(flushes ? 1 : long.MaxValue, service.Config.Topics.Log.FlushMessages);
    }

    [Theory]
    [InlineData("redpanda start \\|--smp 1|--overprovisioned|--kafka-addr in://0.0.0.0:1,out://0.0.0.0:2|--advertise-kafka-addr in://r:1,out://localhost:3")]
    [InlineData("start|--kafka-addr|in://0.0.0.0:1|--kafka-addr=out://0.0.0.0:2|--advertise-kafka-addr|out://0.0.0.0:3,in://r:1")]
    [InlineData("/usr/bin/rpk|redpanda|start|--kafka-addr 'in://0.0.0.0:1,out://0.0.0.0:2' --advertise-kafka-addr in://r:1,out://localhost:3")]
    [InlineData("sh|-c|exec /entrypoint.sh redpanda start \\\n --kafka-addr in://0.0.0.0:1,out://0.0.0.0:2 --advertise-kafka-addr in://${HOST:-r}:1,out://localhost:3 &\nwait")]
    public void Addresses_become_listeners(string command) => new Service { Command = command.Split('|') }.Has(
        "listeners=IN://0.0.0.0:1,OUT://0.0.0.0:2", "advertised.listeners=IN://r:1,OUT://localhost:3", "inter.broker.listener.name=IN", "node.id=0");

    [Fact]
    public void The_default_address_is_local() => Start("").Has("listeners=PLAINTEXT://0.0.0.0:9092", "advertised.listeners=PLAINTEXT://localhost:9092");

    [Fact]
    public void The_broker_s_own_listeners_win() =>
        new Service { Command = ["start --kafka-addr a://0.0.0.0:1 --advertise-kafka-addr a://r:1"], Overrides = ["listeners=PLAINTEXT://:2"] }.Has("listeners=PLAINTEXT://:2", "advertised.listeners=");

    [Fact]
    public void The_first_seed_creates_the_cluster_and_the_others_join()
    {
        Service[] nodes = [.. "abc".Select(host => Start($"--rpc-addr 0.0.0.0 --advertise-rpc-addr {host}:33145 --advertise-kafka-addr {host} --seeds a,b,c"))];
        Assert.Equal([false, true, true], nodes.Select(node => node.Config.Quorum.HasOthers));
        Assert.Equal(3, nodes.DistinctBy(node => node.Config.Node.NodeId).Count());
        Assert.NotNull(Assert.Single(nodes.Select(node => node["cluster.id"]).Distinct()));
        Assert.Contains("cannot join", Assert.Single(Start("--rpc-addr unknown:33145").Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Properties_become_settings_and_the_rest_is_named()
    {
        Service service = Start("--set redpanda.default_topic_partitions=3 --set redpanda.cloud_storage_secret_key=hidden --pandaproxy-addr 0.0.0.0:1");
        service.Has("num.partitions=3");
        Assert.All(["cloud_storage_secret_key", "HTTP proxy"], word => Assert.Single(service.Lines, line => line.Contains(word, StringComparison.Ordinal)));
        Assert.DoesNotContain("hidden", string.Concat(service.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "http://0.0.0.0:8081")]
    [InlineData("--schema-registry-addr a://0.0.0.0:2,b://h|none", "http://0.0.0.0:2,http://h:8081")]
    [InlineData("--kafka-addr a://h:1|sasl --schema-registry-addr h:2|http_basic", "http://h:2")]
    [InlineData("--config /mine.yaml", "")]
    public void The_schema_registry_listens_where_Redpanda_s_would(string flags, string expected) => Start(flags).Has($"schema.registry.listeners={expected}");

    [Theory]
    [InlineData("--schema-registry-addr h:2|http_basic")]
    [InlineData("--set schema_registry.schema_registry_api_tls[0].enabled=true")]
    [InlineData("--schema-registry-addr h:2", "listeners=PLAINTEXT://:1")]
    public void A_registry_that_cannot_be_translated_stays_off_with_a_line(string flags, params string[] overrides)
    {
        var service = new Service { Command = ["redpanda", "start", flags], Overrides = overrides };
        Assert.Empty(service.Config.Registry.Listeners);
        Assert.Single(service.Lines, line => line.StartsWith("The schema registry does not start", StringComparison.Ordinal));
    }

    [Fact]
    public void SASL_protects_every_listener()
    {
        var service = new Service("RP_BOOTSTRAP_USER=admin:pw")
        {
            Command = ["redpanda start --rpc-addr r"],
            Mounted = { ["/etc/redpanda/.bootstrap.yaml"] = "# users\nenable_sasl: true # on\nsuperusers:\n  - admin\n  - \"b\"\n" },
        };
        service.Has("listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,REDPANDA_RPC:SASL_PLAINTEXT", "super.users=User:admin;User:b");
        Assert.Contains("\"user_admin\"=\"pw\"", service["listener.name.plaintext.scram-sha-256.sasl.jaas.config"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--set redpanda.kafka_api_tls[0].enabled=true", "kafka_api_tls[0].enabled is not supported")]
    [InlineData("--kafka-addr a://h:1|mtls_identity", "sasl and none")]
    [InlineData("--seeds a", "needs --advertise-rpc-addr")]
    [InlineData("--set", "needs NAME=VALUE")]
    [InlineData("--smp 1 2", "word 3")]
    [InlineData("--secure", "write it before the command")]
    public void A_command_without_a_translation_is_refused(string flags, string expected) => Assert.Contains(expected, Start(flags).Refusal, StringComparison.Ordinal);

    private static Service Start(string flags) => new() { Command = ["redpanda", "start", flags] };
}
