using System.Net;
using System.Net.Sockets;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;

namespace Compat.Clients.Tests.Seeding;

/// <summary>Which broker compat save and compat restore act on.</summary>
public class FindBrokerTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task An_address_or_a_port_finds_a_running_broker_with_its_own_directory(int brokers)
    {
        using var broker = new SavingBroker();
        string file = broker.PathOf("state.tar");
        await broker.StartAsync("--brokers", $"{brokers}", "--override", $"log.dirs={broker.PathOf("project")}");
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["a"]);
        var config = new AdminClientConfig { BootstrapServers = broker.Bootstrap, ClientId = "count-StreamThread-1-consumer" };
        using IAdminClient streams = new AdminClientBuilder(config).SetLogHandler((_, _) => { }).Build();
        string port = $"{streams.GetMetadata(Wait.Limit).Brokers.MaxBy(each => each.BrokerId)!.Port}";
        await broker.RunAsync("save", file, "-b", port);
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["b"]);

        await streams.DescribeClusterAsync();
        (int code, _, string warning) = await broker.TryRunAsync("restore", file, "--port", port);
        Assert.Equal(0, code);
        Assert.Matches("state.dir.*count at localhost", warning);
        Assert.Equal(["a"], await broker.ReadAsync("orders"));

        Assert.Equal(0, (await broker.TryRunAsync("restore", "--undo", "--bootstrap-server", broker.Bootstrap)).ExitCode);
        Assert.Equal(["a", "b"], await broker.ReadAsync("orders"));
        Assert.False(Directory.Exists(broker.PathOf("compat")));
    }

    [Fact]
    public async Task A_restore_without_port_or_directory_leaves_the_broker_of_another_data_home()
    {
        using var broker = new SavingBroker();
        using var otherHome = new SavingBroker();
        await broker.StartAsync();
        await broker.RunAsync("save", broker.PathOf("empty.tar"));
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["a"]);

        (int code, _, string error) =
            await otherHome.TryRunAsync("restore", broker.PathOf("empty.tar"), "--override", $"listeners=PLAINTEXT://{broker.Bootstrap}");

        Assert.Equal(1, code);
        Assert.Contains($"default directory is {otherHome.DataDirectory}. Give -b ", error, StringComparison.Ordinal);
        Assert.Equal(["a"], await broker.ReadAsync("orders"));
    }

    [Theory]
    [InlineData("save a.tar --bootstrap-server=here", "--bootstrap-server must be HOST:PORT or PORT; got \"here\"")]
    [InlineData("restore --undo -b 70000", "--bootstrap-server must be HOST:PORT or PORT; got \"70000\"")]
    [InlineData("restore missing.tar", "missing.tar: there is no such file")]
    public async Task A_wrong_address_or_a_missing_file_is_named(string line, string message)
    {
        using var broker = new SavingBroker();

        (int code, _, string error) = await broker.TryRunAsync(line.Split(' '));

        Assert.Equal(1, code);
        Assert.StartsWith($"compat {line.Split(' ')[0]}: {message}", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_for_three_brokers_leaves_the_running_single_broker_beside_them()
    {
        using var broker = new SavingBroker();
        await broker.StartAsync();
        await broker.RunAsync("save", broker.PathOf("empty.tar"));
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["a"]);

        string report = await broker.RunAsync("restore", broker.PathOf("empty.tar"), "--brokers", "3");

        Assert.Contains("to the stopped broker", report, StringComparison.Ordinal);
        Assert.Equal(["a"], await broker.ReadAsync("orders"));
    }

    [Fact]
    public async Task A_restore_leaves_the_default_directory_if_an_unknown_process_has_the_port()
    {
        using var broker = new SavingBroker();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        File.Create(broker.PathOf("state.tar")).Dispose();

        int port = ((IPEndPoint)listener.LocalEndpoint).Port;
        (int code, _, string error) = await broker.TryRunAsync("restore", broker.PathOf("state.tar"), "--port", $"{port}");

        Assert.Equal(1, code);
        Assert.StartsWith($"compat restore: A process listens at 127.0.0.1:{port}", error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(broker.PathOf("compat")));
    }
}
