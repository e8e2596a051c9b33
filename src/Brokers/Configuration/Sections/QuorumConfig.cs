using System.Globalization;
using Compat.Log.Configuration;

namespace Compat.Brokers.Configuration;

/// <summary>The controllers that agree on the metadata, and how they do.</summary>
public sealed record QuorumConfig
{
    /// <summary>controller.quorum.voters: the voters by node id; none if this node is the only one, or the log keeps them.</summary>
    public required IReadOnlyList<(int NodeId, string Host, int Port)> Voters { get; init; }

    /// <summary>controller.quorum.bootstrap.servers: where the quorum can be found; none for the voters.</summary>
    public required IReadOnlyList<(string Host, int Port)> BootstrapServers { get; init; }

    /// <summary>controller.listener.names: the first of them, by which controllers are asked.</summary>
    public required string ListenerName { get; init; }

    /// <summary>controller.quorum.auto.join.enable: whether a controller that does not vote asks to.</summary>
    public required bool JoinsByItself { get; init; }

    /// <summary>controller.quorum.election.timeout.ms.</summary>
    public required int ElectionTimeoutMs { get; init; }

    /// <summary>controller.quorum.fetch.timeout.ms.</summary>
    public required int FetchTimeoutMs { get; init; }

    /// <summary>controller.quorum.election.backoff.max.ms.</summary>
    public required int ElectionBackoffMaxMs { get; init; }

    /// <summary>controller.quorum.request.timeout.ms.</summary>
    public required int RequestTimeoutMs { get; init; }

    /// <summary>controller.quorum.retry.backoff.ms.</summary>
    public required int RetryBackoffMs { get; init; }

    /// <summary>controller.quorum.fetch.max.bytes.</summary>
    public required int FetchMaxBytes { get; init; }

    /// <summary>controller.quorum.fetch.snapshot.max.bytes.</summary>
    public required int FetchSnapshotMaxBytes { get; init; }

    /// <summary>
    /// True if this is a controller, controller.quorum.bootstrap.servers names others, and controller.quorum.voters nobody: as with Kafka 4 the
    /// log says who votes, and a node with a new directory does not until it is added.
    /// </summary>
    public required bool HasUnknownVoters { get; init; }

    /// <summary>True if the settings name other controllers.</summary>
    public required bool HasOthers { get; init; }

    internal static QuorumConfig From(ConfigValues values, NodeConfig node, Func<(string Host, int Port), bool> isOwnAddress)
    {
        (int NodeId, string Host, int Port)[] voters = Array.ConvertAll(values.List("controller.quorum.voters"), ParseVoter);
        (string Host, int Port)[] servers = Array.ConvertAll(values.List("controller.quorum.bootstrap.servers"), ParseServer);
        bool hasUnknownVoters = node.IsController && voters.Length == 0 && servers.Length > 0
            && (servers.Distinct().Count() > 1 || !isOwnAddress(servers[0]));
        return new QuorumConfig
        {
            Voters = voters,
            BootstrapServers = servers,
            HasUnknownVoters = hasUnknownVoters,
            HasOthers = voters.Length > 1 || hasUnknownVoters || !node.IsController,
            ListenerName = values.List("controller.listener.names")[0].ToUpperInvariant(),
            JoinsByItself = values.Required<bool>("controller.quorum.auto.join.enable"),
            ElectionTimeoutMs = values.Required<int>("controller.quorum.election.timeout.ms"),
            FetchTimeoutMs = values.Required<int>("controller.quorum.fetch.timeout.ms"),
            ElectionBackoffMaxMs = values.Required<int>("controller.quorum.election.backoff.max.ms"),
            RequestTimeoutMs = values.Required<int>("controller.quorum.request.timeout.ms"),
            RetryBackoffMs = values.Required<int>("controller.quorum.retry.backoff.ms"),
            FetchMaxBytes = values.Required<int>("controller.quorum.fetch.max.bytes"),
            FetchSnapshotMaxBytes = values.Required<int>("controller.quorum.fetch.snapshot.max.bytes"),
        };
    }

    /// <summary>Checks what has to hold between these settings and the node's own.</summary>
    /// <exception cref="ConfigException">Something does not hold.</exception>
    internal void Check(NodeConfig node, ConfigValues values)
    {
        bool isVoter = Voters.Any(voter => voter.NodeId == node.NodeId);
        string text = string.Join(',', values.List("controller.quorum.voters"));
        if (Voters.Count > 0 && node.IsController != isVoter)
        {
            throw new ConfigException("controller.quorum.voters", text, node.IsController
                ? $"node {node.NodeId} is a controller and has to be one of the voters"
                : $"node {node.NodeId} is not a controller and must not be one of the voters");
        }

        if (JoinsByItself && !node.IsController)
        {
            throw new ConfigException("controller.quorum.auto.join.enable", "true", "only a node with the controller role in process.roles can vote");
        }

        if (!node.IsController && BootstrapServers.Count == 0 && Voters.Count == 0)
        {
            throw new ConfigException("process.roles", "broker",
                "a node that is no controller needs controller.quorum.voters or controller.quorum.bootstrap.servers to find one");
        }
    }

    // Both forms were checked when the setting was read.
    private static (int NodeId, string Host, int Port) ParseVoter(string text)
    {
        int at = text.IndexOf('@', StringComparison.Ordinal);
        (string host, int port) = ParseServer(text[(at + 1)..]);
        return (int.Parse(text.AsSpan(0, at), CultureInfo.InvariantCulture), host, port);
    }

    private static (string Host, int Port) ParseServer(string text)
    {
        HostAndPort.TryParse(text, out HostAndPort parsed);
        return (parsed.Host, parsed.Port);
    }
}
