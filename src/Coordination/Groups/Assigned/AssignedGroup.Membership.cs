using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>How members join, prove their identity and epoch, and leave.</summary>
internal abstract partial class AssignedGroup<TKey, TMember>
{
    /// <inheritdoc/>
    public override IEnumerable<string> MemberIds => _members.Keys;

    /// <inheritdoc/>
    public override bool HasDynamicMember(string memberId) => Find(memberId) is { InstanceId: null };

    /// <inheritdoc/>
    public override List<TopicPartition> PartitionsOf(string memberId) => Find(memberId) is { } member ? Flatten(Report(member.Holding.All)) : [];

    /// <inheritdoc/>
    public override void RemoveDisconnected(string memberId, Turn turn)
    {
        TMember member = _members[memberId];
        NoteDeparture(member, DepartureCauses.Disconnected, turn);
        Remove([member], turn);
    }

    /// <summary>The member's session timeout.</summary>
    protected abstract int SessionTimeoutMs(TMember member);

    /// <summary>Checks a heartbeat that joins or stays in the group.</summary>
    /// <param name="memberId">The member id in the request.</param>
    /// <param name="instanceId">The instance id in the request.</param>
    /// <param name="epoch">The member epoch in the request.</param>
    /// <param name="maxSize">The limit of members.</param>
    /// <param name="report">The partitions that the sender owns.</param>
    /// <param name="known">The member, or the static member that it replaces; null for a new one.</param>
    protected ApiError Admit(string memberId, string? instanceId, int epoch, int maxSize, in OwnedReport<TKey> report, out TMember? known)
    {
        bool isJoin = epoch == Holding<TKey>.JoinEpoch;
        ApiError error = isJoin ? CheckJoin(memberId, instanceId, maxSize, out known) : Identify(memberId, instanceId, out known);
        if (error.IsError || known is null)
        {
            return error;
        }

        if (!isJoin && epoch != known.Holding.Epoch && !HasMissedEpoch(known, epoch, report))
        {
            return Fenced(known.Holding, epoch);
        }

        known.LastRequestEpoch = epoch;
        return ApiError.None;
    }

    /// <summary>Finds the sender of a request.</summary>
    protected ApiError Identify(string memberId, string? instanceId, out TMember? member)
    {
        member = instanceId is null ? Find(memberId) : FindStatic(instanceId);
        return member?.MemberId == memberId ? ApiError.None
            : member is not null ? new(ErrorCode.FencedInstanceId, $"Static member {memberId} with instance id {instanceId} was fenced by member {member.MemberId}.")
            : instanceId is not null ? new(ErrorCode.UnknownMemberId, $"Instance id {instanceId} is unknown.")
            : new(ErrorCode.UnknownMemberId, $"Member {memberId} is not a member of group {GroupId}.");
    }

    /// <summary>
    /// Checks whether a client may join. An instance id belongs to its member until that member leaves temporarily, so the second of two processes with one
    /// id is refused. Classic members have no such way to leave, and are always replaced.
    /// </summary>
    protected ApiError CheckJoin(string memberId, string? instanceId, int maxSize, out TMember? known)
    {
        known = FindStatic(instanceId) ?? Find(memberId);
        if (known is null && MemberCount >= maxSize)
        {
            return new ApiError(ErrorCode.GroupMaxSizeReached, $"The {TypeName} group has reached its maximum capacity of {maxSize} members.");
        }

        return known is null || known.MemberId == memberId || known.IsClassic || known.Holding.Epoch == Holding<TKey>.AwayEpoch ? ApiError.None : new ApiError(
            ErrorCode.UnreleasedInstanceId,
            $"Static member {memberId} with instance id {instanceId} cannot join the group because the instance id is owned by {known.MemberId} member.");
    }

    /// <summary>Logs a member's metadata. The successor of a static member gets the partitions that were kept for it.</summary>
    /// <param name="memberId">The member.</param>
    /// <param name="known">The existing member, or the static member that it replaces; null for a new one.</param>
    /// <param name="metadata">The metadata; null if it is that of <paramref name="known"/>.</param>
    /// <param name="turn">The turn.</param>
    /// <returns>The member; null if the metadata is too large for a record.</returns>
    protected TMember? TryStore(string memberId, TMember? known, IWireMessage? metadata, Turn turn)
    {
        TMember? member = TryLog(memberId, known, metadata, turn);
        if (member is not null && member != known)
        {
            member.JoinedMs = turn.NowMs;
        }

        return member;
    }

