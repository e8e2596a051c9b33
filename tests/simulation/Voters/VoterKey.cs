using Compat.Brokers.Hosting;
using Compat.Wire;

namespace Compat.Simulation.Voters;

/// <summary>A node with one disk. With a new disk it is another voter.</summary>
internal sealed record VoterKey(int Id, Uuid Directory)
{
    public static VoterKey Of(BrokerParts broker) => new(broker.NodeId, broker.Logs.MetadataDirectory.DirectoryId);

    /// <summary>The voters at the end of a broker's metadata log.</summary>
    public static VoterKey[] KnownTo(BrokerParts broker) => [.. broker.Quorum.Describe().Voters.Select(voter => new VoterKey(voter.NodeId, voter.DirectoryId))];

    public override string ToString() => $"{Id}/{Directory}";
}
