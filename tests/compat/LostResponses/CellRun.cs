using System.Text.Json.Nodes;
using Compat.Client.Admin;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>What a cell found, and the logs that explain it. Each finding begins with its kind, such as "Stall" or "Duplicate".</summary>
internal sealed record CellResult(IReadOnlyList<string> Findings, string Evidence);

/// <summary>One running cell: its clients, its fault and its findings.</summary>
internal sealed class CellRun
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // A driver's start is most of a cell's processor time. Many starts at once would delay the clients that already run.
    private static readonly SemaphoreSlim Starts = new(Environment.ProcessorCount);

    private readonly List<ClientProcess> _clients = [];
    private readonly List<string> _findings = [];
    private readonly HashSet<ConsumedRecord> _ofDeletedTopic = new(ReferenceEqualityComparer.Instance);

    public CellRun(TableCell cell, TableCluster cluster)
    {
        Cell = cell;
        Cluster = cluster;
        Timeouts = new CellTimeouts(cell);
        Records = new CellRecords(cluster, Name);
        Injector = new FaultInjector(cell, () => cell.Fault == Fault.MovedLeaders ? cluster.MoveLeadersAsync(Name) : cluster.MoveCoordinatorsAsync(times: 1));
    }

    /// <summary>The topic, the group, the transactional id and the subject's client id.</summary>
    public string Name { get; } = $"{Names.Unique("cell")}-of-table";

    public TableCell Cell { get; }

    public TableCluster Cluster { get; }

    public CellTimeouts Timeouts { get; }

    public CellRecords Records { get; }

    public FaultInjector Injector { get; }

    /// <summary>The client that meets the fault.</summary>
    public ClientProcess Subject { get; private set; } = null!;

    /// <summary>The records that any client of the cell has received from its current topic.</summary>
    public IEnumerable<ConsumedRecord> Consumed => _clients.SelectMany(client => client.Records).Where(record => !_ofDeletedTopic.Contains(record));

    public static Task UntilAsync(Func<bool> condition, string what) => UntilAsync(() => Task.FromResult(condition()), what);

    public static async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        long start = SteadyClock.Shared.GetTimestamp();
        while (!await condition())
        {
            if (SteadyClock.Shared.GetElapsedTime(start) > CellTimeouts.Step)
            {
                throw new TimeoutException(what);
            }

            await Task.Delay(PollInterval, TimeProvider.System);
        }
    }

    /// <summary>Waits for a client's call, and returns its error or null.</summary>
    public static async Task<ClientException?> ErrorOfAsync(Task call, string what)
    {
        await UntilAsync(() => call.IsCompleted, $"{what} returns");
        try
        {
            await call;
            return null;
        }
        catch (ClientException exception)
        {
            return exception;
        }
    }

    public async Task<CellResult> ExecuteAsync()
    {
        if (Cell.Client == TableClient.DotnetShare)
        {
            await Cluster.ShareFromEarliestAsync(Name);
        }

        await Cluster.CreateTopicAsync(Name, Cell.Workload.TopicSettings);
        Cluster.Injectors[Name] = Injector;
        try
        {
            await RunWorkloadAsync();
            CheckRequests();
            IEnumerable<string> logs = _clients.Select(client => client.Evidence).Concat(Cluster.Nodes.LogLines.Where(line => line.Contains(Name, StringComparison.Ordinal)));
            return new CellResult(_findings, _findings.Count == 0 ? "" : $"requests: {Injector.Trace}\n{string.Join('\n', logs)}");
        }
        finally
        {
            foreach (ClientProcess client in _clients)
            {
                client.Crash();
                await client.DisposeAsync();
            }

            Cluster.Injectors.TryRemove(Name, out _);
            await Cluster.Admin.DeleteTopicsAsync([Name]);
        }
    }

    public void Report(string finding) => _findings.Add(finding);

    /// <summary>Starts another client of the same library, which meets no faults.</summary>
    public Task<ClientProcess> StartPeerAsync() => StartAsync(Cluster.Nodes.DirectBootstrap, "peer");

    public async Task RestartSubjectAsync()
    {
        Subject.Crash();
        Subject = await StartAsync(Cluster.Nodes.Bootstrap, Name);
    }

    /// <summary>Replaces the topic by an empty one of the same name. The clients must have received all of its records.</summary>
    public async Task RecreateTopicAsync()
    {
        _ofDeletedTopic.UnionWith([.. Consumed]);
        await Cluster.DeleteTopicAsync(Name);
        await Cluster.CreateTopicAsync(Name, Cell.Workload.TopicSettings);
    }

    /// <summary>Runs a step of the subject. A failure is a finding, after which the application restarts and repeats the step.</summary>
    public async Task RepeatAfterFailureAsync(Func<Task> step, string what)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (await ErrorOfAsync(step(), what) is not { } error)
            {
                return;
            }

            Report($"FailedCall: {error.Message}");
            await RestartSubjectAsync();
        }

        throw new TimeoutException($"{what} succeeds in {MaxAttempts} attempts");
    }

    /// <summary>Waits for the fault if its stage has begun, and delivers a late request. The workload has then passed that request's step.</summary>
    public async Task CompleteFaultAsync()
    {
        if (Injector.Stage < Cell.Target.From)
        {
            return;
        }

        await UntilAsync(() => Injector.IsHit, "the fault is hit");
        if (Cell.Fault == Fault.LateRequest)
        {
            // A client that closes does not retry.
            await UntilAsync(() => Injector.IsRetried || Injector.Stage == Stage.End, "the client retries");
            Injector.ReleaseLateRequest();
        }

        await UntilAsync(() => Injector.IsComplete, "the fault is complete");
    }

    private async Task RunWorkloadAsync()
    {
        try
        {
            Subject = await StartAsync(Cluster.Nodes.Bootstrap, Name);
            await Cell.Workload.RunAsync(this);
            Injector.Enter(Stage.End);
            await CompleteFaultAsync();
            await UntilAsync(Records.AreDecidedAsync, "no transaction is open");
            _findings.AddRange(await Records.CheckAsync(Consumed));
        }
        catch (TimeoutException exception)
        {
            Report($"Stall in stage {Injector.Stage}: expected that {exception.Message}");
        }
    }

    private void CheckRequests()
    {
        if (!Injector.IsHit)
        {
            Report($"MissedFault: the client sent no {Cell.Target.Name}");
        }

        _findings.AddRange(Injector.Sent.Keys.Except(FaultTable.RequestsOf(Cell.Client, Cell.Workload.Role))
            .Select(api => $"MissingRow: the client sent {api}; add it to {nameof(FaultTable)}"));
    }

    private async Task<ClientProcess> StartAsync(string bootstrap, string clientId)
    {
        await Starts.WaitAsync();
        try
        {
            ClientProcess client = await ClientProcess.StartAsync(Cell.Client.Kind, bootstrap);
            _clients.Add(client);
            await client.CallAsync("tune", new JsonObject
            {
                ["clientId"] = clientId,
                ["requestTimeoutMs"] = Timeouts.RequestMs,
                ["rebalanceTimeoutMs"] = Timeouts.RebalanceMs,
                ["heartbeatIntervalMs"] = Timeouts.HeartbeatIntervalMs,
                ["fetchWaitMs"] = CellTimeouts.FetchWaitMs,
            });
            return client;
        }
        finally
        {
            Starts.Release();
        }
    }
}
