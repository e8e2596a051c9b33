using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>A replica of the metadata log (KIP-853). A node that has lost its disk is a different replica.</summary>
/// <param name="Id">Node id.</param>
/// <param name="DirectoryId">The id of its metadata log directory; zero if it is not known.</param>
internal readonly record struct ReplicaKey(int Id, Uuid DirectoryId)
{
    /// <summary>No replica.</summary>
    public static ReplicaKey None => new(-1, Uuid.Zero);

    /// <summary>False for <see cref="None"/>.</summary>
    public bool IsSome => Id >= 0;

    /// <summary>True if both the node id and the directory id are known.</summary>
    public bool IsWhole => IsSome && DirectoryId != Uuid.Zero;

    /// <summary>True if this key matches the other replica. An unknown directory id matches any.</summary>
    public bool Covers(ReplicaKey other) => Id == other.Id && (DirectoryId == Uuid.Zero || DirectoryId == other.DirectoryId);

    /// <summary>The replica as Kafka's messages name it.</summary>
    public override string ToString() => $"ReplicaKey(id={Id}, directoryId={(DirectoryId == Uuid.Zero ? "<undefined>" : DirectoryId)})";
}

/// <summary>The destination of quorum requests.</summary>
/// <param name="Id">Node id; less than -1 for an address of controller.quorum.bootstrap.servers, whose id is not known.</param>
/// <param name="Host">Its host.</param>
/// <param name="Port">Its port.</param>
internal readonly record struct QuorumNode(int Id, string Host, int Port)
{
    /// <summary>A node at its endpoint for a listener; null if it has none.</summary>
    public static QuorumNode? At(int id, ImmutableArray<BrokerEndpoint> endpoints, string listener) =>
        BrokerEndpoint.Find(endpoints, listener) is { } endpoint ? new QuorumNode(id, endpoint.Host, endpoint.Port) : null;

    /// <inheritdoc/>
    public override string ToString() => $"{Id}@{Host}:{Port}";
}
