namespace Compat.Images.Tests.Containers;

/// <summary>Where the built image keeps its data, which user runs the broker, and which mounted files it reads.</summary>
[Trait("Needs", "Engine")]
public class VolumeTests
{
    private const string Write = "echo kept | kafka-console-producer --strict --bootstrap-server localhost:9092 --topic t";
    private const string Read = "kafka-console-consumer --bootstrap-server localhost:9092 --topic t --from-beginning --max-messages 1 --timeout-ms 100000";

    [Theory]
    [InlineData("/var/lib/kafka/data", "1000", "", "1000")]
    [InlineData("/bitnami", "1001", "kafka/data", "1001")]
    [InlineData("/kafka", "0", "kafka-logs-broker", "1654")]
    [InlineData("/tmp/kraft-combined-logs", "0", "", "1654")]
    public async Task Data_goes_to_the_volume_whoever_owns_it(string target, string owner, string folder, string user)
    {
        using TemporaryDirectory volume = new();
        var options = new ContainerOptions { Volumes = [$"{await Volumes.CreateAsync(volume, owner)}:{target}"] };
        await using Container container = await Container.StartAsync(options);
        await container.HealthyAsync();

        await container.ShellAsync(Write);
        Assert.Equal(user, await container.BrokerUserAsync());
        await container.StopAsync();
        await container.RunAsync(options);
        await container.HealthyAsync();

        Assert.Equal("kept", await container.ShellAsync(Read));
        Assert.True(Directory.Exists(Path.Combine(volume.Path, folder, "t-0")), container.Log);
    }

    [Fact]
    public async Task The_init_folder_is_loaded_and_the_state_can_be_saved_and_restored()
    {
        using TemporaryDirectory folder = new();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "t.jsonl"), """{"value":"seeded"}""", TestContext.Current.CancellationToken);
        await using Container container = await Container.StartAsync(new() { Volumes = [$"{folder.Path}:/docker-entrypoint-initdb.d"] });
        await container.HealthyAsync();
        Assert.Equal("seeded", await container.ShellAsync(Read));

        await container.ShellAsync("""
            set -e
            /app/compat save - > /tmp/state.tar.zst
            kafka-topics --bootstrap-server localhost:9092 --delete --topic t
            /app/compat restore - < /tmp/state.tar.zst
            """);

        Assert.Equal("seeded", await container.ShellAsync(Read));
    }

    [Fact]
    public async Task The_default_image_continues_a_volume_of_the_minimal_one()
    {
        using TemporaryDirectory volume = new(), other = new();
        var options = new ContainerOptions { Volumes = [$"{await Volumes.CreateAsync(volume, "1654")}:/var/lib/compat", $"{other.Path}:/var/lib/kafka/data"] };
        await using (Container minimal = await Container.StartAsync(options with { Image = "compat:minimal" }))
        {
            await minimal.HealthyAsync();
            await minimal.ShellAsync(Write);
            await minimal.StopAsync();
            Assert.True(Directory.Exists(Path.Combine(volume.Path, "t-0")), minimal.Log);
        }

        await using Container container = await Container.StartAsync(options);
        await container.HealthyAsync();

        await container.LoggedAsync(" is ready on ");
        Assert.True(container.Log.Contains("data in /var/lib/compat;", StringComparison.Ordinal), container.Log);
        Assert.Equal("kept", await container.ShellAsync(Read));
        Assert.Equal("1654", await container.BrokerUserAsync());
    }

    [Fact]
    public async Task A_user_that_the_file_sets_runs_the_broker_and_its_data_is_taken_over_later()
    {
        await using Container container = await Container.StartAsync(new() { User = "appuser", Command = ["--override", "log.dirs=/bitnami/kafka/data"] });
        await container.HealthyAsync();
        Assert.Equal("1000", await container.BrokerUserAsync());
        await container.StopAsync();

        await container.RunAsync(new() { User = "root" });
        await container.HealthyAsync();
        await container.ShellAsync($"{Write} && ln -s /etc/passwd /var/lib/compat/link");
        Assert.Equal("0", await container.BrokerUserAsync());
        await container.StopAsync();

        await container.RunAsync(new());
        await container.HealthyAsync();
        Assert.Equal("kept", await container.ShellAsync(Read));
        Assert.Equal("1654", await container.BrokerUserAsync());
        Assert.Equal("0", await container.ShellAsync("find /var/lib/compat ! -uid 1654; stat -c %u /etc/passwd"));
    }

    [Theory]
    [InlineData("/var/lib/compat")]
    [InlineData("/var/lib/kafka/data")]
    public async Task The_minimal_image_starts_as_any_user_on_a_new_volume(string path)
    {
        await using Container container = await Container.StartAsync(
            new() { Image = "compat:minimal", User = "1000", Volumes = [path], Environment = [$"KAFKA_LOG_DIRS={path}"] });

        await container.HealthyAsync();
    }

    [Fact]
    public async Task Without_capabilities_the_error_names_a_user_that_can_open_the_volume()
    {
        await using Container container = await Container.StartAsync(new());
        await container.HealthyAsync();
        await container.ShellAsync(Write);
        await container.StopAsync();

        await container.RunAsync(new() { Flags = ["--cap-drop=ALL"] });
        Assert.Equal(1, await container.ExitAsync());
        Assert.Contains("--user 1654", container.Log, StringComparison.Ordinal);

        await container.RunAsync(new() { Flags = ["--cap-drop=ALL", "--read-only"], User = "1654" });
        await container.HealthyAsync();
        Assert.Equal("kept", await container.ShellAsync(Read));
    }

    [Fact]
    public async Task Mounted_settings_are_read_at_the_usual_paths()
    {
        using TemporaryDirectory directory = new();
        string file = Path.Combine(directory.Path, "server.properties");
        await File.WriteAllTextAsync(file, "listeners=PLAINTEXT://:19092\nlog.dirs=/srv/kafka/logs\n", TestContext.Current.CancellationToken);
        await using Container container = await Container.StartAsync(new() { Command = ["true"] });
        await container.ExitAsync();

        foreach (string target in (string[])["/opt/kafka/config/kraft/server.properties", "/etc/kafka/kafka.properties", "/mnt/shared/config/server.properties"])
        {
            await container.RunAsync(new() { Volumes = [$"{file}:{target}:ro"] });
            await container.LoggedAsync(" is ready on .*:19092 .* data in /srv/kafka/logs;");
            await container.StopAsync();
        }
    }
}
