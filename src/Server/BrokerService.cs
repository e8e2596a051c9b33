using System.Net.Sockets;
using Compat.Brokers.Hosting;
using Compat.Images;
using Compat.Images.Containers;
using Compat.Images.Dialects;
using Compat.Platform;
using Compat.Platform.Background;
using Compat.Platform.Processes;
using Compat.Seeding.Saving;
using Compat.Server.Logging;
using Compat.Server.Machine;
using Compat.Server.Secure;
using Compat.Server.Startup;
using Compat.Server.States;
using Compat.Web;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Compat.Server;

/// <summary>Runs one broker, or all brokers of an in-process cluster, for the lifetime of the host.</summary>
internal sealed partial class BrokerService : IHostedService
{
    /// <summary>A lower limit on open files gets a warning, because a few hundred partitions and clients need this many.</summary>
    private const int FewOpenFiles = 4096;

    /// <summary>The time limit of a shutdown after a fatal error.</summary>
    private const int FatalStopSeconds = 60;

    /// <summary>How long the start of several brokers waits for the preferred leaders.</summary>
    private const int ElectionSeconds = 10;

    private readonly IHostApplicationLifetime _lifetime;
    private readonly ILogger<BrokerService> _logger;
    private readonly LineLoggerProvider _log;
    private readonly ImageSettings _image;
    private readonly SecureStart? _secure;
    private readonly ContainerStart? _container;
    private readonly List<IAsyncDisposable> _clusterIdPorts = [];
    private readonly TaskCompletionSource _fatalStopExpired = new();
    private IReadOnlyList<Broker> _brokers;
    private ControlSocket? _control;

    public BrokerService(
        IReadOnlyList<Broker> brokers,
        IHostApplicationLifetime lifetime,
        SignalLifetime signals,
        ILogger<BrokerService> logger,
        LineLoggerProvider log,
        ImageSettings image,
        SecureStart? secure = null,
        ContainerStart? container = null)
    {
        _log = log;
        _image = image;
        _secure = secure;
        _container = container;
        _brokers = brokers;
        _lifetime = lifetime;
        _logger = logger;
        signals.Asked += () => _brokers[0].Options.Time.StartWork("state description", OnFailure.Continue, DescribeAsync);
    }

    /// <summary>The seed data to load before the listeners open; null for none.</summary>
    public SeedStart? Seed { get; init; }

    /// <summary>A line about data in the data directory that this start does not use.</summary>
    public string? LayoutWarning { get; init; }

    /// <summary>Whether a person reads the log.</summary>
    public bool IsOnTerminal { get; init; }

    /// <summary>A broker's fatal error; null after a requested stop.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The brokers. A restore replaces them.</summary>
    public IReadOnlyList<Broker> Brokers => _brokers;

    /// <summary>Held by a restore, by a save while it freezes the logs, and by the stop.</summary>
    public SemaphoreSlim Turn { get; } = new(1);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        TaskScheduler.UnobservedTaskException += OnUnobserved;
        _image.Prepare(_logger);
        Seed?.Check(_log, cancellationToken);
        if (LayoutWarning is not null)
        {
            LogWarning(LayoutWarning);
        }

        _brokers[0].WarnOfUnknownSettings();
        foreach (string warning in _secure?.Warnings ?? [])
        {
            LogWarning(warning);
        }

        foreach (string line in _container?.Warnings ?? [])
        {
            LogWarning(line);
        }

        if (OpenFiles.Limit is < FewOpenFiles and var limit)
        {
            LogFewOpenFiles(limit);
        }

        await StartBrokersAsync(Seed, cancellationToken);
        await Task.WhenAll(_brokers.Select(broker => PendingElections.WaitAsync(broker.Parts.Loader, HostMachine.Time, cancellationToken)));
        OpenControl();
        OpenClusterIdPorts();

        // Only now can a topic get a replica on each broker, and scripts create topics as soon as they see the first line.
        foreach (Broker broker in _brokers)
        {
            TimeSpan age = HostMachine.ProcessAge;
            LogReady(IsOnTerminal ? broker.DescribeStartBriefly(age) : broker.DescribeStart(age));
        }

