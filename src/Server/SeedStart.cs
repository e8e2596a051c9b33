using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Images;
using Compat.Images.Containers;
using Compat.Seeding.Saving;
using Compat.Seeding.Start;
using Microsoft.Extensions.Logging;

namespace Compat.Server;

/// <summary>The seed data of this process. A start without seed data does not load src/Seeding.</summary>
internal sealed class SeedStart
{
    private readonly SeedPlan? _plan;
    private readonly bool _restores;
    private ILogger? _logger;

    private SeedStart(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string>? paths, IReadOnlyList<TopicEntry> topics)
    {
        _plan = paths is null ? null : new SeedPlan(configs, paths, topics);
        _restores = HasPendingRestore(configs);
        Paths = [.. _plan?.Paths ?? []];
        Gate = new StartGate(HostMachine.CreateRandom(), connectsReplicas: (_restores || _plan?.HasRecords == true) && configs.Count > 1);
    }

    /// <summary>The files that will be read.</summary>
    public IReadOnlyList<string> Paths { get; }

    public StartGate Gate { get; }

    /// <summary>Finds the files; null if there is nothing to load or to clean up.</summary>
    /// <exception cref="BrokerStartException">A path does not exist.</exception>
    public static SeedStart? Find(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string> from, ImageSettings image, ContainerStart? container)
    {
        BrokerConfig config = configs[0];
        IReadOnlyList<string> paths = from.Count > 0 ? from : container is null || config.IsSet(SeedConfig.FromSetting) ? config.Seed.From : ContainerStart.FindInitFolder();
        return config.Node.IsBroker && (paths.Count > 0 || image.Topics.Count > 0 || SeedHost.HasWork(config, HostMachine.CreateStorage()) || HasPendingRestore(configs))
            ? new SeedStart(configs, paths, image.Topics)
            : null;
    }

    /// <summary>The start that follows a restore in the same process. It loads nothing else.</summary>
    public static SeedStart? FindRestore(IReadOnlyList<BrokerConfig> configs) => HasPendingRestore(configs) ? new SeedStart(configs, null, []) : null;

    /// <summary>The directory by which save and restore know the brokers: the first log directory, which is the parent of each broker's with <c>--brokers N</c>.</summary>
    public static string HomeOf(IReadOnlyList<BrokerConfig> configs) =>
        Path.GetFullPath(configs.Count == 1 ? configs[0].Storage.LogDirs[0] : Path.Combine(configs[0].Storage.LogDirs[0], ".."));

    public void Check(ILoggerFactory loggers, CancellationToken cancellation)
    {
        _logger = loggers.CreateLogger<SeedPlan>();
        _plan?.Check(HostMachine.Time, _logger, cancellation);
    }

    public async Task ApplyAndListenAsync(IReadOnlyList<Broker> brokers, CancellationToken stopping)
    {
        if (_restores)
        {
            BrokerConfig[] configs = [.. brokers.Select(broker => broker.Config)];
            await new DataDirectory(HostMachine.CreateStorage(), HomeOf(configs), configs, HostMachine.Time).ApplyAsync(brokers, _logger!, stopping);
        }

        await (_plan?.ApplyAsync(brokers, stopping) ?? Task.CompletedTask);
        foreach (Broker broker in brokers)
        {
            broker.Listen();
        }
    }

    private static bool HasPendingRestore(IReadOnlyList<BrokerConfig> configs) => HostMachine.CreateStorage().FileExists(Path.Combine(HomeOf(configs), RestoreFiles.MarkerName));
}
