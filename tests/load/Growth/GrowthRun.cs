using System.Diagnostics;
using System.Runtime.InteropServices;
using Compat.Load.Cluster;
using Compat.Load.CommandLine;
using Compat.Load.Failover;
using Compat.Load.Measure;
using Compat.Load.Report;
using Compat.Wire.Messages;
using static System.FormattableString;

namespace Compat.Load.Growth;

/// <summary>Measures operations beside few and beside many unrelated resources, and prints the ratios as a Markdown table.</summary>
internal sealed class GrowthRun(Options options)
{
    private const int MaxReplicas = 3;
    private const int InterruptedExitCode = 130;
    private const string CommonSettings = "--override schema.registry.listeners= --override group.initial.rebalance.delay.ms=0";

    // A super user would skip the search for ACLs.
    private const string AclSettings = "--override authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
        + " --override allow.everyone.if.no.acl.found=true";

    private readonly string _command = options.Text("command", "");
    private readonly int _factor = options.Number("factor", 100);
    private readonly int _rounds = options.Number("rounds", 5);
    private readonly TimeSpan _roundTime = options.Seconds("seconds", 0.2);
    private readonly TimeSpan _warmup = options.Seconds("warmup", 0.5);
    private readonly TimeSpan _settle = options.Seconds("settle", 2);
    private readonly Dimension _partitions = new("partitions", options.Number("partitions", 30), (resources, count) => resources.AddPartitionsAsync(count));
    private readonly Dimension _groups = new("groups", options.Number("groups", 300), (resources, count) => resources.AddGroupsAsync(count));
    private readonly Dimension _acls = new("ACLs", options.Number("acls", 200), (resources, count) => resources.AddAclsAsync(count), AclSettings);

    public TextWriter Output { get; init; } = Console.Out;

