using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>Identifies a group member. The id is empty before a classic member's first join is answered.</summary>
internal readonly record struct MemberKey(string Group, string Id);

/// <summary>What a request or a response means, regardless of the API version and the group protocol.</summary>
internal abstract record ClientEvent
{
    /// <summary>A request starts or renews a member's session.</summary>
    public sealed record Heartbeat(MemberKey Member) : ClientEvent
    {
        /// <summary>Whether its response waits for the other members, as those of JoinGroup and SyncGroup do.</summary>
        public bool WaitsForGroup { get; init; }
    }

    /// <summary>That request has ended. After an error, the member has to join or to find its coordinator again.</summary>
    /// <param name="Member">The member.</param>
    /// <param name="Error">The error; null if the client got no response.</param>
    /// <param name="ReceivedAt">The request's arrival, as a timestamp of the cluster's clock.</param>
    public sealed record HeartbeatEnded(MemberKey Member, ErrorCode? Error, long ReceivedAt) : ClientEvent;

    /// <summary>A member joins, and gives up all partitions but the kept ones.</summary>
    public sealed record Joining(MemberKey Member, string GroupType, HashSet<TopicPartition> Kept) : ClientEvent;

    /// <summary>A member has reached a new generation or epoch.</summary>
    public sealed record Rebalanced(string Group) : ClientEvent;

    /// <summary>A member has got its whole assignment.</summary>
    public sealed record Assigned(MemberKey Member, HashSet<TopicPartition> Partitions) : ClientEvent;

    /// <summary>A member is no longer in its group.</summary>
    public sealed record Left(MemberKey Member) : ClientEvent;

    /// <summary>A client has learned its group's committed offset. A deleted offset is no position.</summary>
    public sealed record CommitFound(string Group, TopicPartition Partition, bool IsDeleted = false) : ClientEvent;

    /// <summary>A client asks for the end of a partition.</summary>
    public sealed record SeekingEnd(TopicPartition Partition) : ClientEvent;

    /// <summary>A client has learned an offset of a partition.</summary>
    public sealed record OffsetListed(TopicPartition Partition, bool IsOfEnd) : ClientEvent;

    /// <summary>A fetch names an existing partition. It counts on arrival, because it may wait long for its response.</summary>
    public sealed record Fetching(TopicPartition Partition, long Offset) : ClientEvent
    {
        /// <summary>Whether the offset is deleted, so that the client has to look up another one.</summary>
        public bool IsDeleted { get; init; }

        /// <summary>Whether the same request also gives <see cref="FetchContinued"/>.</summary>
        public bool ContinuesSession { get; init; }
    }

    /// <summary>A fetch repeats the partitions of its session without naming them.</summary>
    public sealed record FetchContinued : ClientEvent;

    /// <summary>A fetch has got OFFSET_OUT_OF_RANGE.</summary>
    public sealed record OutOfRange(TopicPartition Partition) : ClientEvent;

    /// <summary>A fetch session drops a partition.</summary>
    public sealed record FetchStopped(TopicPartition Partition) : ClientEvent;

    /// <summary>A fetch has returned records.</summary>
    public sealed record Fetched(TopicPartition Partition, long HighWatermark) : ClientEvent;

    /// <summary>A share fetch has named a partition, which therefore has a start offset.</summary>
    public sealed record ShareFetched(TopicPartition Partition) : ClientEvent;

    /// <summary>A share consumer has got the records from one offset up to another, exclusively.</summary>
    public sealed record Acquired(TopicPartition Partition, long From, long To) : ClientEvent;

    /// <summary>A client sends records.</summary>
    public sealed record Producing(ProducedBatch Batch) : ClientEvent;

    /// <summary>The broker has refused the records for a partition.</summary>
    public sealed record ProduceFailed(TopicPartition Partition, ErrorCode Error) : ClientEvent;

    /// <summary>A client commits an offset, or acknowledges a record.</summary>
    public sealed record Committing(Commit Commit) : ClientEvent;

    /// <summary>A fault has hit a request.</summary>
    public sealed record FaultHit(bool IsOfHeartbeat) : ClientEvent;

    /// <summary>The connection has closed, by the client's decision or by a fault or a stop of the broker.</summary>
    public sealed record Closed(bool IsByClient) : ClientEvent;
}
