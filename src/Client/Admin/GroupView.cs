using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>A group. Its type and state have the names that ListGroups gives them.</summary>
public sealed record GroupView(string Id, string Type, string State, int Coordinator, IReadOnlyList<MemberView> Members, IReadOnlyList<OffsetView> Offsets)
{
    /// <summary>The type of a group whose members compute the assignment.</summary>
    public const string Classic = "classic";

    /// <summary>The type of a consumer group whose coordinator computes the assignment (KIP-848). It is also the protocol of classic consumers.</summary>
    public const string Consumer = "consumer";

    /// <summary>The type of a share group.</summary>
    public const string Share = "share";

    /// <summary>The type of a streams group.</summary>
    public const string Streams = "streams";

    /// <summary>Why the members or offsets are missing.</summary>
    public ErrorCode Error { get; init; }

    /// <summary>The broker's message for <see cref="Error"/>.</summary>
    public string? ErrorMessage { get; init; }

    /// <summary>The protocol, such as "consumer" or "connect". It is empty if a classic group has only committed offsets.</summary>
    public string Protocol { get; init; } = "";

    /// <summary>The assignor.</summary>
    public string? Assignor { get; init; }

    /// <summary>The group epoch; null for a classic group.</summary>
    public int? Epoch { get; init; }

    /// <summary>The epoch of the target assignment; null for a classic group.</summary>
    public int? AssignmentEpoch { get; init; }

    /// <summary>The topology and the tasks of a streams group.</summary>
    public StreamsGroupDescribeResponse.DescribedGroup? StreamsDetails { get; init; }

    /// <summary>A group of which only the id and the expected type are known.</summary>
    public static GroupView Named(string id, string type) => new(id, type, "", -1, [], []);
}

/// <summary>A member of a group.</summary>
public sealed record MemberView(string MemberId, string ClientId, string Host)
{
    /// <summary>The id of a static member.</summary>
    public string? InstanceId { get; init; }

    /// <summary>The member epoch; null in a classic group.</summary>
    public int? Epoch { get; init; }

    /// <summary>Whether a member of a consumer group uses the consumer protocol; null if that is unknown.</summary>
    public bool? IsUpgraded { get; init; }

    /// <summary>The partitions that the member reads.</summary>
    public IReadOnlyList<TopicPartition> Assignment { get; init; } = [];

    /// <summary>The partitions that a member of a consumer group will read after the rebalance.</summary>
    public IReadOnlyList<TopicPartition> TargetAssignment { get; init; } = [];
}

/// <summary>A group's committed offset, or a share group's start offset. The lag is null if the end of the partition is not known.</summary>
public sealed record OffsetView(TopicPartition Partition, long Offset, long? Lag)
{
    /// <summary>The leader epoch that was stored with the offset.</summary>
    public int? LeaderEpoch { get; init; }

    /// <summary>The text that a commit stores with the offset.</summary>
    public string? Metadata { get; init; } = "";
}
