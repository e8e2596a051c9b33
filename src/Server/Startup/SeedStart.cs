using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Images;
using Compat.Images.Containers;
using Compat.Platform.Processes;
using Compat.Seeding.Saving;
using Compat.Seeding.Start;
using Microsoft.Extensions.Logging;

namespace Compat.Server.Startup;

/// <summary>The seed data of this process. A start without seed data does not load src/Seeding.</summary>
internal sealed class SeedStart
{
    private readonly SeedPlan? _plan;
    private readonly bool _hasMarker;
    private readonly IReadOnlyList<BrokerConfig> _configs;
    private PendingRestore? _restore;
    private ILogger? _logger;

    private SeedStart(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string>? paths, IReadOnlyList<TopicEntry> topics)
    {
        _configs = configs;
        _plan = paths is null ? null : new SeedPlan(configs, paths, topics);
        _hasMarker = HasRestoreMarker(configs);
        Paths = [.. _plan?.Paths ?? []];
        MayHaveRecords = _hasMarker || _plan?.MayHaveRecords == true;
        Gate = new StartGate(HostMachine.CreateRandom(), connectsReplicas: MayHaveRecords && configs.Count > 1);
    }

    /// <summary>The files that will be read.</summary>
    public IReadOnlyList<string> Paths { get; }

    public StartGate Gate { get; }

    /// <summary>Whether it may load records. Only then do replicas reach each other before the listeners open.</summary>
    public bool MayHaveRecords { get; }

    /// <summary>Finds the files; null if there is nothing to load or to clean up.</summary>
    /// <exception cref="BrokerStartException">A path does not exist.</exception>
    public static SeedStart? Find(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string> from, ImageSettings image, ContainerStart? container)
    {
        BrokerConfig config = configs[0];
        IReadOnlyList<string> paths = from.Count > 0 ? from : container is null || config.IsSet(SeedConfig.FromSetting) ? config.Seed.From : ContainerStart.FindInitFolder();
        return config.Node.IsBroker
            && (paths.Count > 0 || image.Topics.Count > 0 || SeedHost.HasWork(config, HostMachine.CreateStorage())
                || HasRestoreMarker(configs))
            ? new SeedStart(configs, paths, image.Topics)
            : null;
    }

    /// <summary>The start that follows a restore in the same process. It loads nothing else.</summary>
    public static SeedStart ForRestore(IReadOnlyList<BrokerConfig> configs, PendingRestore restore) =>
        new(configs, null, []) { _restore = restore };

    public void Check(ILoggerFactory loggers, CancellationToken cancellation)
    {
        _logger = loggers.CreateLogger<SeedPlan>();
        _plan?.Check(HostMachine.Time, _logger, cancellation);
        if (_hasMarker)
        {
            _restore ??= PendingRestore.Prepare(HostMachine.CreateStorage(), _configs, HostMachine.Time, _logger, cancellation);
        }
    }

    public async Task ApplyAndListenAsync(IReadOnlyList<Broker> brokers, CancellationToken stopping)
    {
        if (_restore is not null)
        {
            await _restore.ApplyAsync(brokers, _logger!, stopping);
        }

        await (_plan?.ApplyAsync(brokers, stopping) ?? Task.CompletedTask);
        foreach (Broker broker in brokers)
        {
            broker.Listen();
        }
    }

    // A marker in the parent directory of --brokers N may be a single broker's. PendingRestore decides that.
    private static bool HasRestoreMarker(IReadOnlyList<BrokerConfig> configs)
    {
        List<string> directories = [.. configs[0].Storage.LogDirs];
        if (configs.Count > 1)
        {
            directories.Add(Path.GetDirectoryName(directories[0])!);
        }

        return directories.Exists(directory => HostMachine.CreateStorage().FileExists(Path.Combine(directory, RestoreFiles.MarkerName)));
    }
}
