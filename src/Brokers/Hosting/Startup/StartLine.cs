using System.Globalization;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Hosting;

/// <summary>The ready line: version, addresses, data directories, durability and startup time.</summary>
internal static class StartLine
{
    /// <summary>The version of this build, without the commit hash.</summary>
    public static string Version => BuildVersion.Text;

    /// <summary>Describes a broker that has started.</summary>
    public static string Describe(Broker broker, TimeSpan age)
    {
        string listeners = string.Join(", ", broker.Listeners.Concat(broker.ControllerListeners));
        string data = string.Join(", ", broker.Config.Storage.LogDirs);
        string monitoring = broker.MetricsPort is { } port ? string.Create(CultureInfo.InvariantCulture, $"; metrics and health on port {port}") : string.Empty;
        string registry = RegistryOf(broker);
        string startMs = age.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture);
        return $"compat {Version} is ready on {listeners} after {startMs} ms{monitoring}{registry}; cluster {broker.ClusterId}{RolesOf(broker)}, data in {data}; "
            + DurabilityPromise.Of(broker.Parts.Config.Current.Topics.Log) + (broker.ConsoleUrl is { } url ? $"; console {url}" : string.Empty);
    }

    private static string RegistryOf(Broker broker)
    {
        if (broker.RegistryUrls.Count == 0)
        {
            return string.Empty;
        }

        // The user did not ask for the default port, and many applications want it.
        string remedy = broker.Config.Registry.IsOptional ? "; --override schema.registry.listeners= frees that port" : string.Empty;
        return $"; schema registry on {string.Join(", ", broker.RegistryUrls)}{remedy}";
    }

    /// <summary>The node's roles and its quorum; empty for a standalone node.</summary>
    private static string RolesOf(Broker broker)
    {
        if (!broker.Config.Quorum.HasOthers && broker.Config.Node is { IsBroker: true, IsController: true })
        {
            return string.Empty;
        }

        string role = broker.Config.Node switch
        {
            { IsBroker: true, IsController: true } => "broker and controller",
            { IsBroker: true } => "broker",
            _ => "controller",
        };
        LeaderAndEpoch leader = broker.Parts.Quorum.Leader;
        int[] ids = [.. broker.Parts.Quorum.Describe().Voters.Select(voter => voter.NodeId)];

        // A broker with only bootstrap servers does not know the voters.
        string voters = leader.HasLeader && !ids.Contains(leader.LeaderId) ? string.Empty : $"voters {string.Join(", ", ids)}, ";
        string joined = leader.HasLeader ? string.Create(CultureInfo.InvariantCulture, $"led by {leader.LeaderId} in epoch {leader.Epoch}") : "looking for its leader";
        return string.Create(CultureInfo.InvariantCulture, $" as node {broker.Config.Node.NodeId}, {role}, {voters}{joined}");
    }
}
