using Compat.Brokers.Hosting;
using Compat.Brokers.Http;

namespace Compat.Testing.Cluster;

/// <summary>The HTTP servers of src/Web. The program passes in those that it links, and a test project uses <see cref="WebLoader"/>.</summary>
internal sealed record WebSites(
    Func<Broker, IHttpServer> CreateMetrics,
    Func<RegistryHost, IRegistryServer> CreateRegistry,
    Func<ConsoleHost, IConsoleServer> CreateConsole)
{
    // The features' names in messages.
    public const string Metrics = "metrics.port";
    public const string Registry = "The schema registry";
    public const string Console = "The web console";

    /// <summary>Throws a <see cref="BrokerStartException"/> if the named feature cannot be loaded.</summary>
    public Action<string> Require { get; init; } = static _ => { };
}
