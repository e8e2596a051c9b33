namespace Compat.Images.Tests.Containers;

/// <summary>The image's health check in containers without a ready broker.</summary>
[Trait("Needs", "Engine")]
public class HealthTests
{
    [Theory]
    [InlineData("echo waiting; sleep infinity; kafka-topics --list; compat send t x", 0)]
    [InlineData("echo waiting; sleep infinity; /etc/confluent/docker/run", 1)]
    [InlineData("echo waiting; sleep infinity; /testcontainers_start.sh", 1)]
    [InlineData("echo waiting; sleep infinity; exec compat", 1)]
    [InlineData("echo 'echo waiting; sleep infinity; kafka-server-start.sh x' >/tmp/own; exec sh /tmp/own", 1)]
    [InlineData("KAFKA_NUM_PARTITIONS=x /run.sh; exec sh -c 'echo waiting; sleep infinity'", 1)]
    public async Task The_check_passes_only_if_no_broker_will_start_or_has_ended(string script, int exitCode)
    {
        await using Container container = await Container.StartAsync(new() { Entrypoint = ["sh", "-c", script], Flags = ["--init"] });
        await container.LoggedAsync("waiting");

        await container.ShellAsync("/usr/lib/compat/health", exitCode);
        await container.ShellAsync("rpk cluster health", exitCode: 1);
    }

    [Fact]
    public async Task The_check_fails_for_a_broker_without_a_quorum()
    {
        await using Container container = await Container.StartAsync(new()
        {
            Environment =
                ["KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@broker:9093,2@broker:9094"],
        });
        await container.ShellAsync("dub wait localhost 9404 100");

        string reason = await container.ShellAsync("/usr/lib/compat/health", exitCode: 1);

        Assert.DoesNotContain("does not answer", reason, StringComparison.Ordinal);
    }
}
