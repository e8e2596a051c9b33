using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Security;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Platform.Files;
using Compat.Security.Jaas;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

/// <summary>How login modules are read and found, and whom they let in.</summary>
public class LoginModuleTests
{
    private const string Module = "PlainLoginModule required ";
    private const string Variable = "KAFKA_LISTENER_NAME_A_PLAIN_SASL_JAAS_CONFIG";

    private static readonly (string, string)[] Listener =
    [
        ("KAFKA_LISTENERS", "A://:9092"), ("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "A:SASL_PLAINTEXT"), ("KAFKA_INTER_BROKER_LISTENER_NAME", "A"),
        ("KAFKA_SASL_ENABLED_MECHANISMS", "PLAIN"),
    ];

    [Theory]
    [InlineData("user_a='p\"w';", "p\"w")]
    [InlineData("user_a=\"p'w\";", "p'w")]
    [InlineData(@"user_a='\101\477\b\q\'';", "A'7\bq'")]
    [InlineData("user_a=\"${x}\";", "${x}")]
    [InlineData("user_a=pw// comment\r;", "pw")]
    [InlineData("user_a=pw/*/ user_a=other */;", "pw")]
    [InlineData("user_a=pw / user_a=other\n;", "pw")]
    [InlineData("user_a=\"pw\n;", "pw")]
    [InlineData("user_a=it's/a/path;", "it's/a/path")]
    [InlineData("user_a=\"two\nlines\";", "two\nlines")]
    public void Options_have_the_meaning_that_Java_gives_them_if_it_gives_one(string options, string expected) =>
        Assert.Equal(expected, Assert.Single(JaasText.ReadEntries(Module + options)).Users["a"]);

    [Theory]
    [InlineData("\\\n   user_a=\"pw\" \\\r\n   user_b=\"x\";\n", "pw")]
    [InlineData("\\ user_a=\"pw\" \\ user_b=\"x\";", "pw")]
    [InlineData("// comment\n user_a=\"pw\"\n;", "pw")]
    [InlineData("user_a=\\\"pw\\\";", "pw")]
    [InlineData(@"user_a='p\\\\w';", @"p\w")]
    [InlineData("user_a=\"p\\\"w\";", "p\"w")]
    public void A_variable_is_read_like_a_line_of_a_properties_file(string options, string expected) =>
        Assert.Equal(expected, PasswordOfA(null, (Variable, Module + options)));

    [Theory]
    [InlineData("${pw}", "right")]
    [InlineData("<${pw}|${pw}>", "<right|right>")]
    [InlineData("${{pw}}${pw}${pw", "${{pw}}right${pw")]
    public void The_file_refers_to_system_properties(string value, string expected) => Assert.Equal(
        expected, PasswordOfA($"KafkaServer {{ {Module} user_a=\"{value}\"; }}; Client {{ x.Y required z=\"${{undefined}}\"; }};", ("KAFKA_OPTS", "-Dpw=wrong -Xmx1g -Dpw=right")));

    [Fact]
    public void The_file_refers_to_properties_that_Java_defines_and_unused_modules_are_not_expanded()
    {
        const string Text = $$"""KafkaServer { Krb5LoginModule required keyTab="${java.home}/k"; {{Module}} user_a="${user.name}:${user.dir}"; };""";

        Assert.Equal($"{Environment.UserName}:{Environment.CurrentDirectory}", PasswordOfA(Text));
        Assert.Equal("a:b", PasswordOfA(Text, ("KAFKA_OPTS", "-Duser.name=a -Duser.dir=b")));
    }

    [Theory]
    [InlineData("${secret}", "add -DNAME=VALUE to KAFKA_OPTS")]
    [InlineData("${empty}", "is empty")]
    public void A_property_without_a_value_is_an_error(string value, string expected)
    {
        FormatException refusal = Assert.Throws<FormatException>(() => PasswordOfA($"KafkaServer {{ {Module} user_a=\"{value}\"; }};", ("KAFKA_OPTS", "-Dempty=")));
        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Variable, "setting")]
    [InlineData("KAFKA_LISTENER_NAME_A_SASL_JAAS_CONFIG", "file")]
    [InlineData("KAFKA_SASL_JAAS_CONFIG", "file")]
    public void Only_the_setting_of_a_mechanism_overrides_the_file(string variable, string expected)
    {
        (string, string) setting = (variable, Module + "user_a=setting;");
        Assert.Equal(expected, PasswordOfA($"KafkaServer {{ {Module} user_b=x; {Module} user_a=file; {Module} user_a=later; }};", setting));
        Assert.Equal("setting", PasswordOfA(null, setting));
    }

