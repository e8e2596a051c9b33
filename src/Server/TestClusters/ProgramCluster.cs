using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Web;
using Compat.Web.Console.Hosting;
using Compat.Web.Registry.Hosting;

namespace Compat.Server.TestClusters;

/// <summary>A <see cref="TestKafka"/> inside this program.</summary>
internal static class ProgramCluster
{
    /// <summary>The options that every such cluster starts from. The native binary cannot load the web server by name.</summary>
    public static TestKafkaOptions Options => new()
    {
        Web = new WebSites(broker => MetricsSite.Create(broker), host => RegistrySite.Create(host), host => ConsoleSite.Create(host)),
        OriginOfSettings = "--override",
    };
}
