using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Common;

/// <summary>What all types of groups have in common: offsets, listing, deletion.</summary>
internal abstract class Group(string groupId)
{
    /// <summary>The group's id.</summary>
    public string GroupId { get; } = groupId;

    /// <summary>The kind's name in ListGroups: classic, consumer, ...</summary>
    public abstract string TypeName { get; }

    /// <summary>The state's name in ListGroups.</summary>
    public abstract string StateName { get; }

    /// <summary>The protocol type, empty when the group has none.</summary>
    public abstract string ProtocolTypeName { get; }

    /// <summary>True when the group has no members.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>Members of the group.</summary>
    public abstract int MemberCount { get; }

    /// <summary>
    /// The earliest start of the retention of its offsets, milliseconds since 1970 (KIP-211): when the group became empty, or 0 if only the time of each
    /// commit counts. Null while nothing expires.
    /// </summary>
    public abstract long? RetentionStartMs { get; }

    /// <summary>Whether members read the topic now, as far as the group knows.</summary>
    public abstract bool IsSubscribedTo(string topic);

    /// <summary>Whether the sender of a request may commit its offsets.</summary>
    /// <param name="request">The request; its topics have their names and ids.</param>
    /// <param name="apiVersion">The version of OffsetCommit that the client speaks; nothing in a transaction.</param>
    /// <param name="isTransactional">Whether the offsets are part of a transaction.</param>
    public abstract ErrorCode ValidateCommit(OffsetCommitRequest request, short apiVersion, bool isTransactional);

    /// <summary>Whether a member may fetch offsets; a client that names no member always may.</summary>
    public virtual ErrorCode ValidateFetch(string? memberId, int memberEpoch) => ErrorCode.None;

    /// <summary>Whether offsets may be deleted.</summary>
    public virtual ErrorCode ValidateOffsetDelete() => ErrorCode.None;

    /// <summary>Takes a commit as a sign of life of the member that sent it, where the protocol says so.</summary>
    public virtual void NoteCommit(string memberId, Turn turn)
    {
    }

    /// <summary>Starts the timers of a group that was loaded, and does what its state calls for.</summary>
    public abstract void ResumeAfterLoad(Turn turn);

    /// <summary>The group's records were deleted; timers that still ring find it so.</summary>
    public abstract void MarkDead();

    /// <summary>Deletes the group's records.</summary>
    public abstract void Delete(Turn turn);

    /// <summary>Adds the members, their subscriptions and what a rebalance waits for to the group's report.</summary>
    public abstract void AddTo(ListGroupsResponse.GroupReport report, Turn turn);

    /// <summary>The answers that clients wait for.</summary>
    public virtual IEnumerable<Reply> Waiting() => [];
}