    private TMember? TryLog(string memberId, TMember? known, IWireMessage? metadata, Turn turn)
    {
        if (known is null || known.MemberId == memberId)
        {
            return metadata is null ? known : turn.TryAppend(MemberRecord(memberId, metadata)) ? Find(memberId) : null;
        }

        PartitionSet<TKey> kept = known.Holding.Assigned;
        PartitionSet<TKey> target = TargetOf(known.MemberId);
        NoteDeparture(known, DepartureCauses.Replaced, turn);
        Delete(known, turn);
        if (!turn.TryAppend(MemberRecord(memberId, metadata ?? known.Logged)))
        {
            RaiseEpoch(turn);
            return null;
        }

        turn.Append(TargetRecord(memberId, target));
        turn.Append(HoldingRecord(memberId, Holding<TKey>.None with { State = MemberState.Waiting, Assigned = kept }));
        return Find(memberId);
    }

    /// <summary>The error for a heartbeat whose content does not fit into a record.</summary>
    protected static ApiError TooLarge(string content, Turn turn) =>
        new(ErrorCode.InvalidRequest, $"The {content} is larger than the {turn.MaxRecordBytes} bytes that a group's record may have.");

    /// <summary>Restarts a member's session timeout.</summary>
    protected void Touch(TMember member, Turn turn) => turn.Set(member.Session, SessionTimeoutMs(member));

    /// <summary>Handles a heartbeat with a negative epoch. A static member that leaves temporarily keeps its partitions for one session timeout.</summary>
    protected ApiError Leave(string memberId, string? instanceId, int epoch, Turn turn)
    {
        ApiError error = Identify(memberId, instanceId, out TMember? member);
        if (!error.IsError && epoch == Holding<TKey>.AwayEpoch)
        {
            turn.Append(HoldingRecord(memberId, member!.Holding with { Epoch = epoch, State = MemberState.Stable, Revoking = PartitionSet<TKey>.Empty }));
            turn.Cancel(member.Rebalance);
            Touch(member, turn);
        }
        else if (!error.IsError)
        {
            NoteDeparture(member!, DepartureCauses.Left, turn);
            Remove([member!], turn);
        }

        return error;
    }

    /// <summary>Removes members. Their partitions are free at once, and the next heartbeat of any member reassigns them.</summary>
    protected virtual void Remove(IReadOnlyCollection<TMember> leaving, Turn turn)
    {
        foreach (TMember member in leaving)
        {
            Delete(member, turn);
        }

        RaiseEpoch(turn);
        if (IsEmpty)
        {
            // The empty target is up to date, and its timestamp starts the retention of offsets. The next member does not wait for an assignment.
            turn.Append(TargetEpochRecord(turn.NowMs));
            _mayAssignAtMs = 0;
        }
    }

    /// <summary>Whether a request has the previous epoch because its sender missed a response, and owns only assigned partitions.</summary>
    private static bool HasMissedEpoch(TMember member, int epoch, in OwnedReport<TKey> report)
    {
        if (epoch != member.Holding.PreviousEpoch)
        {
            return false;
        }

        if (report.Owned is { } owned)
        {
            return owned.Except(member.Holding.Assigned).IsEmpty;
        }

        // librdkafka repeats its request unchanged. After a request with another epoch, this one is late, or a join has freed its partitions.
        return epoch == member.LastRequestEpoch && member.Holding.Epoch != Holding<TKey>.AwayEpoch;
    }

    private ApiError Fenced(Holding<TKey> holding, int epoch) => new(
        ErrorCode.FencedMemberEpoch,
        $"The {TypeName} group member has a {(epoch > holding.Epoch ? "greater" : "smaller")} member epoch ({epoch}) than the one known by the group coordinator "
        + $"({holding.Epoch}). The member must abandon all its partitions and rejoin.");

    /// <summary>Deletes the records of a member, in the order that Apache Kafka requires to load them.</summary>
    private void Delete(TMember member, Turn turn)
    {
        member.CancelTimers(turn);
        turn.Append(Record(type.Current, member.MemberId, null));
        turn.Append(Record(type.Target, member.MemberId, null));
        turn.Append(Record(type.Member, member.MemberId, null));
    }

    private void Expire(TMember member, bool isSession, Turn turn)
    {
        if (Find(member.MemberId) != member)
        {
            return;
        }

        NoteDeparture(member, isSession ? DepartureCauses.Expired : DepartureCauses.Late, turn);
        Remove([member], turn);
    }
}
