using Compat.Images.Commands;

namespace Compat.Images.Tests.Dialects;

public class StartCommandTests
{
    [Theory]
    [InlineData("--config start --ephemeral redpanda start --config x", 3)]
    [InlineData("/etc/confluent/docker/run", 0)]
    [InlineData("--ephemeral serve start", 3)]
    [InlineData("--config", 1)]
    public void The_command_follows_the_options(string arguments, int index) => Assert.Equal(index, StartCommand.IndexIn(arguments.Split(' '), name => name == "--config"));

    [Theory]
    [InlineData("start", 0)]
    [InlineData("/opt/bitnami/scripts/kafka/entrypoint.sh|/opt/bitnami/scripts/kafka/run.sh", 0)]
    [InlineData("bash|-c|if [ ! -f /a ]; then echo \"no /a\" && exit 1; else /a && /etc/confluent/docker/run; fi", 1)]
    [InlineData("bash|-c|'sleep|1;|start-kafka.sh'", 1)]
    public void A_start_script_starts_the_broker(string command, int lines) => Assert.Equal(lines, new Service { Command = command.Split('|') }.Lines.Length);

    [Fact]
    public void Kafka_s_script_has_a_file_and_overrides() => new Service("RACK=r 1")
    {
        Command = ["sh", "-c", "bin/kafka-server-start.sh -daemon /my.properties --override \"broker.rack=$${RACK}\" \\\n --override 'super.users=User:a;User:$b' > log"],
        Mounted = { ["/my.properties"] = "num.partitions=2\nbroker.rack=file" },
    }.Has("num.partitions=2", "broker.rack=r 1", "super.users=User:a;User:$b");

    [Theory]
    [InlineData("kafka-server-start.sh|/my.properties|--override=broker.rack=r")]
    [InlineData("sh|-c|kafka-server-start.sh /my.properties --override broker.rack=r\n# kafka-server-start.sh /old.properties")]
    [InlineData("sh|-c|# Don't wait\nkafka-server-start.sh /my.properties --override broker.rack=r # --override broker.rack=old")]
    [InlineData("sh|-c|redpanda start --set rack=r 2>&1")]
    public void Comments_redirections_and_attached_values_are_read_as_in_the_other_image(string command) =>
        new Service { Command = command.Split('|'), Mounted = { ["/my.properties"] = "broker.rack=file" } }.Has("broker.rack=r");

    [Fact]
    public void A_number_sign_within_a_word_starts_no_comment() =>
        new Service { Command = ["sh", "-c", "echo '#' a#b; kafka-server-start.sh server.properties --override broker.rack=r#2"] }.Has("broker.rack=r#2");

    [Fact]
    public void Only_the_image_s_own_file_may_be_missing()
    {
        Assert.Single(new Service { Command = ["kafka-server-start.sh", "config/server.properties"] }.Lines);
        Assert.Throws<IOException>(() => new Service { Command = ["kafka-server-start.sh", "/my.properties"] }.Image);
    }

    [Theory]
    [InlineData("sh|-c|sleep 1 '${", "names no start script")]
    [InlineData("rpk|topic|list", "this rpk command is not supported")]
    [InlineData("rpk", "this rpk command is not supported")]
    public void Another_command_is_refused(string command, string expected) =>
        Assert.Contains(expected, new Service { Command = command.Split('|') }.Refusal, StringComparison.Ordinal);
}
