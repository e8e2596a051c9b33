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
