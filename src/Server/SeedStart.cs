using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Images;
using Compat.Images.Containers;
using Compat.Seeding.Start;
using Microsoft.Extensions.Logging;

namespace Compat.Server;

/// <summary>The seed data of this process. Only this class names src/Seeding, so a start without seed data does not load it.</summary>
internal sealed class SeedStart
{
    private readonly SeedPlan _plan;

    private SeedStart(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string> paths, IReadOnlyList<TopicEntry> topics)
    {
        _plan = new SeedPlan(configs, paths, topics);
        Paths = [.. _plan.Paths];
        Gate = new StartGate(HostMachine.CreateRandom(), connectsReplicas: _plan.HasRecords && configs.Count > 1);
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
        return config.Node.IsBroker && (paths.Count > 0 || image.Topics.Count > 0 || SeedHost.HasWork(config, HostMachine.CreateStorage()))
            ? new SeedStart(configs, paths, image.Topics)
            : null;
    }

    public void Check(ILoggerFactory loggers, CancellationToken cancellation) => _plan.Check(HostMachine.Time, loggers.CreateLogger<SeedPlan>(), cancellation);

    public async Task ApplyAndListenAsync(IReadOnlyList<Broker> brokers, CancellationToken stopping)
    {
        await _plan.ApplyAsync(brokers, stopping);
        foreach (Broker broker in brokers)
        {
            broker.Listen();
        }
    }
}
