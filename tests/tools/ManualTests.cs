using System.Text.RegularExpressions;
using Compat.Server.Tests.Hosting;
using Compat.Testing;

namespace Compat.Tools.Tests;

/// <summary>Runs the tool examples of each page in order, against a cluster of the page's own.</summary>
public sealed class ManualTests
{
    private const string ClustersPage = "docs/guides/CLUSTERS.md";
    private const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    public static TheoryData<string> Pages =>
    [
        .. Directory.GetFiles(Path.Combine(Paths.Repository, "docs"), "*.md", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Paths.Repository, path).Replace('\\', '/'))
            .Append("README.md")
            .Where(page => page != ClustersPage && ManualExample.Of(page).Exists(example => example.Text.StartsWith("kafka-") || example.Tool is not null)),
    ];

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task The_examples_of_a_page_work(string page)
    {
        using var ports = new HeldPorts(3);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = $"PLAINTEXT://127.0.0.1:{ports[0]},SASL_PLAINTEXT://127.0.0.1:{ports[1]}",
                ["schema.registry.listeners"] = $"http://127.0.0.1:{ports[2]}",
                ["schema.registry.security.listener"] = "PLAINTEXT",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = $"{Module} user_alice=\"secret\" user_admin=\"secret\";",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:admin;User:ANONYMOUS",
                ["delegation.token.secret.key"] = "secret",
            },
        });
        Dictionary<string, string> files = new[] { "alice", "admin" }.ToDictionary(
            user => $"{user}.properties", user => $"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={Module} username=\"{user}\" password=\"secret\";");
        files["orders.csv"] = "order_id,price\n1,9.99\n";
        files["order.avsc"] = """{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""";

        foreach (ManualExample example in ManualExample.Of(page).Where(example => example.Tool is not null))
        {
            ToolResult result = await RunAsync(example, ports[example.Words.Contains("--command-config") ? 1 : 0], files, $"http://127.0.0.1:{ports[2]}");

            Assert.True(result.ExitCode == 0, $"{example.Text}\n{result}");
            Assert.Matches(example.Output is null ? "" : $@"\A\s*{Regex.Escape(Trimmed(example.Output)).Replace(@"\.\.\.", ".*")}\z", Trimmed(result.Out));
        }
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task The_examples_of_the_cluster_page_add_a_controller()
    {
        const int FirstPort = 9092, Ports = 8;
        using var ports = new HeldPorts(Ports);
        using var directory = new TemporaryDirectory();
        Dictionary<string, string> files = Enumerable.Range(1, 4).Select(node => $"docs/three/{node}.properties").ToDictionary(path => path, path => Regex
            .Replace(File.ReadAllText(Path.Combine(Paths.Repository, path)), @"(?<=localhost:)\d+", port => $"{ports[int.Parse(port.Value) - FirstPort]}")
            .Replace("log.dirs=", $"log.dirs={Paths.WithSlashes(directory.Path)}/"));
        List<ServerProcess> nodes = [];
        try
        {
            foreach (ManualExample example in ManualExample.Of(ClustersPage))
            {
                if (example.Words is ["compat", "--config", var path])
                {
                    string copy = Path.Combine(directory.Path, Path.GetFileName(path));
                    File.WriteAllText(copy, files[path]);
                    nodes.Add(ServerProcess.StartCommand([ToolProcessTests.Built, "--config", copy]));
                    nodes[^1].Watch();
                }
                else if (example.Tool is not null)
                {
                    await Wait.UntilAsync(() => nodes.TrueForAll(node => node.IsReady), () => $"{nodes.Count} ready nodes\n{string.Concat(nodes.Select(node => node.Child.ErrorText))}");

                    // A ready node may not have caught up with the quorum yet.
                    ToolResult? result = null;
                    await Eventually.True(async () => (result = await RunAsync(example, ports[0], files)).ExitCode == 0, () => Task.FromResult($"{example.Text}\n{result}"), Wait.Limit, TimeSpan.FromSeconds(0.2));
                }
            }

            ToolResult status = await ToolCall.RunAsync("metadata-quorum", "--bootstrap-server", $"localhost:{ports[0]}", "describe", "--status");
            Assert.Matches("CurrentVoters:.*\"id\": 4", status.Out);
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
        }
    }

    [Fact]
    public void The_table_of_tools_names_every_tool_and_no_other()
    {
        string table = File.ReadAllText(Path.Combine(Paths.Repository, "docs", "reference", "TOOLS.md")).Split("\n## ").Single(section => section.StartsWith("Tools\n"));

        Assert.Equal(ToolList.All().Select(tool => tool.Program).Order(), Regex.Matches(table, "`(.+?)`").Select(name => name.Groups[1].Value).Order());
    }

    private static string Trimmed(string text) => Regex.Replace(text.Trim(), " +\n", "\n");

    private static async Task<ToolResult> RunAsync(ManualExample example, int port, Dictionary<string, string> files, string? registry = null)
    {
        string[] arguments = [.. example.Arguments.Select(word => Regex.Replace(word, @"^localhost:\d+$", $"127.0.0.1:{port}"))];

        // A short command would otherwise use its default, where another broker may run.
        if (arguments.SequenceEqual(example.Arguments) && example.Tool!.Declare().Options.Any(option => option.Name == "bootstrap-server"))
        {
            arguments = [.. arguments, "--bootstrap-server", $"127.0.0.1:{port}"];
        }

        // The same holds for the default registry.
        arguments = [.. arguments.Select(word => word.Replace("http://localhost:8081", registry))];
        if (example.Tool!.Declare().Options.Any(option => option.Name is "registry" or "formatter" or "line-reader"))
        {
            arguments = [.. arguments, "--command-property", $"schema.registry.url={registry}"];
        }

        using var call = new ToolCall { Input = example.Input, Variables = { ["COMPAT_STRICT"] = "1" } };
        foreach ((string name, string text) in files)
        {
            call.Files[name] = text;
        }

        return await call.StartAsync(example.Tool!.Name, arguments);
    }
}
