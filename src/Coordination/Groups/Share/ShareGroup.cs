using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Share;

/// <summary>
/// A group whose members share the records of a partition (KIP-932). Nobody waits for anybody: a member reads what it is given at once, and who has which
/// record the leaders of the partitions know.
/// </summary>
internal sealed partial class ShareGroup : AssignedGroup<Uuid, ShareMember>
{
    /// <summary>The name of the kind.</summary>
    public const string Type = "share";

    private readonly SubscriptionTable _subscriptions = new();
    private readonly ShareProgress _progress;
    private MetadataImage? _image;

    // The topics that members have subscribed to, as they were last; no id for one that did not exist.
    private Dictionary<string, Uuid> _topics = [];

    // Those that were created since then, until they are assigned.
    private readonly HashSet<Uuid> _newTopics = [];

    /// <summary>A group without members.</summary>
    /// <param name="groupId">The group's id.</param>
    /// <param name="environment">What it shares with the coordinator's other groups.</param>
    /// <param name="progress">Where its progress is kept.</param>
    public ShareGroup(string groupId, GroupEnvironment environment, ShareProgress progress)
        : base(groupId, environment)
    {
        _progress = progress;
    }

    /// <inheritdoc/>
    public override string TypeName => Type;

    /// <inheritdoc/>
    public override string ProtocolTypeName => Type;

    /// <inheritdoc/>
    public override string StateName => IsEmpty ? "Empty" : "Stable";

    /// <summary>The group has no offsets of the usual kind.</summary>
    public override OffsetExpiry Expiry => OffsetExpiry.Never;

    private ShareGroupConfig Config => Environment.ConfigOf(GroupId).Share;

    private MetadataImage Image => _image ?? Environment.Metadata.Image;

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) =>
        _subscriptions.Distinct.Any(subscription => subscription.Names.AsSpan().BinarySearch(topic, StringComparer.Ordinal) >= 0);

    /// <inheritdoc/>
    public override ErrorCode ValidateCommit(OffsetCommitRequest request, short apiVersion, bool isTransactional) => ErrorCode.GroupIdNotFound;

    /// <summary>Tools ask for the offsets of every listed group, so the answer is empty and not an error.</summary>
    public override ErrorCode ValidateFetch(string? memberId, int memberEpoch) => ErrorCode.None;

    /// <inheritdoc/>
    public override ErrorCode ValidateOffsetDelete() => ErrorCode.GroupIdNotFound;

    /// <inheritdoc/>
    public override void ResumeAfterLoad(Turn turn)
    {
        base.ResumeAfterLoad(turn);
        NoteTopics();
    }

    /// <inheritdoc/>
    protected override int SessionTimeoutMs(ShareMember member) => Config.SessionTimeoutMs;

    /// <inheritdoc/>
    protected override ShareMember NewMember(string memberId)
    {
        ShareMember? member = null;
        return member = new ShareMember(memberId)
        {
            Session = new MemberTimer(turn => SessionEnded(member!, turn)),
            Rebalance = new MemberTimer(_ => { }),
        };
    }

    /// <inheritdoc/>
    protected override bool IsFree(ShareMember member, Uuid topicId, int partition) => true;

    /// <inheritdoc/>
    protected override int? SinceOf(ShareMember member, Uuid topicId, string topic, int partition) => null;

    /// <inheritdoc/>
    protected override void CountRebalance() => Environment.Metrics.CountShareGroupRebalance();

    /// <summary>Notes that a group that was made without members is assigned: nobody waits for anything.</summary>
    public void SettleEmpty(Turn turn) => turn.Append(TargetEpochRecord(Epoch, turn.NowMs));

    /// <summary>Assigns when members or topics have changed.</summary>
    private void Follow(bool hasChanged, Turn turn)
    {
        MetadataImage image = Environment.Metadata.Image;
        if (hasChanged || !ReferenceEquals(_image?.Topics, image.Topics))
        {
            bool isFirstAfterLoad = _image is null;
            _image = image;
            NoteTopics();
            if (hasChanged || HashOfTopics() != _metadataHash || (isFirstAfterLoad && Epoch == TargetEpoch && HasUnassignedPartitions()))
            {
                RaiseEpoch(turn);
            }
        }

        if (IsAssignmentDue(turn))
        {
            Assign(turn);
        }
    }

    /// <summary>Kafka's coordinator leaves partitions out until their state is initialized, and may have been replaced before it assigned them.</summary>
    private bool HasUnassignedPartitions()
    {
        PartitionSet<Uuid> assigned = AllTargets();
        return AllTopics().Any(topic => assigned[topic.Id].Length < topic.Partitions.Length);
    }

    private PartitionSet<Uuid> AllTargets() => Members.Aggregate(PartitionSet<Uuid>.Empty, (all, member) => all.Union(TargetOf(member.MemberId)));

    private void Assign(Turn turn)
    {
        var topicIds = new Dictionary<Subscription, IReadOnlyCollection<Uuid>>(ReferenceEqualityComparer.Instance);
        var members = new List<MemberSpec>(MemberCount);
        foreach (ShareMember member in Members)
        {
            if (!topicIds.TryGetValue(member.Subscription, out IReadOnlyCollection<Uuid>? ids))
            {
                topicIds.Add(member.Subscription, ids = [.. TopicsOf(member.Subscription).Select(topic => topic.Id)]);
            }

            members.Add(new MemberSpec(member.MemberId, null, member.Metadata.RackId, ids, TargetOf(member.MemberId)));
        }

        if (SetTargets(SharedAssignor.Assign(new GroupSpec(members), new TopicDescriptions(Image), Environment.SharedAssignor), Config.AssignmentIntervalMs, turn))
        {
            _progress.Start(AllTargets(), _newTopics.Contains, Epoch, turn);
            _newTopics.Clear();
        }
    }

    /// <summary>Finds the topics that were created after members have subscribed to their names.</summary>
    private void NoteTopics()
    {
        var topics = new Dictionary<string, Uuid>();
        foreach (string name in _subscriptions.Distinct.SelectMany(subscription => subscription.Names))
        {
            Uuid id = Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Id : Uuid.Zero;
            if (id != Uuid.Zero && _topics.TryGetValue(name, out Uuid before) && before != id)
            {
                _newTopics.Add(id);
            }

            topics[name] = id;
        }

        _topics = topics;
    }

    private IEnumerable<TopicImage> TopicsOf(Subscription subscription)
    {
        foreach (string name in subscription.Names)
        {
            if (Image.Topics.TryGet(name, out TopicImage? topic))
            {
                yield return topic;
            }
        }
    }

    private IEnumerable<TopicImage> AllTopics() => _subscriptions.Distinct.SelectMany(TopicsOf).DistinctBy(topic => topic.Id);

    private long HashOfTopics() => Environment.TopicHashes.Of(AllTopics().OrderBy(topic => topic.Name, StringComparer.Ordinal), Image.Cluster);
}
