using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>A member that subscribes to topics.</summary>
internal abstract class SubscribedMember(IWireMessage logged) : AssignedMember<Uuid>(logged)
{
    public Subscription Subscription { get; set; } = Subscription.None;

    public abstract string? RackId { get; }

    /// <summary>Adds the subscription in the member's metadata to a table.</summary>
    public abstract Subscription AddTo(SubscriptionTable subscriptions);
}

/// <summary>The base class of consumer and share groups, whose members subscribe to topics. It reassigns when these topics change.</summary>
internal abstract class SubscribedGroup<TMember>(string groupId, AssignedGroupType type, GroupEnvironment environment)
    : AssignedGroup<Uuid, TMember>(groupId, type, environment)
    where TMember : SubscribedMember, new()
{
    protected SubscriptionTable Subscriptions { get; } = new();

    /// <summary>The logged hash of the subscribed topics.</summary>
    protected long MetadataHash { get; set; }

    /// <summary>The image that the targets were last checked against; null until the first heartbeat after a load.</summary>
    protected MetadataImage? CheckedImage { get; set; }

    protected MetadataImage Image => CheckedImage ?? Environment.Metadata.Image;

    /// <summary>The existing topics that any member subscribes to.</summary>
    protected IEnumerable<TopicImage> AllTopics => Subscriptions.Distinct.SelectMany(TopicsOf).DistinctBy(topic => topic.Id);

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) =>
        Subscriptions.Distinct.Any(subscription => subscription.Names.AsSpan().BinarySearch(topic, StringComparer.Ordinal) >= 0);

    /// <inheritdoc/>
    protected override IEnumerable<string> SubscribedTopics() => Subscriptions.Distinct.SelectMany(NamesOf);

    /// <inheritdoc/>
    protected override List<ReportGroupsResponse.ReportedPartitions> Report(PartitionSet<Uuid> partitions) =>
        Named<ReportGroupsResponse.ReportedPartitions>(partitions, Environment.Metadata.Image.Topics, (topic, indexes) => new() { Topic = topic.Name, Indexes = indexes });

    /// <summary>The partitions of existing topics as a list of a message.</summary>
    protected static List<T> Named<T>(PartitionSet<Uuid> partitions, TopicsImage topics, Func<TopicImage, List<int>, T> create)
        where T : class => [.. partitions.ToList((topicId, indexes) => topics.TryGet(topicId, out TopicImage? topic) ? create(topic, indexes) : null).OfType<T>()];

    /// <summary>Whether the subscribed topics may have changed although no member and no topic has.</summary>
    protected virtual bool NeedsRefresh(MetadataImage image) => false;

    /// <summary>Updates the state that the group derives from its subscriptions and <see cref="Image"/>.</summary>
    protected abstract void Refresh(Turn turn);

    /// <summary>Whether the targets cover all partitions.</summary>
    protected abstract bool IsFullyAssigned();

    /// <summary>Computes the targets and passes them to SetTargets.</summary>
    protected abstract void Assign(IReadOnlyCollection<MemberSpec> members, ITopicDescriptions topics, Turn turn);

    protected virtual IEnumerable<string> NamesOf(Subscription subscription) => subscription.Names;

    /// <summary>The existing topics of a subscription.</summary>
    protected IEnumerable<TopicImage> TopicsOf(Subscription subscription) =>
        NamesOf(subscription).Select(name => Image.Topics.ByName.GetValueOrDefault(name)).OfType<TopicImage>();

    protected long HashOfTopics() => Environment.TopicHashes.Of(AllTopics.OrderBy(topic => topic.Name, StringComparer.Ordinal), Image.Cluster);

    /// <inheritdoc/>
    protected override void UpdateTargets(bool hasChanged, Turn turn)
    {
        MetadataImage image = Environment.Metadata.Image;
        if (hasChanged || !ReferenceEquals(CheckedImage?.Topics, image.Topics) || NeedsRefresh(image))
        {
            // The previous coordinator may have logged only half of a change.
            bool isFirstAfterLoad = CheckedImage is null;
            CheckedImage = image;
            Refresh(turn);
            if (hasChanged || HashOfTopics() != MetadataHash || (isFirstAfterLoad && Epoch == TargetEpoch && !IsFullyAssigned()))
            {
                RaiseEpoch(turn);
            }
        }

        if (IsAssignmentDue(turn))
        {
            var topicIds = new Dictionary<Subscription, Uuid[]>(ReferenceEqualityComparer.Instance) { [Subscription.None] = [] };
            foreach (Subscription subscription in Subscriptions.Distinct)
            {
                topicIds[subscription] = [.. TopicsOf(subscription).Select(topic => topic.Id)];
            }

            MemberSpec[] members =
                [.. Members.Select(member => new MemberSpec(member.MemberId, member.InstanceId, member.RackId, topicIds[member.Subscription], TargetOf(member.MemberId)))];
            Assign(members, new TopicDescriptions(Image), turn);
        }
    }

    /// <inheritdoc/>
    protected override void ApplyMember(TMember member, IWireMessage? value)
    {
        base.ApplyMember(member, value);
        Subscription before = member.Subscription;
        member.Subscription = value is null ? before : member.AddTo(Subscriptions);
        Subscriptions.Remove(before);
    }

    /// <inheritdoc/>
    protected override int? SinceOf(TMember member, Uuid topicId, string topic, int partition) => Owners.SinceOf(member.MemberId, topicId, partition);

    /// <inheritdoc/>
    protected override IWireMessage TargetValue(PartitionSet<Uuid> target) => new ConsumerGroupTargetAssignmentMemberValue
    {
        TopicPartitions = target.ToList<ConsumerGroupTargetAssignmentMemberValue.TopicPartition>((topicId, partitions) => new() { TopicId = topicId, Partitions = partitions }),
    };

    /// <inheritdoc/>
    protected override PartitionSet<Uuid> ReadTarget(IWireMessage value) =>
        PartitionSet<Uuid>.From(((ConsumerGroupTargetAssignmentMemberValue)value).TopicPartitions, topic => (topic.TopicId, topic.Partitions));
}
