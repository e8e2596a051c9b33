using Compat.Coordination.Groups.Common;
using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Offsets. The group validates the member, and <see cref="Offsets.CommittedOffsets"/> stores the offsets.</summary>
internal sealed partial class GroupShard
{
    // From this version on, a commit for an unknown group gets GROUP_ID_NOT_FOUND. Older clients get ILLEGAL_GENERATION.
    private const short GroupIdNotFoundVersion = 9;

    // From this version on, TxnOffsetCommit can return GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319).
    private const short TxnGroupErrorsVersion = 6;

    public static readonly Decision<GroupShard, GroupCall<OffsetCommitRequest>, OffsetCommitResponse> CommitDecision = new(
        "commit-offsets",
        static (shard, call, turn) => shard.Commit(call, turn),
        static (call, error) => call.Request.Refuse(error));

    public static readonly Decision<GroupShard, GroupCall<OffsetCommitRequest>, OffsetCommitResponse> CommitInTransactionDecision = new(
        "commit-offsets-in-transaction",
        static (shard, call, turn) => shard.CommitInTransaction(call, turn),
        static (call, error) => call.Request.Refuse(error));

    public static readonly Query<GroupShard, OffsetFetchCall, OffsetFetchResponse.OffsetFetchResponseGroup> FetchDecision = new(
        "fetch-offsets",
        static (shard, call, _) => shard.Fetch(call),

        // Consumers before Kafka 3.9 do not retry after COORDINATOR_NOT_AVAILABLE, and librdkafka does not retry after NOT_COORDINATOR.
        static (call, error) => new()
        {
            GroupId = call.Request.GroupId,
            ErrorCode = error == ErrorCode.CoordinatorNotAvailable ? ErrorCode.CoordinatorLoadInProgress : error,
        });

    public static readonly Decision<GroupShard, OffsetDeleteRequest, OffsetDeleteResponse> DeleteOffsetsDecision = new(
        "delete-offsets",
        static (shard, request, turn) => shard.DeleteOffsets(request, turn),
        static (request, error) => request.Refuse(error));

    private OffsetCommitResponse Commit(GroupCall<OffsetCommitRequest> call, Turn turn)
    {
        OffsetCommitRequest request = call.Request;
        if (_groups.TryGetValue(request.GroupId, out Group? group))
        {
            ErrorCode error = group.ValidateCommit(request, call.Context.ApiVersion, isTransactional: false);
            if (error != ErrorCode.None)
            {
                return request.Refuse(error);
            }

            group.NoteCommit(request.MemberId, turn);
        }
        else if (request.GenerationIdOrMemberEpoch >= 0)
        {
            // A restore drops groups under their running members. UNKNOWN_MEMBER_ID makes those rejoin, and GROUP_ID_NOT_FOUND does not.
            bool wasOffsetsTopicReplaced = environment.Metadata.Image.FirstLeaderEpochs.Of(TopicName.ConsumerOffsets) > 0;
            if (wasOffsetsTopicReplaced && call.Context.ApiVersion >= GroupIdNotFoundVersion)
            {
                return request.Refuse(ErrorCode.UnknownMemberId);
            }

            return request.Refuse(NoGroup(call.Context.ApiVersion >= GroupIdNotFoundVersion));
        }

        return Store(call, turn);
    }

    private OffsetCommitResponse CommitInTransaction(GroupCall<OffsetCommitRequest> call, Turn turn)
    {
        OffsetCommitRequest request = call.Request;
        bool isModern = call.Context.ApiVersion >= TxnGroupErrorsVersion;
        ErrorCode error = _groups.TryGetValue(request.GroupId, out Group? group)
            ? group.ValidateCommit(request, apiVersion: 0, isTransactional: true)
            : request.GenerationIdOrMemberEpoch >= 0 ? NoGroup(isModern)
            : ErrorCode.None;
        if (error == ErrorCode.StaleMemberEpoch && !isModern)
        {
            error = ErrorCode.IllegalGeneration;
        }

        return error == ErrorCode.None ? Store(call, turn) : request.Refuse(error);
    }

    private OffsetCommitResponse Store(GroupCall<OffsetCommitRequest> call, Turn turn)
    {
        long moves = _offsets.Moves;
        OffsetCommitResponse response = _offsets.Commit(call.Request, call.LogEnds, turn);

        // An older producer names no member when it commits for one.
        bool isAnonymous = turn.Producer is not null && call.Request.MemberId.Length == 0;
        if (_offsets.Moves != moves && !isAnonymous && Find(call.Request.GroupId) is { } group)
        {
            group.History.NoteMove(call.Request.MemberId, group.MemberCount, turn.NowMs);
        }

        return response;
    }

    private OffsetFetchResponse.OffsetFetchResponseGroup Fetch(OffsetFetchCall call)
    {
        bool isKnown = _groups.TryGetValue(call.Request.GroupId, out Group? group);
        ErrorCode error = group?.ValidateFetch(call.Request.MemberId, call.Request.MemberEpoch) ?? ErrorCode.None;
        return error == ErrorCode.None
            ? _offsets.Fetch(call.Request, call.RequireStable, isKnown, call.EpochEnds)
            : new() { GroupId = call.Request.GroupId, ErrorCode = error };
    }

    private static ErrorCode NoGroup(bool isKnownToClient) => isKnownToClient ? ErrorCode.GroupIdNotFound : ErrorCode.IllegalGeneration;

    private OffsetDeleteResponse DeleteOffsets(OffsetDeleteRequest request, Turn turn)
    {
        ErrorCode error = _groups.TryGetValue(request.GroupId, out Group? group) ? group.ValidateOffsetDelete() : ErrorCode.GroupIdNotFound;
        return error == ErrorCode.None
            ? _offsets.Delete(request, group!, turn)
            : request.Refuse(error);
    }

    /// <summary>The OffsetFetch request for one group.</summary>
    /// <param name="Request">The group and its partitions.</param>
    /// <param name="RequireStable">Whether offsets that open transactions may replace are errors.</param>
    internal readonly record struct OffsetFetchCall(OffsetFetchRequest.OffsetFetchRequestGroup Request, bool RequireStable)
    {
        /// <summary>Where the leader epochs of the group's offsets end; null if they were not checked.</summary>
        public Dictionary<PartitionEpoch, long>? EpochEnds { get; init; }
    }
}
