using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Quorum;

/// <summary>Requests of other nodes of the quorum. Errors are fields of the responses; a node that stops answers BROKER_NOT_AVAILABLE.</summary>
public sealed partial class KRaftQuorum
{
    /// <summary>A candidate asks for a vote, or whether there would be one.</summary>
    public async ValueTask<VoteResponse> VoteAsync(Wire.Messages.VoteRequest request, short version)
    {
        Core.VoteRequest? vote = QuorumWire.Read(request);
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(request.ClusterId, vote).ConfigureAwait(false);
        return answer is VoteReply given ? QuorumWire.Write(given, version) : new VoteResponse { ErrorCode = error };
    }

    /// <summary>The leader of an epoch announces itself.</summary>
    public async ValueTask<BeginQuorumEpochResponse> BeginQuorumEpochAsync(BeginQuorumEpochRequest request, short version)
    {
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(request.ClusterId, QuorumWire.Read(request)).ConfigureAwait(false);
        return answer is BeginEpochReply given ? QuorumWire.Write(given, version) : new BeginQuorumEpochResponse { ErrorCode = error };
    }

    /// <summary>The leader of an epoch steps down.</summary>
    public async ValueTask<EndQuorumEpochResponse> EndQuorumEpochAsync(EndQuorumEpochRequest request, short version)
    {
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(request.ClusterId, QuorumWire.Read(request, version)).ConfigureAwait(false);
        return answer is EndEpochReply given ? QuorumWire.Write(given, version) : new EndQuorumEpochResponse { ErrorCode = error };
    }

    /// <summary>A replica fetches the metadata log. The response waits for new data up to the request's maximum wait.</summary>
    public async ValueTask<FetchResponse> FetchAsync(FetchRequest request, short version)
    {
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(request.ClusterId, QuorumWire.Read(request, version)).ConfigureAwait(false);
        return answer is FetchLogReply given ? QuorumWire.Write(given, version) : new FetchResponse { ErrorCode = error };
    }

    /// <summary>A replica asks for a piece of a snapshot.</summary>
    public async ValueTask<FetchSnapshotResponse> FetchSnapshotAsync(Wire.Messages.FetchSnapshotRequest request, short version)
    {
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(request.ClusterId, QuorumWire.Read(request)).ConfigureAwait(false);
        return answer is FetchSnapshotReply given ? QuorumWire.Write(given, version) : new FetchSnapshotResponse { ErrorCode = error };
    }

    /// <summary>A voter reports its endpoints and levels of kraft.version to the leader.</summary>
    public async ValueTask<UpdateRaftVoterResponse> UpdateRaftVoterAsync(UpdateRaftVoterRequest request, short version)
    {
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(request.ClusterId, QuorumWire.Read(request)).ConfigureAwait(false);
        return answer is UpdateVoterReply given ? QuorumWire.Write(given) : new UpdateRaftVoterResponse { ErrorCode = error };
    }

    /// <summary>Makes an observer a voter. The request chooses whether the response waits for the commit or only for the append.</summary>
    public async ValueTask<AddRaftVoterResponse> AddRaftVoterAsync(AddRaftVoterRequest request, short version)
    {
        (ErrorCode error, string? message) = await ChangeVotersAsync(request.ClusterId, QuorumWire.Read(request)).ConfigureAwait(false);
        return new AddRaftVoterResponse { ErrorCode = error, ErrorMessage = message };
    }

    /// <summary>Removes a voter. The response waits for the commit.</summary>
    public async ValueTask<RemoveRaftVoterResponse> RemoveRaftVoterAsync(RemoveRaftVoterRequest request, short version)
    {
        (ErrorCode error, string? message) = await ChangeVotersAsync(request.ClusterId, QuorumWire.Read(request)).ConfigureAwait(false);
        return new RemoveRaftVoterResponse { ErrorCode = error, ErrorMessage = message };
    }

    private async ValueTask<(ErrorCode Error, string? Message)> ChangeVotersAsync(string? clusterId, QuorumRequest request)
    {
        (QuorumReply? answer, ErrorCode error) = await AnswerAsync(clusterId, request).ConfigureAwait(false);
        return answer is ChangeVotersReply given ? (given.Error, given.Message ?? MessageOf(given.Error))
            : error == ErrorCode.InconsistentClusterId ? (error, $"The given id \"{clusterId}\" doesn't match the cluster id \"{_options.ClusterId}\"")
            : (error, MessageOf(error));
    }

    private static string? MessageOf(ErrorCode error) => error == ErrorCode.None ? null : error.Message();

    private async ValueTask<(QuorumReply? Answer, ErrorCode Error)> AnswerAsync(string? clusterId, QuorumRequest? request)
    {
        ErrorCode error = _wire.Refuse(clusterId, isOfTheLog: request is not null);
        return error != ErrorCode.None
            ? (null, error)
            : (await ReceiveAsync(request!).ConfigureAwait(false), ErrorCode.BrokerNotAvailable);
    }
}
