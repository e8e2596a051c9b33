using Compat.Brokers.Cluster;
using Compat.Coordination.Shares.Delivery;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Sharing;

/// <summary>The logic that ShareFetch and ShareAcknowledge share.</summary>
/// <param name="lookup">The partitions that this broker leads.</param>
/// <param name="partitions">Their delivery state for each group.</param>
/// <param name="sessions">The sessions of the members.</param>
/// <param name="isolationOf">A group's share.isolation.level.</param>
internal sealed class ShareSupport(PartitionLookup lookup, SharePartitions partitions, ShareSessions sessions, Func<string, FetchIsolation> isolationOf)
{
    /// <summary>The message for UNSUPPORTED_VERSION when <see cref="IsEnabled"/> is false.</summary>
    public const string DisabledMessage = "Share groups are off in this cluster (share.version is 0).";

    private const int MaxMemberIdLength = 36;

    public SharePartitions Partitions => partitions;

    public ShareSessions Sessions => sessions;

    public FetchIsolation IsolationOf(string groupId) => isolationOf(groupId);

    /// <summary>Whether the cluster serves share groups (share.version).</summary>
    public static bool IsEnabled(MetadataImage image) => image.Features.LevelOf(FeatureCatalog.ShareVersion) > 0;

    /// <summary>Checks that share groups are enabled and that the ids are valid.</summary>
    public ErrorCode Check(string? groupId, string? memberId) =>
        !IsEnabled(lookup.Image) ? ErrorCode.UnsupportedVersion
            : string.IsNullOrEmpty(groupId) || string.IsNullOrEmpty(memberId) || memberId.Length > MaxMemberIdLength ? ErrorCode.InvalidRequest
            : ErrorCode.None;

    /// <summary>Finds a partition that this broker leads and the client may read.</summary>
    /// <param name="target">The partition's id.</param>
    /// <param name="mayRead">Whether the client may read a topic; null if it may read all.</param>
    /// <param name="partition">The partition; null after an error.</param>
    public ErrorCode Find(ShareTarget target, Func<string, bool>? mayRead, out Partition? partition)
    {
        ErrorCode error = lookup.Find(target.TopicId, target.Partition, out partition);
        if (partition is { IsSuspended: true })
        {
            partition = null;
            error = ErrorCode.NotLeaderOrFollower;
        }

        if (mayRead is null)
        {
            return error;
        }

        // A replica exists a moment before the image has its topic.
        string? name = partition?.TopicPartition.Topic ?? (lookup.Image.Topics.TryGet(target.TopicId, out TopicImage? topic) ? topic.Name : null);
        if (name is null || mayRead(name))
        {
            return error;
        }

        partition = null;
        return ErrorCode.TopicAuthorizationFailed;
    }

    /// <summary>
    /// The leader for a response (KIP-951): -1 unless the error redirects the client. The field's default is 0, which clients take for a broker id.
    /// </summary>
    public (int Id, int Epoch) LeaderAfter(ShareTarget target, ErrorCode error) =>
        (error is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch ? lookup.FindLeader("", target.TopicId, target.Partition) : null) ?? (-1, -1);

    /// <summary>Stores a member's acknowledgements, and sets the error of each partition. No partition waits for another.</summary>
    public async Task AcknowledgeAsync(ShareSession session, List<AcknowledgedPartition> acknowledged, bool isRenewal, Func<string, bool>? mayRead)
    {
        List<Task<ErrorCode>> waiting = acknowledged.ConvertAll(each => AcknowledgeAsync(session, each.Target, each.Acknowledgements, isRenewal, mayRead));
        for (int i = 0; i < waiting.Count; i++)
        {
            acknowledged[i].Error = await waiting[i].ConfigureAwait(false);
        }
    }

    private Task<ErrorCode> AcknowledgeAsync(ShareSession session, ShareTarget target, List<Acknowledgement> acknowledgements, bool isRenewal, Func<string, bool>? mayRead)
    {
        ErrorCode error = Find(target, mayRead, out Partition? partition);
        if (partition is null || acknowledgements.Count == 0)
        {
            return Task.FromResult(error);
        }

        if (!isRenewal && acknowledgements.Exists(each => each.Types.Contains((sbyte)AcknowledgeType.Renew)))
        {
            return Task.FromResult(ErrorCode.InvalidRequest);
        }

        // Without a share partition, this leader has delivered nothing. Records that a previous leader delivered are delivered again.
        return partitions.Find(session.GroupId, partition)?.AcknowledgeAsync(session.MemberId, acknowledgements) ?? Task.FromResult(ErrorCode.InvalidRecordState);
    }
}

/// <summary>The acknowledgements of a request for one partition, and their result.</summary>
internal sealed class AcknowledgedPartition(ShareTarget target, List<Acknowledgement> acknowledgements)
{
    public ShareTarget Target => target;

    public List<Acknowledgement> Acknowledgements => acknowledgements;

    public ErrorCode Error { get; set; }
}