    [Theory]
    [InlineData("KAFKA_LISTENER_NAME_B_PLAIN_SASL_JAAS_CONFIG", "there is no listener B, only A")]
    [InlineData("KAFKA_LISTENER_NAME_B_SSL_CLIENT_AUTH", "there is no listener B, only A")]
    [InlineData("KAFKA_LISTENER_NAME_A_PLIAN_SASL_JAAS_CONFIG", "there is no SASL mechanism PLIAN")]
    public void A_misspelt_prefix_is_a_warning(string variable, string expected) => Assert.Contains(
        $"{variable}) is ignored: {expected}", Assert.Single(TestConfig.LoadEnvironment([.. Listener, (variable, "required")]).Warnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("SASL__SSL", 1)]
    [InlineData("SSL", 0)]
    [InlineData("CONTROLLER", 0)]
    public void The_name_of_a_protocol_is_no_listener_by_itself(string listener, int warnings) => Assert.Equal(
        warnings, TestConfig.LoadEnvironment(("KAFKA_LISTENERS", "PLAINTEXT://:9092,SSL://:9094"), ($"KAFKA_LISTENER_NAME_{listener}_SSL_CLIENT_AUTH", "required")).Warnings.Count);

    [Theory]
    [InlineData]
    [InlineData("listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=PlainLoginModule required;")]
    [InlineData("sasl.jaas.config=OAuthBearerLoginModule required;", "listener.name.other.oauthbearer.sasl.oauthbearer.jwks.endpoint.url=file:/keys")]
    public async Task Unsigned_tokens_need_a_login_module(params string[] settings)
    {
        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => SaslBroker.StartAsync(["sasl.enabled.mechanisms=PLAIN,OAUTHBEARER", .. settings]));
        Assert.Contains("OAUTHBEARER is enabled and has no OAuthBearerLoginModule", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_SCRAM_user_that_the_metadata_has_had_cannot_use_the_login_module()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(
            "sasl.jaas.config=ScramLoginModule required username=node password=old user_carol=old user_dave=old user_erin=old;");
        Assert.Equal((true, false), (await LogsInAsync(broker, "carol", "old"), await LogsInAsync(broker, "node", "old")));

        using SocketClient admin = await broker.LogInAsync();
        await AlterAsync(new() { Upsertions = [Upsertion("carol", ScramHash.Sha256), Upsertion("dave", ScramHash.Sha512)] });
        Assert.Equal((false, true, false), (await LogsInAsync(broker, "carol", "old"), await LogsInAsync(broker, "carol", "new"), await LogsInAsync(broker, "dave", "old")));

        await AlterAsync(new() { Deletions = [new() { Name = "carol", Mechanism = ScramHash.Sha256.Mechanism }] });
        Assert.Equal((false, false, true), (await LogsInAsync(broker, "carol", "old"), await LogsInAsync(broker, "carol", "new"), await LogsInAsync(broker, "erin", "old")));

        async Task AlterAsync(AlterUserScramCredentialsRequest request) => Assert.All(
            (await admin.AskAsync<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(request, 0)).Results, result => Assert.Equal(ErrorCode.None, result.ErrorCode));

        static AlterUserScramCredentialsRequest.ScramCredentialUpsertion Upsertion(string user, ScramHash hash) =>
            new() { Name = user, Mechanism = hash.Mechanism, Iterations = 4096, Salt = new byte[] { 1 }, SaltedPassword = hash.SaltedPassword("new", [1], 4096) };
    }

    [Theory]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-256")]
    public async Task A_founder_logs_in_at_a_broker_that_joins_later(string mechanism)
    {
        string[] shared =
        [
            "cluster.id=4L6g3nShT-eMCtK--X86sw", "controller.listener.names=CONTROLLER", "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
            $"sasl.mechanism.inter.broker.protocol={mechanism}", $"sasl.mechanism.controller.protocol={mechanism}",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=PlainLoginModule required username=alice password=alice-pw user_alice=alice-pw;",
            "sasl.jaas.config=PlainLoginModule required username=node password=pw user_node=pw; ScramLoginModule required username=node password=pw;",
        ];
        await using BrokerFixture founder = await SaslBroker.StartAsync([.. shared, "listeners=SASL_PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"]);
        BrokerOptions options = BrokerFixture.Options(new MemoryStorage(TimeProvider.System), new LevelLoggers(), SaslBroker.Settings(
        [
            .. shared, "node.id=2", "process.roles=broker", "listeners=SASL_PLAINTEXT://127.0.0.1:0",
            $"controller.quorum.bootstrap.servers=127.0.0.1:{founder.Broker.ControllerListeners[0].Port}",
        ]));

        // Another seed gives its directory another id.
        await using BrokerFixture later = await BrokerFixture.StartAsync(options with { CreateRandom = () => new Random(2) });
        using SocketClient client = await later.LogInAsync();
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new()
            {
                TimeoutMs = 30_000,
                Topics = [new() { Name = "t", NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = [2, 1] }], Configs = [new() { Name = "min.insync.replicas", Value = "2" }] }],
            },
            7);
        await Eventually.True(() => later.Broker.Parts.Image.Topics.TryGet("t", out _));

        ProduceResponse produced = await client.AskAsync<ProduceRequest, ProduceResponse>(
            new() { Acks = -1, TimeoutMs = 30_000, TopicData = [new() { Name = "t", PartitionData = [new() { Records = DataFixture.BatchAt(1, "a") }] }] }, 9);

        Assert.Equal(ErrorCode.None, produced.Responses[0].PartitionResponses[0].ErrorCode);
    }

    private static string PasswordOfA(string? file, params (string, string)[] variables)
    {
        SecurityConfig config = TestConfig.LoadEnvironment([.. Listener, .. variables]).Security!;
        return new LoginModules("A", config.ByListener["A"].Sasl!, file is null ? null : new JaasFile("jaas.conf", file, config.SystemProperties)).Find("PLAIN")!.Users["a"];
    }

    private static async Task<bool> LogsInAsync(BrokerFixture broker, string user, string password)
    {
        using SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync("SCRAM-SHA-256");
        string first = $"n={user},r=nonce";
        string challenge = Encoding.UTF8.GetString((await client.AuthenticateAsync($"n,,{first}")).AuthBytes.Span);
        return (await client.AuthenticateAsync(ScramTests.Proof(ScramHash.Sha256, password, first, challenge, ""))).ErrorCode == ErrorCode.None;
    }
}
