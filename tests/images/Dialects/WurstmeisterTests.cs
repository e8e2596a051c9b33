using Compat.Images.Commands;

namespace Compat.Images.Tests.Dialects;

public class WurstmeisterTests
{
    [Theory]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=k", "PLAINTEXT://:9092", "PLAINTEXT://k:9092")]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=k KAFKA_ADVERTISED_PORT=19092", "PLAINTEXT://:9092", "PLAINTEXT://k:19092")]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=0.0.0.0 KAFKA_PORT=9094", "PLAINTEXT://:9094", "PLAINTEXT://localhost:9094")]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=k KAFKA_PORT=tcp://192.0.2.1:1", "PLAINTEXT://:9092", "PLAINTEXT://k:9092")]
    [InlineData("KAFKA_ADVERTISED_PORT=1 KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:2", "PLAINTEXT://0.0.0.0:2", "PLAINTEXT://:1")]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=k KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:1", "PLAINTEXT://:1", "PLAINTEXT://a:1")]
    [InlineData("KAFKA_PORT=9094", "PLAINTEXT://:9092", "")]
    [InlineData("ADVERTISED_HOST=k ADVERTISED_PORT=1", "PLAINTEXT://:9092", "PLAINTEXT://k:1")]
    [InlineData("ADV_HOST=k BROKER_PORT=1", "PLAINTEXT://:1", "PLAINTEXT://k:1")]
    [InlineData("ZOOKEEPER_CONNECT=z HOST_NAME=h ADVERTISED_HOST_NAME=k", "PLAINTEXT://h:9092", "PLAINTEXT://k:9092")]
    public void Old_address_settings_become_listeners(string variables, string listeners, string advertised) =>
        new Service(variables.Split(' ')).Has($"listeners={listeners}", $"advertised.listeners={advertised}");

    [Theory]
    [InlineData("a:3:1, b:1:2:compact,c,", ",")]
    [InlineData("a:3:1 b:1:2:compact c", " ")]
    [InlineData("a:3:1\nb:1:2:compact\nc\n", "$$'\\n'")]
    [InlineData("\"a:3:1;b:1:2:compact;c\"", ";")]
    public void Topics_are_declared(string topics, string separator) => Assert.Equal(
        ["a 3 1 ", "b 1 2 compact", "c -1 -1 "],
        new Service($"KAFKA_CREATE_TOPICS={topics}", $"KAFKA_CREATE_TOPICS_SEPARATOR={separator}").Image.Topics
            .Select(topic => $"{topic.Name} {topic.Partitions} {topic.ReplicationFactor} {topic.Configs.GetValueOrDefault("cleanup.policy")}"));

    [Fact]
    public void Further_settings_may_follow_the_policy() => Assert.Equal(
        new Dictionary<string, string> { ["cleanup.policy"] = "delete", ["retention.ms"] = "5", ["segment.ms"] = "6" },
        Assert.Single(new Service("KAFKA_CREATE_TOPICS=a:1:1:delete --config=retention.ms=5 --config segment.ms=6,b:1:1:delete --config x=1").Image.Topics).Configs);

    [Fact]
    public void A_malformed_topic_gets_a_line_and_the_others_stay()
    {
        var service = new Service("KAFKA_CREATE_TOPICS=a b:1:1,c:0:1,d:1:x,e:1:1");
        Assert.Equal(("e", 3), (Assert.Single(service.Image.Topics).Name, service.Lines.Length));
    }

    [Fact]
    public void Commands_supply_only_missing_values()
    {
        var service = new Service(
            "HOSTNAME_COMMAND=host", "PORT_COMMAND=port", "BROKER_ID_COMMAND=id", "RACK_COMMAND=rack", "KAFKA_BROKER_RACK=r", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}")
        {
            Outputs = { ["host"] = "h", ["port"] = "1", ["id"] = "7" },
        };
        service.Has("advertised.listeners=PLAINTEXT://h:1", "node.id=7", "broker.rack=r");
        Assert.Equal(["host", "port", "id"], service.Executed);
        new Service("HOSTNAME_COMMAND=host", "KAFKA_BROKER_ID=-1") { Outputs = { ["host"] = "h" } }.Has("advertised.listeners=PLAINTEXT://h:9092", "node.id=1");
    }

    [Fact]
    public void A_failed_command_stops_the_start_only_if_there_is_no_default()
    {
        Assert.StartsWith("HOSTNAME_COMMAND failed", Assert.Single(new Service("HOSTNAME_COMMAND=x").Lines), StringComparison.Ordinal);
        Assert.StartsWith("BROKER_ID_COMMAND failed", new Service("BROKER_ID_COMMAND=x").Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void The_init_script_runs_only_before_a_start()
    {
        var service = new Service("KAFKA_ZOOKEEPER_CONNECT=z", "CUSTOM_INIT_SCRIPT=init");
        ImageSettings image = service.Image;
        Assert.Empty(service.Executed);
        var logger = new ListLogger();
        image.Prepare(logger);
        Assert.Equal(["init"], service.Executed);
        Assert.Equal(["CUSTOM_INIT_SCRIPT failed: its exit code was 127"], logger.Lines);
    }

    [Fact]
    public void The_shell_returns_output_and_limits_a_command()
    {
        Programs.RequireShell("sh");
        var shell = new ImageShell(Eventually.Patience);
        Assert.Equal("a-1", shell.Read("echo a-$((0 + 1))"));
        Assert.Equal("its exit code was 3", Assert.Throws<IOException>(() => shell.Run("exit 3")).Message);
        Assert.Throws<IOException>(() => shell.Read("yes"));
        Assert.Throws<IOException>(() => new ImageShell(TimeSpan.Zero).Run("exec tail -f /dev/null"));
    }

    [Fact]
    public void Debezium_s_variables_select_the_mode()
    {
        var old = new Service("ZOOKEEPER_CONNECT=z:2181", "BROKER_ID=2", "CREATE_TOPICS=a:1:1");
        Assert.Equal(("z:2181", "2", "a"), (old["zookeeper.connect"], old["node.id"], Assert.Single(old.Image.Topics).Name));
        new Service("CLUSTER_ID=c", "NODE_ID=2", "NODE_ROLE=controller", "KAFKA_CONTROLLER_QUORUM_VOTERS=2@k:9093").Has("process.roles=controller", "listeners=CONTROLLER://:9093");
        new Service("CLUSTER_ID=c", "NODE_ID=2", "KAFKA_CONTROLLER_QUORUM_VOTERS=2@k:9093").Has("node.id=2", "listeners=PLAINTEXT://:9092,CONTROLLER://:9093");
    }
}
