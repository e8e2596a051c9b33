using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>The controllers, as the active one sees them.</summary>
/// <param name="LeaderId">The active controller.</param>
/// <param name="Voters">All voters.</param>
/// <param name="SilentVoters">Those that have stopped fetching from it.</param>
public sealed record QuorumLayout(int LeaderId, IReadOnlyList<int> Voters, IReadOnlyList<int> SilentVoters)
{
    // A follower fetches twice a second.
    private const long MaxSilenceMs = 10_000;

    /// <summary>The request. It has a short time limit, because a broker keeps it for as long as no controller is active.</summary>
    public static PeerRequest<DescribeQuorumResponse> Request => PeerRequest.Of(
        new DescribeQuorumRequest { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { PartitionIndex = 0 }] }] }, TimeSpan.FromSeconds(5));

    /// <summary>Reads the response; null if it is not the active controller's.</summary>
    public static QuorumLayout? Of(DescribeQuorumResponse response)
    {
        if (response.Topics is not [{ Partitions: [{ ErrorCode: ErrorCode.None, LeaderId: >= 0 } quorum] }])
        {
            return null;
        }

        // The leader reports its own clock as its last fetch.
        long now = quorum.CurrentVoters.Select(voter => voter.LastFetchTimestamp).DefaultIfEmpty().Max();
        IEnumerable<int> silent = quorum.CurrentVoters.Where(voter => now - voter.LastFetchTimestamp > MaxSilenceMs).Select(voter => voter.ReplicaId);
        return new QuorumLayout(quorum.LeaderId, quorum.CurrentVoters.ConvertAll(voter => voter.ReplicaId), [.. silent]);
    }
}
