using System.Globalization;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Hosting;

/// <summary>The ready line: version, addresses, data directories, durability and startup time.</summary>
internal static class StartLine
{
    /// <summary>The version of this build, without the commit hash.</summary>
    public static string Version => BuildVersion.Text;

    /// <summary>Describes a broker that has started. Scripts parse both forms, so the brief one omits only the data and the advice.</summary>
    public static string Describe(Broker broker, TimeSpan age, bool isBrief = false)
    {
        string listeners = string.Join(", ", broker.Listeners.Concat(broker.ControllerListeners));
        string monitoring = broker.MetricsPort is { } port ? string.Create(CultureInfo.InvariantCulture, $"; metrics and health on port {port}") : string.Empty;
        string registry = broker.RegistryUrls.Count > 0 ? $"; schema registry on {string.Join(", ", broker.RegistryUrls)}" : string.Empty;
        string advice = !isBrief && broker.RegistryPortAdvice is { } text ? $"; {text}" : string.Empty;
        string data = isBrief ? string.Empty : DataOf(broker);
        string console = broker.ConsoleUrl is { } url ? $"; console {url}" : string.Empty;
        string startMs = age.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture);
        return $"compat {Version} is ready on {listeners} after {startMs} ms{monitoring}{registry}{advice}; cluster {broker.ClusterId}{RolesOf(broker)}{data}{console}";
    }

    private static string DataOf(Broker broker) =>
        $", data in {string.Join(", ", broker.Config.Storage.LogDirs)}; {broker.Durability.Sentence}";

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
