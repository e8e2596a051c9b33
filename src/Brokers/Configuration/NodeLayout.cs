using Compat.Brokers.Configuration.Listeners;
using Compat.Log;

namespace Compat.Brokers.Configuration;

/// <summary>The parts of a <see cref="BrokerConfig"/> that formatting a node's directories needs.</summary>
public sealed record NodeLayout(
    NodeConfig Node, QuorumConfig Quorum, ListenerConfig Listeners, StorageConfig Storage, IReadOnlyDictionary<string, string> Static);