        if (_container is not null)
        {
            LogReady(ContainerStart.DescribeReady(_brokers[0].Options.Config.Node.NodeId));
        }

        foreach (string client in _secure?.Describe(_brokers[0].BootstrapServers) ?? [])
        {
            _log.WriteBlock(client);
        }

        if (IsOnTerminal)
        {
            _log.WritePlain(StartScreen.Describe(_brokers));
        }

        if (_brokers is [{ Config.Quorum.HasOthers: true } node])
        {
            node.Options.Time.StartWork("return to the cluster", OnFailure.Continue, () => ReturnAsync(node, _lifetime.ApplicationStopping), _lifetime.ApplicationStopping);
        }
        else if (ServiceManager.IsListening)
        {
            ServiceManager.ReportReady();
        }
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (ServiceManager.IsListening)
        {
            ServiceManager.ReportStopping();
        }

        _control?.Dispose();
        foreach (IAsyncDisposable port in _clusterIdPorts)
        {
            await port.DisposeAsync();
        }

        await Turn.WaitAsync(CancellationToken.None);

        // After a fatal error, the shutdown may block its thread.
        Task ending = Failure is null ? EndAsync() : Task.Run(EndAsync, CancellationToken.None);
        await Task.WhenAny(ending, _fatalStopExpired.Task);
        TaskScheduler.UnobservedTaskException -= OnUnobserved;
        if (!ending.IsCompleted)
        {
            LogWarning($"The shutdown did not finish within {FatalStopSeconds} s of the fatal error. The next start recovers the logs");
            return;
        }

