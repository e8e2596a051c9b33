namespace Compat.Images.Tests.Containers;

/// <summary>The image under Docker Compose.</summary>
[Trait("Needs", "Engine")]
public class ComposeTests
{
    [Fact]
    public async Task A_volume_that_is_added_later_keeps_old_and_new_records_after_down()
    {
        const string Before = """
            volumes:
              data:
            services:
              kafka:
                image: compat
                healthcheck: { interval: 500ms, retries: 240 }
            """;
        const string After = Before + "\n    volumes: ['data:/var/lib/kafka/data']";
        await using var file = new ComposeFile();
        await file.UpAsync(Before);
        await file.ShellAsync("kafka", "compat send t old");

        await file.UpAsync(After);
        await file.ShellAsync("kafka", "compat send t new");
        await file.RunAsync("down");
        await file.UpAsync(After);

        Assert.Equal("old\nnew", await file.ShellAsync(
            "kafka",
            "kafka-console-consumer --bootstrap-server kafka:9092 --topic t --from-beginning --max-messages 2 --timeout-ms 100000"));
    }

    [Fact]
    public async Task Services_that_wait_for_health_start_beside_a_container_for_the_tools()
    {
        await using var file = new ComposeFile();

        await file.UpAsync("""
            services:
              kafka:
                image: compat
                ports: ['9092:9092']
              tools:
                image: compat
                command: tail -f /dev/null
                init: true
              client:
                image: compat
                command: sleep infinity
                depends_on:
                  kafka: { condition: service_healthy }
                healthcheck: { test: 'echo > /dev/tcp/kafka/9092', interval: 500ms }
            """);

        await Engine.AssertRoundTripAsync("localhost:9092");
        Assert.Equal("trip", await file.ShellAsync("tools", "kafka-topics --bootstrap-server kafka:9092 --list --exclude-internal"));
        Assert.Equal("10s", await Engine.InspectAsync(file.ContainerOf("kafka"), ".Config.Healthcheck.Interval"));
    }

    [Fact]
    public async Task Three_services_form_a_cluster_and_stop_without_a_kill()
    {
        int[] ids = [1, 2, 3];
        await using var file = new ComposeFile();
        await file.UpAsync("services:\n" + string.Join('\n', ids.Select(id => $$"""
              kafka{{id}}:
                image: compat
                healthcheck: { interval: 1s, retries: 120 }
                environment:
                  KAFKA_NODE_ID: {{id}}
                  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
                  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
                  KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka{{id}}:9092
            """)));

        await file.ShellAsync("kafka1", "cub kafka-ready -b kafka2:9092 3 100 && compat send t hello");
        await file.RunAsync("stop", "--timeout", "100");

        foreach (int id in ids)
        {
            Assert.Equal("0", await Engine.InspectAsync(file.ContainerOf($"kafka{id}"), ".State.ExitCode"));
        }
    }

    [Fact]
    public async Task Both_documented_ways_to_another_host_port_reach_the_broker()
    {
        await using var file = new ComposeFile();

        await file.UpAsync("""
            services:
              same:
                image: compat
                healthcheck: { interval: 500ms, retries: 240 }
                ports: ['19092:19092']
                environment: ['KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:19092']
              mapped:
                image: compat
                healthcheck: { interval: 500ms, retries: 240 }
                ports: ['29092:9092']
                environment: ['KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092', 'KAFKA_LISTENERS=PLAINTEXT://:9092']
            """);

        await Engine.AssertRoundTripAsync("localhost:19092");
        await Engine.AssertRoundTripAsync("localhost:29092");
    }
}
