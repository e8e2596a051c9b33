using Compat.Client.Peers;

namespace Compat.Tools.Framework;

/// <summary>What a broker's settings say about its directories and its place in the quorum. The program reads them with the broker's own code.</summary>
public sealed record NodeSettings
{
    /// <summary><c>node.id</c>.</summary>
    public required int NodeId { get; init; }

    /// <summary>Whether the node has the controller role.</summary>
    public required bool IsController { get; init; }

    /// <summary>Whether <c>controller.quorum.voters</c> is set.</summary>
    public required bool HasStaticVoters { get; init; }

    /// <summary>The log directories and the metadata directory: the name in the settings by the absolute path.</summary>
    public required IReadOnlyDictionary<string, string> Directories { get; init; }

    /// <summary>The absolute path of the directory with the metadata log.</summary>
    public required string MetadataDirectory { get; init; }

    /// <summary>The first of <c>controller.listener.names</c>.</summary>
    public required string ControllerListener { get; init; }

    /// <summary>The advertised addresses of the node's controller listeners.</summary>
    public required IReadOnlyList<BrokerEndpoint> ControllerEndpoints { get; init; }
}
