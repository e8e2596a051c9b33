using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json.Nodes;
using Compat.Operations.States;
using Compat.Server.Tests.Hosting;

namespace Compat.Server.Tests.TestClusters;

public class TestServerTests
{
    [Fact]
    public async Task The_server_needs_its_token_ignores_Kafka_variables_and_listens_on_loopback()
    {
        var variables = new Dictionary<string, string> { ["KAFKA_COMPRESSION_TYPE"] = "none", ["KAFKA_NODE_ID"] = "77" };
        using var server = ServerProcess.Start(["test-server"], variables);
        using ControlClient client = await ControlClient.ConnectAsync(server);
        using var anonymous = new ControlClient(client.Url, "");
        using var stranger = new ControlClient(client.Url, "wrong");
        await anonymous.FailAsync(401, "/clusters");
        await stranger.FailAsync(401, "/clusters");

        JsonNode cluster = await client.PostAsync("/clusters");

        Assert.Equal("1", (string?)cluster["id"]);
        Assert.Equal(1, (int)cluster["brokers"]![0]!["id"]!);
        ILookup<int, IPEndPoint> listeners = ListListeners();
        foreach (int port in PortsOf(cluster).Append(client.Port))
        {
            Assert.NotEmpty(listeners[port]);
            Assert.All(listeners[port], listener => Assert.True(IPAddress.IsLoopback(listener.Address)));
        }
    }

    [Fact]
    public async Task Responses_and_standard_error_name_what_a_load_leaves_out()
    {
        using var folder = new TemporaryDirectory();
        string file = Path.Combine(folder.Path, "state.tar").Replace('\\', '/');
        var topic = new SavedTopic("t", 1) { Partitions = [new SavedPartition()], Settings = { ["remote.storage.enable"] = "true" } };
        StateWriter.WriteFile(new SavedState { Topics = [topic] }, file, 0, TestContext.Current.CancellationToken);
        using var server = ServerProcess.Start(["test-server"]);
        using ControlClient client = await ControlClient.ConnectAsync(server);

        JsonNode created = await client.PostAsync("/clusters", $"{{'from':['{file}']}}");
        JsonNode restored = await client.PostAsync($"/clusters/{created["id"]}/restore", $"{{'path':'{file}'}}");

        Assert.EndsWith("remote.storage.enable", (string?)created["leftOut"]![0]);
        Assert.EndsWith("remote.storage.enable", (string?)restored["leftOut"]![0]);
        await server.UntilAsync(() => server.Errors.Count == 2, "both notices");
    }

    [Fact]
    public async Task The_cluster_limit_counts_neither_failed_nor_deleted_clusters()
    {
        using var server = ServerProcess.Start(["test-server", "--max-clusters", "1"]);
        using ControlClient client = await ControlClient.ConnectAsync(server);
        await client.FailAsync(409, "/clusters", $"{{'port':{client.Port}}}");
        await client.FailAsync(400, "/clusters", "{'topics':[{'topic':'a b'}]}");
        JsonNode cluster = await client.PostAsync("/clusters");
        Assert.Contains("--max-clusters", await client.FailAsync(409, "/clusters"));
        string[] sockets = ListeningSocketsOn(PortsOf(cluster));
        Assert.NotEmpty(sockets);
        Task<string> waiting = client.FailAsync(404, $"/clusters/{cluster["id"]}/expect-record", "{'topic':'t','withinMs':3600000}");

        await client.SendAsync(HttpMethod.Delete, $"/clusters/{cluster["id"]}");

        await waiting;
        Assert.Empty(ListeningSocketsOn(PortsOf(cluster)).Intersect(sockets));
        await client.CreateAsync();
    }

    [Fact]
    public async Task The_server_exits_when_the_holder_of_its_input_is_killed_and_not_at_SIGINT()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test uses bash and signals.");
        using var server = ServerProcess.StartInShell("exec \"$@\" test-server < <(echo $BASHPID >&2; exec sleep 600)");
        using ControlClient client = await ControlClient.ConnectAsync(server);
        await server.SignalAsync("INT");
        await client.PostAsync($"{await client.CreateAsync()}/pause", "{'broker':1}");
        await server.UntilAsync(() => server.Errors.Count > 0, "the holder's id");

        await ChildProcess.RunAsync("sh", ["-c", $"kill -9 {int.Parse(server.Errors[0])}"]);

        Assert.Equal(0, await server.ExitAsync());
    }

    private static ILookup<int, IPEndPoint> ListListeners() =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().ToLookup(listener => listener.Port);

    /// <summary>Identifies sockets by their inodes on Linux, because another test's broker may take a port as soon as it is free.</summary>
    private static string[] ListeningSocketsOn(int[] ports)
    {
        if (!OperatingSystem.IsLinux())
        {
            return [.. ports.Where(ListListeners().Contains).Select(port => $"{port}")];
        }

        const int AddressColumn = 1;
        const int StateColumn = 3;
        const int InodeColumn = 9;
        const string Listening = "0A";
        string[] tables = ["/proc/net/tcp", "/proc/net/tcp6"];
        return [.. tables.Where(File.Exists)
            .SelectMany(table => File.ReadLines(table).Skip(1))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row[StateColumn] == Listening && ports.Contains(Convert.ToInt32(row[AddressColumn].Split(':')[1], 16)))
            .Select(row => row[InodeColumn])];
    }

    private static int[] PortsOf(JsonNode cluster) =>
        [new Uri((string)cluster["consoleUrl"]!).Port, new Uri((string)cluster["schemaRegistryUrl"]!).Port];
}
