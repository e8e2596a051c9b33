using Compat.Brokers.Security;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Brokers.Tests.Transport;
using Compat.Server.Tests.Hosting;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Security.Tests.Kerberos;

public sealed class KerberosTests(KerberosRealm realm) : IClassFixture<KerberosRealm>, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private string _realmOptions = $"-Djava.security.krb5.conf={realm.Config}";
    private string _replayFolder = "";

    [Fact]
    public async Task Nodes_and_clients_log_in_with_the_realm_and_KDC_of_Java_options()
    {
        await realm.RequireAsync();
        string withoutRealm = Path.Combine(_directory.Path, "krb5.conf");
        await File.WriteAllTextAsync(withoutRealm, "[libdefaults]\ndns_lookup_kdc = false\nudp_preference_limit = 1\n");
        _realmOptions = $"-Djava.security.krb5.conf={withoutRealm} "
            + $"-Djava.security.krb5.realm=COMPAT.TEST -Djava.security.krb5.kdc={realm.Kdc}";

        using ServerProcess cluster = await StartAsync(3, realm.PathOf("broker.keytab"));

        Assert.Contains(" brokers:", await realm.KcatAsync("alice", cluster.Port, "-L"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_warns_if_the_replay_cache_cannot_be_written()
    {
        await realm.RequireAsync();
        _replayFolder = "missing";

        using ServerProcess broker = await StartAsync(1, realm.PathOf("broker.keytab"));

        await UntilLoggedAsync(broker, "set KRB5RCACHEDIR to a writable directory");
    }

    [Fact]
    public async Task Nodes_and_clients_log_in_with_tickets_and_get_the_users_of_the_rules()
    {
        await realm.RequireAsync();
        using ServerProcess cluster = await StartAsync(3, realm.PathOf("broker.keytab"), "sasl.kerberos.principal.to.local.rules=RULE:[2:$1-$2](etl-.*)s/-host//U,DEFAULT",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:kafka;User:alice");
        string record = Path.Combine(_directory.Path, "record");
        await File.WriteAllTextAsync(record, "by ticket", TestContext.Current.CancellationToken);

        await realm.KcatAsync("alice", cluster.Port, "-P", "-t", "orders", "-X", "acks=all", record);

        Assert.Contains("by ticket", await realm.KcatAsync("alice", cluster.Port, "-C", "-t", "orders", "-c", "1"), StringComparison.Ordinal);
        Assert.Contains("authorization failed", await realm.KcatAsync("etl", cluster.Port, "-L", "-t", "orders"), StringComparison.Ordinal);
        await UntilLoggedAsync(cluster, "User:ETL-7");
    }

    [Fact]
    public async Task Logins_need_the_keytab_a_ticket_for_this_broker_and_a_rule()
    {
        await realm.RequireAsync();
        string keytab = Path.Combine(_directory.Path, "late.keytab");
        using ServerProcess broker = await StartAsync(1, keytab, "sasl.kerberos.principal.to.local.rules=RULE:[1:$1]");
        await UntilLoggedAsync(broker, "refuses Kerberos logins");
        await realm.AssertRefusedAsync("alice", broker.Port);

        File.Copy(realm.PathOf("broker.keytab"), keytab);

        Assert.Contains("1 brokers", await realm.KcatAsync("alice", broker.Port, "-L"), StringComparison.Ordinal);
        await realm.AssertRefusedAsync("alice", broker.Port, "-X", "sasl.kerberos.service.name=other");
        await realm.AssertRefusedAsync("etl", broker.Port);
        await UntilLoggedAsync(broker, "gives etl/host-7@COMPAT.TEST a user name");
    }

    [Fact]
    public async Task Bytes_that_are_no_ticket_are_refused_and_other_mechanisms_work()
    {
        await realm.RequireAsync();
        await using BrokerFixture broker = await SaslBroker.StartAsync(
            "sasl.enabled.mechanisms=GSSAPI,PLAIN", $"listener.name.sasl_plaintext.gssapi.sasl.jaas.config={ModuleWith(realm.PathOf("broker.keytab"))}");
        Assert.DoesNotContain(broker.Loggers.Lines, line => line.Text.Contains("Kerberos", StringComparison.Ordinal));
        byte[] start = [0x60, 0x7F, 0x06, 0x09, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x12, 0x01, 0x02, 0x02, 0x01, 0x00];
        var random = new Random(1);
        for (int length = 0; length <= 129; length++)
        {
            byte[] message = new byte[length];
            random.NextBytes(message);
            start.AsSpan(0, Math.Min(length, start.Length)).CopyTo(message);
            using SocketClient client = await broker.ConnectClientAsync();
            await client.ChooseAsync("GSSAPI");

            SaslAuthenticateResponse answer = await client.AskAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(new() { AuthBytes = message }, 2);

            Assert.Equal(ErrorCode.SaslAuthenticationFailed, answer.ErrorCode);
        }

        using SocketClient alice = await broker.LogInAsync();
        Assert.Single((await alice.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
    }

    [Theory]
    [InlineData("PlainLoginModule required;", "has no Krb5LoginModule")]
    [InlineData("Krb5LoginModule required useTicketCache=true principal=\"k\";", "needs the option keyTab")]
    [InlineData("Krb5LoginModule required keyTab=\"/k\";", "needs the option principal")]
    public async Task A_module_without_keys_stops_the_start(string module, string expected) => Assert.Contains(
        expected,
        (await Assert.ThrowsAsync<BrokerStartException>(() => SaslBroker.StartAsync("sasl.enabled.mechanisms=GSSAPI", $"sasl.jaas.config={module}"))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("DEFAULT", "alice@HOME", "alice")]
    [InlineData("DEFAULT", "kafka/host@HOME", "kafka")]
    [InlineData("DEFAULT", "alice@AWAY", null)]
    [InlineData("DEFAULT", "a/b/c@HOME", null)]
    [InlineData("DEFAULT", @"admin\/x@HOME", null)]
    [InlineData("RULE:[1:$1@$0](.*@AWAY)s/@.*//L DEFAULT", "Alice@AWAY", "alice")]
    [InlineData("RULE:[1:$1@$0](.*@AWAY)s/@.*///L DEFAULT", "Alice@HOME", "Alice")]
    [InlineData("RULE:[2:$2.$1]s/a/x/", "aa/ba@AWAY", "bx.aa")]
    [InlineData("RULE:[2:$2.$1]s/a/x/g/U", "aa/ba@AWAY", "BX.XX")]
    [InlineData("RULE:[1:$1]s/.*/all/", "alice@AWAY", "all")]
    [InlineData("RULE:[1:$1]s/(.)(.*)/$2$1/", "alice@AWAY", "licea")]
    [InlineData("RULE:[2:$1]", "alice@HOME", null)]
    [InlineData("RULE:[1:$1@$0] DEFAULT", "alice@HOME", null)]
    [InlineData("RULE:[1:$2] DEFAULT", "alice@HOME", null)]
    public void The_first_rule_that_fits_names_the_user(string rules, string principal, string? user) =>
        Assert.Equal(user, new KerberosRules(rules.Split(' '), () => "HOME").Apply(principal));

    [Theory]
    [InlineData("default")]
    [InlineData("RULE:[:$1]")]
    [InlineData("RULE:[1:$1")]
    [InlineData("RULE:[1:$1]([)")]
    [InlineData("RULE:[1:$1]s/a/b")]
    [InlineData("RULE:[1:$1]/X")]
    public void A_malformed_rule_is_named(string rule) =>
        Assert.Contains(rule, Assert.Throws<FormatException>(() => new KerberosRules([rule], () => null)).Message, StringComparison.Ordinal);

    public void Dispose() => _directory.Dispose();

    private static string ModuleWith(string keytab) =>
        $"com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=\"{keytab}\" principal=\"{KerberosRealm.Broker}\";";

    private static Task UntilLoggedAsync(ServerProcess process, string text) => process.UntilAsync(() => process.Output.Any(line => line.Contains(text, StringComparison.Ordinal)), text);

    private async Task<ServerProcess> StartAsync(int brokers, string keytab, params string[] settings)
    {
        Assert.SkipWhen(_directory.Path.Contains(' '), "As in Kafka, KAFKA_OPTS cannot name a path with a space. Set TMPDIR to another.");
        string jaas = Path.Combine(_directory.Path, "jaas.conf");
        await File.WriteAllTextAsync(jaas, $"KafkaServer {{ {ModuleWith(keytab)} }};");
        settings =
        [
            "listeners=SASL_PLAINTEXT://localhost:0", "inter.broker.listener.name=SASL_PLAINTEXT", "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=GSSAPI", $"log.dirs={_directory.Path}/data", .. settings,
        ];
        var process = ServerProcess.Start(
            ["--brokers", $"{brokers}", .. settings.SelectMany(setting => new[] { "--override", setting })],
            new Dictionary<string, string>
            {
                ["KAFKA_OPTS"] = $"-Djava.security.auth.login.config={jaas} {_realmOptions}",
                ["KRB5RCACHEDIR"] = Path.Combine(_directory.Path, _replayFolder),
            });
        try
        {
            await process.UntilAsync(() => process.Output.Count(line => line.Contains(" is ready on ", StringComparison.Ordinal)) == brokers, "the brokers");
            return process;
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }
}
