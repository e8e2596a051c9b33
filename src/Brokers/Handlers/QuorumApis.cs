using Compat.Brokers.Requests;
using Compat.Replication.Quorum;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>The APIs that only pass their request to the metadata quorum (KIP-595). <see cref="KRaftQuorum"/> describes each.</summary>
internal static class QuorumApis
{
    /// <summary>Creates the handlers, in the order of their keys.</summary>
    public static ApiHandler[] Create(KRaftQuorum quorum) =>
    [
        // v1 has directory ids (KIP-853), v2 pre-votes (KIP-996).
        VoteRequest.UpToV2.Serve((request, context) => quorum.VoteAsync(request, context.ApiVersion)),
        BeginQuorumEpochRequest.UpToV1.Serve((request, context) => quorum.BeginQuorumEpochAsync(request, context.ApiVersion)),
        EndQuorumEpochRequest.UpToV1.Serve((request, context) => quorum.EndQuorumEpochAsync(request, context.ApiVersion)),
        FetchSnapshotRequest.UpToV1.Serve((request, context) => quorum.FetchSnapshotAsync(request, context.ApiVersion)),

        // Changes of the voter set (KIP-853). AddRaftVoter v1 may respond before the change is committed.
        AddRaftVoterRequest.UpToV1.Serve((request, context) => quorum.AddRaftVoterAsync(request, context.ApiVersion)),
        RemoveRaftVoterRequest.UpToV0.Serve((request, context) => quorum.RemoveRaftVoterAsync(request, context.ApiVersion)),
        UpdateRaftVoterRequest.UpToV0.Serve((request, context) => quorum.UpdateRaftVoterAsync(request, context.ApiVersion)),
    ];
}