        await ending;
        LogStopped();
    }

    /// <summary>Starts new brokers after <see cref="EndAsync"/>. They apply a pending restore before they serve.</summary>
    public async Task StartAgainAsync(BrokerOptions[] options, PendingRestore? restore)
    {
        SeedStart? seed = restore is null ? null : SeedStart.ForRestore(Array.ConvertAll(options, each => each.Config), restore);
        seed?.Check(_log, _lifetime.ApplicationStopping);
        _brokers = Array.ConvertAll(options, each => new Broker(each with { Gate = seed?.Gate }));
        await StartBrokersAsync(seed, _lifetime.ApplicationStopping);
        LogReady(restore is null or { IsRollback: true } ? "Serving again, because the restore has failed" : "Serving the restored state");
    }

    /// <summary>Stops the brokers.</summary>
    public async Task EndAsync() => await Task.WhenAll(_brokers.Select(broker => broker.EndAsync(isWholeCluster: _brokers.Count > 1).AsTask()));

    /// <summary>Ends the process with an error.</summary>
    public void Fail(Exception failure)
    {
        Failure = failure;
        LogFatal(failure);
        _lifetime.StopApplication();
    }

    /// <summary>Reports a node of a larger cluster as ready once its replicas are in sync, and takes its leaderships back.</summary>
    private static async Task ReturnAsync(Broker node, CancellationToken stopping)
    {
        BrokerParts parts = node.Parts;
        if (!await parts.Loader.WaitUntilAsync(image => !parts.CatchUp.IsBehind(image), stopping))
        {
            return;
        }

        if (ServiceManager.IsListening)
        {
            ServiceManager.ReportReady();
        }

        // Partitions without a leader follow when they have one.
        bool isComplete = parts.CatchUp.IsComplete(parts.Image);
        await ReclaimAsync();
        if (!isComplete && await parts.Loader.WaitUntilAsync(parts.CatchUp.IsComplete, stopping))
        {
            await ReclaimAsync();
        }

        Task ReclaimAsync() => PreferredLeaders.AreAutomatic(node) ? PreferredLeaders.ReclaimAsync(parts, stopping) : Task.CompletedTask;
    }

    private void OpenClusterIdPorts()
    {
        foreach (ClusterIdPort port in _image.ClusterIdPorts)
        {
            string id = _brokers[0].ClusterId;
            BrokerOptions options = _brokers[0].Options;
            try
            {
                _clusterIdPorts.Add(SitePort.Open(port.Endpoint, port.Tls, () => ClusterIdSite.Create(id, options), options));
            }
            catch (IOException e)
            {
                LogWarning($"{port.Endpoint} does not report the cluster id: {e.Message}");
            }
        }
    }

    private void OpenControl()
    {
        try
        {
            _control = ControlSocket.Open(
                Path.GetFullPath(_brokers[0].Config.Storage.LogDirs[0]),
                _brokers.SelectMany(broker => broker.Listeners).Select(listener => listener.Port),
                channel => new StateService(this, channel, _lifetime.ApplicationStopping).Serve(),
                usesPort: !Capabilities.HasAbstractSockets);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            LogWarning($"compat save and compat restore cannot reach this broker until its next start: {e.Message}");
        }
    }

    private async Task StartBrokersAsync(SeedStart? seed, CancellationToken cancellationToken)
    {
        // The brokers start concurrently, because none becomes ready without a majority of the controllers.
        using var failed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] starts = [.. _brokers.Select(broker => StartAsync(broker, failed.Token))];
        try
        {
            await foreach (Task start in Task.WhenEach(starts))
            {
                await start;
            }

            if (seed is { MayHaveRecords: true })
            {
                // A load may continue in the background, and its leaders must not change.
                await ElectPreferredLeadersAsync(cancellationToken);
                await seed.ApplyAndListenAsync(_brokers, _lifetime.ApplicationStopping);
                return;
            }

            await (seed?.ApplyAndListenAsync(_brokers, _lifetime.ApplicationStopping) ?? Task.CompletedTask);
            await ElectPreferredLeadersAsync(cancellationToken);
        }
        catch
        {
            await failed.CancelAsync();
            await Task.WhenAll(starts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await EndAsync();
            throw;
        }
    }

    private async Task ElectPreferredLeadersAsync(CancellationToken cancellationToken)
    {
        if (_brokers.Count == 1 || !PreferredLeaders.AreAutomatic(_brokers[0]))
        {
            return;
        }

        if (await PreferredLeaders.ElectAsync(_brokers, TimeSpan.FromSeconds(ElectionSeconds), HostMachine.Time, cancellationToken) is { } warning)
        {
            LogWarning(warning);
        }
    }

    private async Task StartAsync(Broker broker, CancellationToken cancellationToken)
    {
        await broker.StartAsync(cancellationToken);
        broker.Options.Time.StartWork("fatal error watch", OnFailure.Continue, () => WatchAsync(broker.Fatal), CancellationToken.None);
    }

    private async Task DescribeAsync()
    {
        foreach (Broker broker in _brokers)
        {
            LogDescription(await broker.DescribeAsync());
        }
    }

    // A fatal error, such as metadata that cannot be applied, stops the process.
    private async Task WatchAsync(Task<Exception> fatal)
    {
        Fail(await fatal);

        // The shutdown may wait for the work that has failed.
        await Task.Delay(TimeSpan.FromSeconds(FatalStopSeconds), HostMachine.Time);
        _fatalStopExpired.TrySetResult();
    }

    private void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs unobserved)
    {
        if (InternalErrors.Includes(unobserved.Exception))
        {
            LogUnobserved(unobserved.Exception);
        }
    }

    [LoggerMessage(8, LogLevel.Error, "A task failed, and nothing awaited it")]
    private partial void LogUnobserved(Exception exception);

    [LoggerMessage(1, LogLevel.Information, "{Line}")]
    private partial void LogReady(string line);

    [LoggerMessage(7, LogLevel.Warning, "{Line}")]
    private partial void LogWarning(string line);

    [LoggerMessage(3, LogLevel.Critical, "The broker stops after a fatal error")]
    private partial void LogFatal(Exception exception);

    [LoggerMessage(4, LogLevel.Information, "Stopped")]
    private partial void LogStopped();

    [LoggerMessage(6, LogLevel.Information, "{Description}; SIGQUIT does not stop the process, SIGTERM and Ctrl+C do")]
    private partial void LogDescription(string description);

    [LoggerMessage(5, LogLevel.Warning,
        "This process may open only {Limit} files, for connections and partitions together; raise its hard limit (ulimit -Hn, LimitNOFILE of systemd, --ulimit nofile of Docker)")]
    private partial void LogFewOpenFiles(int limit);
}
