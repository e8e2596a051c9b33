using Compat.Clients.Tests.Broker;
using Compat.Cluster.Tests.Workloads;

namespace Compat.Cluster.Tests;

/// <summary>
/// What the Kafka modules of Testcontainers do with a container, done with a process: the environment that they give it, the command that
/// waits for their script, the script that starts the image's own, and the line that they wait for.
/// </summary>
public class TestcontainersTests
{
    private const string AwaitedLine = "Transitioning from RECOVERY to RUNNING";

    [Fact]
    public async Task The_image_starts_as_the_module_starts_Kafka()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/bin/bash"), "the script runs in a container, with bash");
        using TemporaryDirectory directory = new();
        string address = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(0, 255)}.1";
        string script = Path.Combine(directory.Path, "testcontainers_start.sh");
        (string file, string[] arguments) = BrokerBinary.Command(published: null);
        Install(Path.Combine(directory.Path, "compat"), $"#!/bin/sh\nexec {file} {string.Join(' ', arguments)} \"$@\"\n");

        List<string> lines = [];
        using ChildProcess container = ChildProcess.Start(
            "sh", ["-c", $"while [ ! -f {script} ]; do sleep 0.1; done; exec {script}"], line => Keep(lines, line), Environment(address, directory.Path));

        // The port that is published is known only now. An empty entry is what the .NET module makes of no listeners of one's own.
        Install(script, $"#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://{address}:9092,BROKER://{address}:9093,\nexec {Path.Combine(Paths.Repository, "docker", "run")}\n");

        await Wait.UntilAsync(() => Said(lines).Contains(AwaitedLine, StringComparison.Ordinal) || container.HasExited, () => $"the awaited line\n{Said(lines)}\n{container.ErrorText}");
        await RoundTrip.AssertAsync($"{address}:9092", "t", partitions: 1, [1]);
    }

    // As the modules have it, with one address in place of all, and what the Dockerfile sets.
    private static Dictionary<string, string> Environment(string address, string directory) => new()
    {
        ["PATH"] = $"{directory}:{System.Environment.GetEnvironmentVariable("PATH")}",
        ["KAFKA_LOG_DIRS"] = Path.Combine(directory, "data"),
        ["KAFKA_METRICS_PORT"] = "9404",
        ["KAFKA_METRICS_HOST"] = address,
        ["CLUSTER_ID"] = "4L6g3nShT-eMCtK--X86sw",
        ["KAFKA_LISTENERS"] = $"PLAINTEXT://{address}:9092,BROKER://{address}:9093,CONTROLLER://{address}:9094",
        ["KAFKA_LISTENER_SECURITY_PROTOCOL_MAP"] = "BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
        ["KAFKA_INTER_BROKER_LISTENER_NAME"] = "BROKER",
        ["KAFKA_PROCESS_ROLES"] = "broker,controller",
        ["KAFKA_CONTROLLER_LISTENER_NAMES"] = "CONTROLLER",
        ["KAFKA_BROKER_ID"] = "1",
        ["KAFKA_NODE_ID"] = "1",
        ["KAFKA_CONTROLLER_QUORUM_VOTERS"] = $"1@{address}:9094",
        ["KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR"] = "1",
        ["KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS"] = "1",
        ["KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR"] = "1",
        ["KAFKA_TRANSACTION_STATE_LOG_MIN_ISR"] = "1",
        ["KAFKA_LOG_FLUSH_INTERVAL_MESSAGES"] = $"{long.MaxValue}",
        ["KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS"] = "0",
    };

    // Whole at once, as a copy into a container is.
    private static void Install(string path, string text)
    {
        File.WriteAllText(path + ".new", text);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path + ".new", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        File.Move(path + ".new", path);
    }

    private static void Keep(List<string> lines, string line)
    {
        lock (lines)
        {
            lines.Add(line);
        }
    }

    private static string Said(List<string> lines)
    {
        lock (lines)
        {
            return string.Join('\n', lines);
        }
    }
}
