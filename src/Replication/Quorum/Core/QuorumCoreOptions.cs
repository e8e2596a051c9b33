using System.Collections.Immutable;

namespace Compat.Replication.Quorum.Core;

/// <summary>What the core has to know of its node.</summary>
internal sealed record QuorumCoreOptions : QuorumSettings
{
    public QuorumCoreOptions(QuorumSettings? settings = null)
        : base(settings ?? new QuorumSettings())
    {
    }

    /// <summary>This node with the directory of its metadata log.</summary>
    public required ReplicaKey Self { get; init; }

    /// <summary>This node as a voter.</summary>
    public Voter AsVoter => new(Self.Id, Self.DirectoryId, Endpoints);

    /// <summary>The nodes to ask for the leader while it is not known.</summary>
    public ImmutableArray<QuorumNode> Bootstrap { get; init; } = [];

    /// <summary>How long a leader may keep a fetch that finds nothing new.</summary>
    public int FetchMaxWaitMs { get; init; } = 500;

    /// <summary>
    /// Voters that notice something together (a start, a broken connection) wait up to this before they ask for votes, so
    /// that one of them is first. PreVote makes it harmless to be early.
    /// </summary>
    public int ElectionJitterMs { get; init; } = 100;
}
