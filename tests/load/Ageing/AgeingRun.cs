using System.Diagnostics;
using System.Runtime.InteropServices;
using Compat.Load.Cluster;
using Compat.Load.CommandLine;
using Compat.Load.Failover;
using Compat.Load.Measure;
using static System.FormattableString;

namespace Compat.Load.Ageing;

/// <summary>
/// Gives two brokers equal rounds of work that leave the same live state, and prints their costs as a Markdown table. One keeps running,
/// because a restart would hide a leak. The other restarts after each round.
/// </summary>
internal sealed class AgeingRun(Options options)
{
    private const int Node = 1;
    private const int InterruptedExitCode = 130;
    private const double Mebibyte = 1 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    // A round stands for days, so everything that depends on time happens sooner. All sizes keep their defaults.
    private static readonly string[] Settings =
    [
        "schema.registry.listeners=",
        "group.initial.rebalance.delay.ms=0",
        "log.cleaner.backoff.ms=500",
        "log.cleaner.delete.retention.ms=1000",
        "log.retention.check.interval.ms=500",
        "log.segment.delete.delay.ms=0",
        "metadata.log.max.snapshot.interval.ms=2000",
        "metadata.log.segment.ms=2000",
        "metadata.max.retention.ms=2000",
        "producer.id.expiration.check.interval.ms=1000",
        "producer.id.expiration.ms=10000",
        "share.coordinator.state.topic.prune.interval.ms=500",
        "transaction.remove.expired.transaction.cleanup.interval.ms=1000",
        "transactional.id.expiration.ms=10000",
    ];

    private static readonly string[] TopicSettingPrefixes = ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"];

    private readonly string _command = options.Text("command", "");
    private readonly int _rounds = options.Number("rounds", 20);
    private readonly int _cycles = options.Number("cycles", 50);
    private readonly int _partitions = options.Number("partitions", 1);
    private readonly TimeSpan _settle = options.Seconds("settle", 20);

    public TextWriter Output { get; init; } = Console.Out;

    /// <summary>Returns 1 if an internal topic has exceeded its limit in any round.</summary>
    public async Task<int> RunAsync()
    {
        Validate();
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        try
        {
            return await RunRoundsAsync(stop.Token) ? 0 : 1;
        }
        catch (OperationCanceledException)
        {
            return InterruptedExitCode;
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = !stop.IsCancellationRequested;
            stop.Cancel();
        }
    }

    private static string Cell(InternalTopicSize topic) =>
        Invariant($"{topic.Bytes / Mebibyte:0.00} {(topic.IsWithinLimit ? "of" : "EXCEEDS")} {topic.LimitBytes / Mebibyte:0.00}");

    // Returns the CPU time until the coordinators have loaded their state.
    private static async Task<double> RestartAsync(BrokerProcesses broker, AgeingWork work)
    {
        broker.Signal(Node, "-TERM");
        await broker.EndedAsync(Node);
        broker.Start(Node);
        await work.VerifyAsync();
        return ProcessClock.Milliseconds(broker.ProcessIdOf(Node));
    }

    private void Validate()
    {
        if (options.Unknown.FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"ageing has no option --{unknown}; see --help");
        }

        if (_command.Length == 0 || options.Targets.Count > 0 || !OperatingSystem.IsLinux())
        {
            throw new ArgumentException("ageing starts its own brokers, and needs --command and Linux");
        }

        if (_rounds < 1 || _cycles < 1 || _partitions < 1)
        {
            throw new ArgumentException("--rounds, --cycles and --partitions must be at least 1");
        }
    }

    private async Task<bool> RunRoundsAsync(CancellationToken stop)
    {
        var settings = Settings.Concat(TopicSettingPrefixes.Select(prefix => $"{prefix}.num.partitions={_partitions}"));
        var command = $"{_command} --override {string.Join(" --override ", settings)}";
        using var running = new BrokerProcesses(command, 1);
        await ClusterStart.RunAsync(running, ClusterStart.Replicated("ready", 1, running));
        using var restarting = new BrokerProcesses(command, 1);
        await ClusterStart.RunAsync(restarting, ClusterStart.Replicated("ready", 1, restarting));
        var ofRunning = await AgeingWork.CreateAsync(running.BootstrapServers, stop);
        var ofRestarting = await AgeingWork.CreateAsync(restarting.BootstrapServers, stop);

        Output.WriteLine("| round | memory, MiB | descriptors | files | disk, MiB | offsets, MiB | transactions, MiB | share state, MiB | restart CPU, ms |");
        Output.WriteLine("|---|---|---|---|---|---|---|---|---|");
        var isWithinLimits = true;
        for (var round = 0; round <= _rounds; round++)
        {
            // Round 0 creates the live state with hardly any history.
            var cycles = round == 0 ? 1 : _cycles;
            await Task.WhenAll(ofRunning.RunAsync(cycles), ofRestarting.RunAsync(cycles));
            var disks = await Task.WhenAll(SettleAsync(running, stop), SettleAsync(restarting, stop));
            isWithinLimits &= disks[0].IsWithinLimits;
            Print(round, running.ProcessIdOf(Node), disks[0], await RestartAsync(restarting, ofRestarting));
        }

        return isWithinLimits;
    }

    private void Print(int round, int processId, DiskUsage disk, double restartMs)
    {
        var process = Invariant($"{ProcessUsage.Of(processId)?.ResidentBytes / Mebibyte:0} | {ProcessUsage.HandlesOf(processId)}");
        var topics = string.Join(" | ", disk.InternalTopics.Select(Cell));
        Output.WriteLine(Invariant($"| {round} | {process} | {disk.Files} | {disk.Bytes / Mebibyte:0.0} | {topics} | {restartMs:0} |"));
    }

    // Waits for compaction and deletions, which run in the background.
    private async Task<DiskUsage> SettleAsync(BrokerProcesses broker, CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            await Task.Delay(PollInterval, stop);
            var usage = DiskUsage.TryRead(broker.DataDirectoryOf(Node));
            if (usage is { IsWithinLimits: true })
            {
                return usage;
            }

            if (Stopwatch.GetElapsedTime(started) > _settle)
            {
                return usage ?? throw new IOException("the broker's files were still changing after --settle seconds");
            }
        }
    }
}