    public async Task<int> RunAsync()
    {
        Dimension[] dimensions = [.. new[] { _partitions, _groups, _acls }.Where(dimension => dimension.Few != 0)];
        Validate(dimensions);
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        Output.WriteLine("| beside | brokers | operation | CPU, ms | CPU ratio | latency, ms | latency ratio |");
        Output.WriteLine("|---|---|---|---|---|---|---|");
        try
        {
            foreach (var dimension in dimensions)
            {
                await (options.Targets is [var target] ? OnTargetAsync(target, dimension, stop.Token) : OnNewBrokersAsync(1, dimension, stop.Token));
            }

            if (_command.Length > 0 && _partitions.Few > 0)
            {
                await OnNewBrokersAsync(MaxReplicas, _partitions, stop.Token);
            }

            return 0;
        }
        catch (OperationCanceledException)
        {
            return InterruptedExitCode;
        }

        // The first signal starts the cleanup, and a second one ends the process.
        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = !stop.IsCancellationRequested;
            stop.Cancel();
        }
    }

    private static string Cells(double few, double many) => Invariant($"{few:0.000} → {many:0.000} | {many / few:0.0}");

    private void Validate(Dimension[] dimensions)
    {
        if (options.Unknown.FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"growth has no option --{unknown}; see --help");
        }

        if (options.ClientSettings.Count + options.TopicSettings.Count + options.GroupSettings.Count > 0)
        {
            throw new ArgumentException("growth takes no client, topic or group settings, and needs a PLAINTEXT listener");
        }

        if (options.Targets.Count != (_command.Length > 0 ? 0 : 1))
        {
            throw new ArgumentException("growth needs exactly one of --command, --bootstrap and --target");
        }

        if (_factor < 1 || _rounds < 1)
        {
            throw new ArgumentException("--factor and --rounds must be at least 1");
        }

        if (dimensions.Length == 0 || dimensions.Any(dimension => dimension.Few < 0 || dimension.Few > int.MaxValue / _factor))
        {
            throw new ArgumentException($"--partitions, --groups and --acls must be from 0 to {int.MaxValue / _factor}, and not all 0");
        }
    }

    private async Task OnNewBrokersAsync(short count, Dimension dimension, CancellationToken stop)
    {
        using var brokers = new BrokerProcesses($"{_command} {CommonSettings} {dimension.Settings}", count);
        await ClusterStart.RunAsync(brokers, ClusterStart.Replicated("ready", 1, brokers));
        using var resources = new GrowthResources(brokers.BootstrapServers, count, stop);
        await CompareAsync(resources, dimension, count, OperatingSystem.IsLinux() ? [.. brokers.Ids.Select(brokers.ProcessIdOf)] : []);
    }

    private async Task OnTargetAsync(Target target, Dimension dimension, CancellationToken stop)
    {
        using var client = new RoutingClient(target.BootstrapServers, stop);
        var brokers = (await client.SendAsync(new MetadataRequest { Topics = [] })).Brokers.Count;
        using var resources = new GrowthResources(target.BootstrapServers, (short)Math.Min(brokers, MaxReplicas), stop);
        Console.Error.WriteLine($"compat-load: the names for the run with {dimension.Name} start with {resources.Prefix}");
        try
        {
            await CompareAsync(resources, dimension, brokers, target.ProcessIds);
        }
        catch (NotSupportedException exception) when (dimension == _acls)
        {
            Output.WriteLine($"| {dimension.Name} | {brokers} | not measured: {exception.Message} | | | | |");
        }
        finally
        {
            await resources.RemoveAsync();
        }
    }

    private async Task CompareAsync(GrowthResources resources, Dimension dimension, int brokers, IReadOnlyList<int> processIds)
    {
        var manyCount = dimension.Few * _factor;
        await dimension.AddAsync(resources, dimension.Few);
        var operations = await GrowthOperation.CreateAllAsync(resources);
        var besideFew = await MeasureAsync(operations, processIds);
        await dimension.AddAsync(resources, manyCount - dimension.Few);
        var besideMany = await MeasureAsync(operations, processIds);
        foreach (var (operation, few, many) in operations.Zip(besideFew, besideMany))
        {
            var cpu = processIds.Count > 0 ? Cells(few.CpuMs, many.CpuMs) : "- | -";
            var latency = Cells(few.LatencyMs, many.LatencyMs);
            Output.WriteLine(Invariant($"| {dimension.Few:N0} → {manyCount:N0} {dimension.Name} | {brokers} | {operation.Name} | {cpu} | {latency} |"));
        }
    }

    private async Task<List<Cost>> MeasureAsync(GrowthOperation[] operations, IReadOnlyList<int> processIds)
    {
        foreach (var operation in operations)
        {
            await RunRoundAsync(operation, _warmup, processIds);
        }

        await Task.Delay(_settle);
        List<Cost> costs = [];
        foreach (var operation in operations)
        {
            List<Cost> rounds = [];
            while (rounds.Count < _rounds)
            {
                rounds.Add(await RunRoundAsync(operation, _roundTime, processIds));
            }

            costs.Add(new Cost(Median.Of(rounds.Select(round => round.CpuMs)), Median.Of(rounds.Select(round => round.LatencyMs))));
        }

        return costs;
    }

    private static async Task<Cost> RunRoundAsync(GrowthOperation operation, TimeSpan time, IReadOnlyList<int> processIds)
    {
        var limit = await operation.PrepareAsync();
        await Task.Delay(operation.BackgroundTime);
        List<double> latencies = [];
        var cpuBefore = processIds.Sum(ProcessClock.Milliseconds);
        var started = Stopwatch.GetTimestamp();
        do
        {
            var sent = Stopwatch.GetTimestamp();
            await operation.RunAsync();
            latencies.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
        }
        while (latencies.Count < limit && Stopwatch.GetElapsedTime(started) < time);

        await Task.Delay(operation.BackgroundTime);
        return new Cost((processIds.Sum(ProcessClock.Milliseconds) - cpuBefore) / latencies.Count, Median.Of(latencies));
    }

    /// <summary>A kind of resource that grows, with its smaller count and the arguments that a new broker needs for it.</summary>
    private sealed record Dimension(string Name, int Few, Func<GrowthResources, int, Task> AddAsync, string Settings = "");

    private sealed record Cost(double CpuMs, double LatencyMs);
}
