using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Quorum;

/// <summary>A voter of the quorum.</summary>
/// <param name="NodeId">Its node id.</param>
/// <param name="DirectoryId">The id of its metadata log directory: a voter that lost its disk is not the same voter.</param>
/// <param name="Endpoints">Its listeners for controllers.</param>
public sealed record Voter(int NodeId, Uuid DirectoryId, ImmutableArray<BrokerEndpoint> Endpoints)
{
    /// <summary>The levels of kraft.version that the voter supports; only 0 until it reports them.</summary>
    public VersionRange KRaftVersions { get; init; } = FeatureCatalog.KRaftVersions;

    internal ReplicaKey Key => new(NodeId, DirectoryId);

    internal static Voter From(VotersRecord.Voter record) => new(
        record.VoterId,
        record.VoterDirectoryId,
        [.. record.Endpoints.Select(endpoint => new BrokerEndpoint(endpoint.Name, endpoint.Host, endpoint.Port, 0))])
    {
        KRaftVersions = new VersionRange(record.KRaftVersionFeature.MinSupportedVersion, record.KRaftVersionFeature.MaxSupportedVersion),
    };

    internal VotersRecord.Voter ToRecord() => new()
    {
        VoterId = NodeId,
        VoterDirectoryId = DirectoryId,
        Endpoints =
        [
            .. Endpoints.Select(endpoint => new VotersRecord.Endpoint
            {
                Name = endpoint.ListenerName,
                Host = endpoint.Host,
                Port = (ushort)endpoint.Port,
            }),
        ],
        KRaftVersionFeature = new VotersRecord.KRaftVersionFeature
        {
            MinSupportedVersion = KRaftVersions.Min,
            MaxSupportedVersion = KRaftVersions.Max,
        },
    };

    /// <summary>Where the voter is reached by a listener, or null.</summary>
    internal QuorumNode? NodeAt(string listener) => QuorumNode.At(NodeId, Endpoints, listener);

    /// <summary>True if both have the same record, which omits the security protocols.</summary>
    public bool Equals(Voter? other) => other is not null
        && NodeId == other.NodeId
        && DirectoryId == other.DirectoryId
        && KRaftVersions == other.KRaftVersions
        && Endpoints.Select(Address).SequenceEqual(other.Endpoints.Select(Address));

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(NodeId, DirectoryId);

    private static (string Name, string Host, int Port) Address(BrokerEndpoint endpoint) => (endpoint.ListenerName, endpoint.Host, endpoint.Port);
}

/// <summary>The quorum's voters and the level of kraft.version, as stored in control records.</summary>
/// <param name="KRaftVersion">0 if the log does not keep the voters, 1 if it does.</param>
/// <param name="Voters">The voters; empty while none are known.</param>
public sealed record VoterSet(short KRaftVersion, ImmutableArray<Voter> Voters)
{
    /// <summary>No known voters.</summary>
    public static VoterSet Empty { get; } = new(0, []);

    /// <summary>The node ids of the voters.</summary>
    internal IEnumerable<int> NodeIds => Voters.Select(voter => voter.NodeId);

    /// <summary>The voter with an id, or null.</summary>
    public Voter? Find(int nodeId) => Voters.FirstOrDefault(voter => voter.NodeId == nodeId);

    /// <summary>True if a replica votes.</summary>
    internal bool IsVoter(ReplicaKey replica) => Find(replica.Id) is { } voter && voter.Key.Covers(replica);

    /// <summary>The set with one voter replaced.</summary>
    internal VoterSet With(Voter changed) => this with { Voters = [.. Voters.Select(voter => voter.NodeId == changed.NodeId ? changed : voter)] };

    /// <summary>The voters and another one.</summary>
    internal VoterSet Add(Voter added) => this with { Voters = Voters.Add(added) };

    /// <summary>The voters without one of them.</summary>
    internal VoterSet Remove(int nodeId) => this with { Voters = Voters.RemoveAll(voter => voter.NodeId == nodeId) };

    /// <summary>True if the same nodes vote, with the same directories, listeners and levels.</summary>
    internal bool HasSameVoters(VoterSet other) => Voters.SequenceEqual(other.Voters);

    /// <summary>The voters as Kafka's messages name them.</summary>
    internal string DescribeKeys() => $"[{string.Join(", ", Voters.Select(voter => voter.Key))}]";
}
