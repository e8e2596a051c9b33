using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Tools.Configs;
using Compat.Tools.Framework;

namespace Compat.Tools.Tests;

public sealed class ConfigsToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("failed", true)]
    [InlineData("dlq.failed", false)]
    public async Task A_dead_letter_topic_without_the_prefix_gets_a_warning(string topic, bool isWarned)
    {
        ToolResult result = await Run($"--alter --group to-{topic} --add-config errors.deadletterqueue.topic.name={topic}");

        Assert.Equal(0, result.ExitCode);
        Assert.Equal(isWarned, result.Error.Contains("will get no dead letters"));
    }

    [Fact]
    public async Task A_group_setting_out_of_range_names_the_broker_setting_of_its_limit()
    {
        ToolResult result = await Run("--alter --group short-locks --add-config share.record.lock.duration.ms=2000");

        Assert.Contains("The broker setting group.share.min.record.lock.duration.ms changes this limit.", result.Error);
    }

    [Fact]
    public async Task Topic_settings_are_added_described_and_deleted()
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Files = { ["more"] = "# comment\r\nsegment.ms = 60000\r\n" } };

        Assert.Equal($"Completed updating config for topic {topic}.\n", (await Run($"--alter --topic {topic} --add-config cleanup.policy=[compact,delete],retention.ms=5")).Succeeded());
        (await call.StartAsync("configs", "--bootstrap-server", shared.Address, "--alter", "--topic", topic, "--add-config-file", "more", "--delete-config", "retention.ms,no.such")).Succeeded();

        Assert.Equal(
            $"Dynamic configs for topic {topic} are:\n"
                + "  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact,delete, DEFAULT_CONFIG:log.cleanup.policy=delete}\n"
                + "  segment.ms=60000 sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:segment.ms=60000}\n",
            (await Run($"--describe --entity-type topics --entity-name {topic}")).Succeeded());
        Assert.Matches($"(?s)^All configs for topic {topic} are:\n.*  retention.bytes=-1 ", (await Run($"--describe --topic {topic} --all")).Succeeded());
        using var json = JsonDocument.Parse((await Run($"--describe --topic {topic} --output json")).Succeeded());
        Assert.Equal(["compact,delete", "60000"], json.RootElement.EnumerateArray().Select(row => row.GetProperty("value").GetString()));
    }

    [Fact]
    public async Task A_broker_without_incremental_changes_keeps_the_other_settings()
    {
        string topic = await shared.CreateTopicAsync();
        (await Run($"--alter --topic {topic} --add-config segment.ms=60000,flush.ms=7")).Succeeded();
        using var call = new ToolCall();

        await call.StartAsync(async context =>
        {
            var peers = new OldPeers(new PeerNetwork(context.Dialer, new PeerOptions { ClientId = "old", Software = "test", SoftwareVersion = "1" }, context.Time));
            ClientOptions options = ClientOptions.From(new ClientSettings(new Dictionary<string, string> { ["bootstrap.servers"] = shared.Address }));
            await using var client = new KafkaClient(peers, options, context.Time, context.CreateRandom());
            var run = new ToolRun(new ParsedArguments(ConfigsTool.Declare(), []), context);
            await ConfigRequests.AlterAsync(run, client, ConfigResource.Topic(topic), new() { ["retention.ms"] = "5" }, ["flush.ms"]);
            Assert.Equal("alterConfigs", run.Call);
            return 0;
        });

        Assert.Matches("^Dynamic .*\n  retention.ms=5 .*\n  segment.ms=60000 .*\n$", (await Run($"--describe --topic {topic}")).Succeeded());
    }

    [Theory]
    [InlineData("group", "group", "share.isolation.level=read_committed")]
    [InlineData("client-metrics", "client-metric", "interval.ms=60000")]
    public async Task An_entity_exists_once_it_has_a_setting(string option, string label, string setting)
    {
        string name = Names.Unique("entity");

        Assert.Equal($"The {label} '{name}' doesn't exist and doesn't have dynamic config.\n", (await Run($"--describe --{option} {name}")).Succeeded());
        Assert.Equal($"Completed updating config for {label} {name}.\n", (await Run($"--alter --{option} {name} --add-config {setting}")).Succeeded());
        Assert.StartsWith($"Dynamic configs for {label} {name} are:\n  {setting} sensitive=false", (await Run($"--describe --{option} {name}")).Succeeded());
    }

    [Fact]
    public async Task All_brokers_are_followed_by_their_defaults()
    {
        Assert.Matches("(?s)^Dynamic configs for broker 1 are:\n.*Default configs for brokers in the cluster are:\n", (await Run("--describe --entity-type brokers")).Succeeded());
        Assert.Equal("The broker '9' doesn't exist and doesn't have dynamic config.\n", (await Run("--describe --broker 9")).Succeeded());
    }

    [Fact]
    public async Task Names_and_defaults_are_paired_with_types_in_their_order()
    {
        string user = Names.Unique("carol"), entity = $"--entity-type clients --entity-default --entity-type users --entity-name {user}";

        (await Run($"--alter {entity} --add-config producer_byte_rate=20000000,request_percentage=12.5")).Succeeded();
        Assert.Equal(
            $"Quota configs for user-principal '{user}', the default client-id are producer_byte_rate=2.0E7, request_percentage=12.5\n",
            (await Run($"--describe --user {user} --client-defaults")).Succeeded());
        (await Run($"--alter {entity} --delete-config producer_byte_rate,request_percentage")).Succeeded();
        Assert.Equal("", (await Run($"--describe {entity}")).Succeeded());
    }

    [Fact]
    public async Task A_scram_credential_is_set_described_and_deleted()
    {
        string user = Names.Unique("erin");

        (await Run($"--alter --user {user} --add-config SCRAM-SHA-512=[iterations=5000,password=a=b,c]")).Succeeded();
        Assert.Equal($"SCRAM credential configs for user-principal '{user}' are SCRAM-SHA-512=iterations=5000\n", (await Run($"--describe --user {user}")).Succeeded());
        (await Run($"--alter --user {user} --delete-config SCRAM-SHA-512")).Succeeded();
        Assert.Equal("", (await Run($"--describe --user {user}")).Succeeded());
    }

    [Theory]
    [InlineData("--user u --add-config SCRAM-SHA-256=[password=hunter2],SCRAM-SHA-512=[password=hunter2]", "altered twice")]
    [InlineData("--user u --add-config=SCRAM-SHA-256=[iterations=20000,password=hunter2]", "Too many iterations")]
    [InlineData("--user u --add-config SCRAM-SHA-256=[hunter2]", "Invalid credential property SCRAM_SHA_256=")]
    [InlineData("--topic absent --add-config ssl.key.password=hunter2 hunter2", "Error while executing config command with args '--bootstrap-server")]
    public async Task No_error_contains_a_password(string arguments, string message)
    {
        ToolResult result = await Run($"--alter {arguments}");

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.Contains(message, result.Error);
        Assert.DoesNotContain("hunter2", result.Error);
    }

    [Theory]
    [InlineData("--topic t", "Command must include exactly one action: --describe, --alter")]
    [InlineData("--describe", "At least one entity type must be specified")]
    [InlineData("--describe --topic t --entity-type topics", "Duplicate entity type(s) specified: topics")]
    [InlineData("--describe --topic t --topic u", "Found multiple arguments for option topic, but you asked for only one")]
    [InlineData("--describe --entity-type topics --entity-type brokers", "Only 'users' and 'clients' entity types may be specified together")]
    [InlineData("--describe --entity-type topics --entity-default", "--entity-default must not be specified with --describe of topics")]
    [InlineData("--describe --entity-type broker-loggers", "An entity name must be specified with --describe of broker-loggers")]
    [InlineData("--describe --broker one", "The entity name for brokers must be a valid integer broker id, but it is: one")]
    [InlineData("--alter --entity-type groups --add-config a=b", "An entity name must be specified with --alter of groups")]
    [InlineData("--alter --topic t --add-config a/b=1", "Invalid character found for config key: a/b")]
    [InlineData("--alter --broker-logger 1 --add-config no.such=INFO", "Invalid broker logger(s): no.such")]
    [InlineData("--alter --client nobody --delete-config request_percentage", "Invalid config(s): request_percentage")]
    [InlineData("--alter --client c --add-config producer_byte_rate=fast", "Cannot parse quota configuration value for producer_byte_rate: fast")]
    [InlineData("--alter --ip 127.0.0.9 --add-config a=1", "Only connection quota configs can be added for 'ips' using --bootstrap-server. Unexpected config names: a")]
    [InlineData("--alter --user u --add-config SCRAM-SHA-256=[iterations=10,password=a]", "Iterations 10 is less than the minimum 4096 required for SCRAM-SHA-256")]
    public async Task Wrong_use_has_kafkas_message(string arguments, string message)
    {
        ToolResult result = await Run(arguments);

        Assert.Equal((1, "", message), (result.ExitCode, result.Out, result.FirstErrorLine));
    }

    [Fact]
    public async Task A_metric_subscription_is_created_reset_and_deleted()
    {
        string name = Names.Unique("metrics");

        Assert.Equal($"Altered client metrics config for {name}.\n", (await Metrics("--alter", "--name", name, "--metrics", "a.,b.", "--interval", "500")).Succeeded());
        (await Metrics("--alter", "--name", name, "--interval", "")).Succeeded();
        Assert.Equal($"Client metrics configs for {name} are:\n  interval.ms=300000\n  match=\n  metrics=a.,b.\n", (await Metrics("--describe", "--name", name)).Succeeded());
        Assert.Contains(name, (await Metrics("--list")).Succeeded().Split('\n'));
        Assert.StartsWith("Error while executing client metrics command : Invalid value 5", (await Metrics("--alter", "--name", name, "--interval", "5")).Out);
        Assert.Equal($"Deleted client metrics config for {name}.\n", (await Metrics("--delete", "--name", name)).Succeeded());
        Assert.Equal($"The client metric resource {name} doesn't exist and doesn't have dynamic config.\n", (await Metrics("--describe", "--name", name)).Succeeded());

        Task<ToolResult> Metrics(params string[] arguments) => shared.RunAsync("client-metrics", arguments);
    }

    private Task<ToolResult> Run(string arguments) => shared.RunAsync("configs", arguments.Split(' '));
}
