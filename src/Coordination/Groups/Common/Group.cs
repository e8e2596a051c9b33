using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Common;

/// <summary>The base class of all group types: offsets, listing and deletion.</summary>
internal abstract class Group(string groupId)
{
    /// <summary>The group's id.</summary>
    public string GroupId { get; } = groupId;

    /// <summary>Its recent rebalances and departures.</summary>
    public GroupHistory History { get; } = new();

    /// <summary>The group type in ListGroups, such as classic or consumer.</summary>
    public abstract string TypeName { get; }

    /// <summary>The state's name in ListGroups.</summary>
    public abstract string StateName { get; }

    /// <summary>The protocol type, empty when the group has none.</summary>
    public abstract string ProtocolTypeName { get; }

    /// <summary>True when the group has no members.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>The number of members.</summary>
    public abstract int MemberCount { get; }

    /// <summary>
    /// The earliest start of the retention of its offsets, milliseconds since 1970 (KIP-211): when the group became empty, or 0 if only the time of each
    /// commit counts. Null while nothing expires.
    /// </summary>
    public abstract long? RetentionStartMs { get; }

    /// <summary>The ids of its members.</summary>
    public abstract IEnumerable<string> MemberIds { get; }

    /// <summary>Whether an id belongs to a member without an instance id, or to a client that is about to become one.</summary>
    public abstract bool HasDynamicMember(string memberId);

    /// <summary>The partitions that a member reads; none for an unknown one.</summary>
    public abstract List<TopicPartition> PartitionsOf(string memberId);

    /// <summary>Removes a dynamic member whose process has ended.</summary>
    public abstract void RemoveDisconnected(string memberId, Turn turn);

    /// <summary>Whether members read the topic now, as far as the group knows.</summary>
    public abstract bool IsSubscribedTo(string topic);

    /// <summary>Whether the sender of a request may commit its offsets.</summary>
    /// <param name="request">The request; its topics have their names and ids.</param>
    /// <param name="apiVersion">The client's OffsetCommit version; unused in a transaction.</param>
    /// <param name="isTransactional">Whether the offsets are part of a transaction.</param>
    public abstract ErrorCode ValidateCommit(OffsetCommitRequest request, short apiVersion, bool isTransactional);

    /// <summary>Whether a member may fetch offsets; a client that names no member always may.</summary>
    public virtual ErrorCode ValidateFetch(string? memberId, int memberEpoch) => ErrorCode.None;

    /// <summary>Whether offsets may be deleted.</summary>
    public virtual ErrorCode ValidateOffsetDelete() => ErrorCode.None;

    /// <summary>Renews the session of a committing member, if the protocol does that.</summary>
    public virtual void NoteCommit(string memberId, Turn turn)
    {
    }

    /// <summary>Starts the timers of a loaded group and resumes its unfinished work.</summary>
    public abstract void ResumeAfterLoad(Turn turn);

    /// <summary>Marks the group as deleted, so that pending timers do nothing.</summary>
    public abstract void MarkDead();

    /// <summary>Deletes the group's records.</summary>
    public abstract void Delete(Turn turn);

    /// <summary>Adds the members, their subscriptions and the rebalance state to the group's report.</summary>
    public abstract void AddTo(ReportGroupsResponse.GroupReport report, Turn turn);

    /// <summary>The pending responses.</summary>
    public virtual IEnumerable<Reply> Waiting() => [];

    protected static List<TopicPartition> Flatten(List<ReportGroupsResponse.ReportedPartitions> topics) =>
        [.. topics.SelectMany(topic => topic.Indexes.Select(index => new TopicPartition(topic.Topic, index)))];

    /// <summary>Logs a departure and adds it to the history, before the member is removed.</summary>
    protected void NoteDeparture(GroupEnvironment environment, string sessionSetting, ReportGroupsResponse.DepartureReport departure)
    {
        GroupLog.Departed(environment.Logger, GroupId, departure.MemberId, departure.Cause);
        if (departure.Cause == DepartureCauses.Expired && environment.IsConnected(GroupId, departure.MemberId))
        {
            string client = departure.ClientId.Length > 0 ? departure.ClientId : departure.MemberId;
            GroupLog.ExpiredWhileConnected(environment.Logger, GroupId, client, sessionSetting, departure.SessionTimeoutMs);
        }

        History.AddDeparture(departure);
    }
}
