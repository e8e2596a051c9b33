using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Tools.Tests;

public sealed class ShellToolsTests(SharedKafka shared)
{
    [Theory]
    [InlineData("compat get-o", "get-offsets")]
    [InlineData("compat help get-o", "get-offsets")]
    [InlineData("compat topics --if", "--if-exists --if-not-exists")]
    [InlineData("/opt/bin/kafka-topics.sh --list --output ", "json text")]
    [InlineData("kafka-get-offsets --time=earliest-", "--time=earliest-local --time=earliest-pending-upload")]
    [InlineData("kafka-topics --zoo", "")]
    [InlineData("kafka-topics --command-config ", "")]
    [InlineData("compat completion z", "zsh")]
    [InlineData("compat avro", "avro-console-consumer avro-console-producer")]
    [InlineData("kafka-protobuf-console-producer --reader-property value.schema.f", "value.schema.file=")]
    public async Task Completion_follows_the_declarations(string line, string expected) =>
        Assert.Equal(expected, (await ToolCall.RunAsync("completion", "--line", line)).Succeeded().TrimEnd().Replace('\n', ' '));

    [Fact]
    public async Task Completion_knows_the_topics_of_the_named_cluster()
    {
        await shared.Kafka.CreateTopicAsync("completed-topic");
        using var call = new ToolCall { Time = new FakeTimeProvider() };

        Assert.Equal("completed-topic\n", (await call.StartAsync("completion", "--line", $"kafka-topics --bootstrap-server {shared.Address} --topic completed")).Succeeded());
        using var look = new ToolCall { Time = new FakeTimeProvider() };
        Assert.Equal("completed-topic\n", (await look.StartAsync("completion", "--line", $"compat look -b {shared.Address} completed")).Succeeded());
    }

    [Fact]
    public async Task Completion_gives_up_on_a_silent_cluster_after_200_ms()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var time = new FakeTimeProvider();
        DateTimeOffset start = time.GetUtcNow();
        using var call = new ToolCall { Time = time };

        Task<ToolResult> running = call.StartAsync("completion", "--line", $"kafka-topics --bootstrap-server={silent.LocalEndpoint} --topic ");
        using TcpClient accepted = await silent.AcceptTcpClientAsync();
        await Eventually.True(() => running.IsCompleted, time, TimeSpan.FromMilliseconds(1));

        Assert.Equal("", (await running).Succeeded());
        Assert.InRange((time.GetUtcNow() - start).TotalMilliseconds, 200, 9_000);
    }

    [Theory]
    [InlineData("kafka.tools.GetOffsetShell", "--broker-list")]
    [InlineData("org.apache.kafka.tools.GetOffsetShell", "--bootstrap-server")]
    public async Task A_class_runs_under_its_old_and_new_name(string className, string option)
    {
        string topic = await shared.CreateTopicAsync();

        Assert.Equal($"{topic}:0:0\n", (await ToolCall.RunAsync("run-class", "-loggc", className, option, shared.Address, "--topic", topic)).Succeeded());
    }

    [Theory]
    [InlineData("run-class kafka.tools.JmxTool", "Error: Could not find or load main class kafka.tools.JmxTool")]
    [InlineData("run-class com.example.TopicCommand", "Error: Could not find or load main class com.example.TopicCommand")]
    [InlineData("run-class -daemon kafka.admin.TopicCommand", "-daemon works only with kafka.Kafka. End the command with & instead.")]
    [InlineData("server-start a b", "Found non argument parameters: b")]
    [InlineData("completion csh", "compat completion: needs one of bash, zsh, fish and powershell.")]
    public async Task Wrong_use_is_refused(string line, string message)
    {
        ToolResult result = await ToolCall.RunAsync(line.Split(' ')[0], line.Split(' ')[1..]);

        Assert.Equal((1, message), (result.ExitCode, result.FirstErrorLine));
    }

    [Fact]
    public async Task A_daemon_without_its_file_is_refused()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no -daemon.");

        ToolResult result = await ToolCall.RunAsync("server-start", "-daemon", "absent.properties");

        Assert.Equal((1, "absent.properties"), (result.ExitCode, result.FirstErrorLine));
    }

    [Fact]
    public async Task Links_replace_their_own_files_but_not_Kafkas()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows gets batch files");
        using var call = new ToolCall { Program = ["dotnet", "compat.dll"], Files = { ["bin/kafka-topics.sh"] = "Kafka's", ["compat"] = "the program" } };
        string target = Path.Combine(call.Directory, "compat"), link = Path.Combine(call.Directory, "bin", "kafka-topics");

        ToolResult first = await call.StartAsync("links", "bin", "--target", target);
        Assert.Equal((1, "bin/kafka-topics.sh belongs to another program and was not replaced.\n", target), (first.ExitCode, first.Error, new FileInfo(link).LinkTarget));
        call.Files.Clear();
        await call.StartAsync("links", "bin");

        Assert.EndsWith("exec 'dotnet' 'compat.dll' topics \"$@\"\n", File.ReadAllText(link));
        Assert.Equal(("Kafka's", "the program"), (File.ReadAllText(link + ".sh"), File.ReadAllText(target)));
    }
}
