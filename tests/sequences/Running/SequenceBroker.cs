using System.Net.Sockets;
using Compat.Server.Tests.Hosting;

namespace Compat.Sequences.Tests;

/// <summary>One node with the settings of the recordings. It keeps its port and data through restarts.</summary>
internal sealed class SequenceBroker(BrokerProgram program, bool cleans) : IDisposable
{
    private const int ShownLogLines = 30;

    private static readonly string[] CommonSettings =
    [
        "schema.registry.listeners=", "auto.create.topics.enable=false", "producer.id.expiration.ms=2000000000",
        "log.cleaner.dedupe.buffer.size=2097152", "log.index.size.max.bytes=65536", "max.incremental.fetch.session.cache.slots=100000",
        "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
        "group.initial.rebalance.delay.ms=0", "group.consumer.assignors=range", "group.consumer.assignment.interval.ms=0",
        "group.share.assignment.interval.ms=0", "group.share.min.record.lock.duration.ms=1000",
        $"group.consumer.session.timeout.ms={GroupSteps.ForeverMs}", $"group.consumer.max.session.timeout.ms={GroupSteps.ForeverMs}",
        $"group.share.session.timeout.ms={GroupSteps.ForeverMs}", $"group.share.max.session.timeout.ms={GroupSteps.ForeverMs}",
        $"group.share.record.lock.duration.ms={GroupSteps.ForeverMs}", $"group.share.max.record.lock.duration.ms={GroupSteps.ForeverMs}",
    ];

    private static readonly string[] WithCleaning = ["log.cleaner.backoff.ms=250", "log.retention.check.interval.ms=250", "log.initial.task.delay.ms=100"];
    private static readonly string[] WithoutCleaning = ["log.cleaner.enable=false", "log.initial.task.delay.ms=86400000"];

    private readonly HeldPorts _ports = new(2);
    private readonly TemporaryDirectory _folder = new();
    private ServerProcess? _process;

    public int Port => _ports[0];

    private string ConfigFile => Path.Combine(_folder.Path, "server.properties");

    // Kafka's scripts would write their logs into the installation.
    private Dictionary<string, string> Variables => new() { ["LOG_DIR"] = Path.Combine(_folder.Path, "logs") };

    public async Task StartAsync()
    {
        string listener = $"PLAINTEXT://127.0.0.1:{Port}";
        string controller = $"127.0.0.1:{_ports[1]}";
        string[] network = program.Format is null
            ? [$"listeners={listener}"]
            : [$"listeners={listener},CONTROLLER://{controller}", $"controller.quorum.voters=1@{controller}"];
        string data = Paths.WithSlashes(Path.Combine(_folder.Path, "data"));
        await File.WriteAllLinesAsync(ConfigFile, [$"log.dirs={data}", .. network, .. CommonSettings, .. cleans ? WithCleaning : WithoutCleaning, .. program.Settings]);
        if (program.Format is [var file, .. var arguments])
        {
            var result = await ChildProcess.RunAsync(file, [.. arguments, ConfigFile], Variables);
            Assert.True(result?.ExitCode == 0, $"{file} failed: {result}");
        }

        await LaunchAsync();
    }

    public async Task RestartAsync()
    {
        if (!program.IsKilled)
        {
            _process!.Child.Terminate();
            int exitCode = await _process.ExitAsync(Wait.Limit);

            // Kafka's JVM reports the signal in its exit code.
            bool isKafka = program.Format is not null;
            Assert.True(isKafka || exitCode == 0, $"The broker exited with {exitCode} after SIGTERM.");
        }

        _process!.Dispose();
        _process = null;
        await LaunchAsync();
    }

    public async Task AssertRunningAsync()
    {
        if (_process!.Child.HasExited)
        {
            await _process.ExitAsync();
            Assert.Fail($"The broker has stopped: {Evidence()}");
        }
    }

    public void Dispose()
    {
        _process?.Dispose();
        _folder.Dispose();
        _ports.Dispose();
    }

    private string Evidence() => $"{_process!.Child.Evidence}\n{string.Join('\n', _process.Output.TakeLast(ShownLogLines))}";

    private Task LaunchAsync()
    {
        _process = ServerProcess.StartCommand([.. program.Start, ConfigFile], Variables);
        return Wait.UntilAsync(HasCoordinatorsAsync, () => Task.FromResult($"a broker with coordinators; {Evidence()}"));
    }

    private async Task<bool> HasCoordinatorsAsync()
    {
        await AssertRunningAsync();
        using SequenceConnection connection = new(Port);
        try
        {
            string[] keysByType = ["group", "transaction", $"group:{new Uuid(0, 2)}:0"];
            foreach ((int type, string key) in keysByType.Index())
            {
                Assert.Empty((await connection.AskAsync(new FindCoordinatorRequest { KeyType = (sbyte)type, CoordinatorKeys = [key] }, 6)).Errors());
            }

            return (await connection.AskAsync(new OffsetFetchRequest { GroupId = "group" }, 7)).ErrorCode == ErrorCode.None;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return false;
        }
    }
}
