using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>What calls for an assignment, and who makes it.</summary>
internal sealed partial class ConsumerGroup
{
    // What the group went by last; null until somebody has asked since it was made or loaded.
    private MetadataImage? _image;

    /// <summary>The assignor with the most votes. Members without a preference have none, and among equals the one that is offered first wins.</summary>
    private IPartitionAssignor PreferredAssignor
    {
        get
        {
            IReadOnlyList<IPartitionAssignor> offered = Environment.Assignors;
            if (Members.All(member => member.Metadata.ServerAssignor is null))
            {
                return offered[0];
            }

            return offered.MaxBy(assignor => Members.Count(member => member.Metadata.ServerAssignor == assignor.Name))!;
        }
    }

    /// <summary>The newest metadata, or what the group went by last in this turn.</summary>
    private MetadataImage Image => _image ?? Environment.Metadata.Image;

    /// <summary>Leads the group on, and the member that has asked.</summary>
    /// <param name="member">The member.</param>
    /// <param name="hasChanged">Whether it reads other topics than before, or the group has another assignor by it.</param>
    /// <param name="report">What the member says that it has.</param>
    /// <param name="turn">The turn.</param>
    private void Advance(ConsumerMember member, bool hasChanged, in OwnedReport<Uuid> report, Turn turn)
    {
        Follow(hasChanged, turn);
        Holding<Uuid> before = member.Holding;
        if (hasChanged || !before.IsSettledIn(TargetEpoch))
        {
            PartitionSet<Uuid> target = TargetFor(member);
            Reconcile(member, target, report, turn);
            if (!member.IsClassic)
            {
                TimeRebalance(member, before, target, turn);
            }
        }
    }

    /// <summary>Assigns when members or topics have changed.</summary>
    private void Follow(bool hasChanged, Turn turn)
    {
        MetadataImage image = Environment.Metadata.Image;
        if (hasChanged || _isSearching || !ReferenceEquals(_image?.Topics, image.Topics) || HaveSightsChanged(image))
        {
            // The first time after the group was loaded, also when a coordinator before may have logged half of a change.
            bool mayBeHalf = _image is null;
            _image = image;
            FollowPatterns(turn);
            if (hasChanged || HashOfTopics() != _metadataHash || (mayBeHalf && Epoch == TargetEpoch && !IsEverythingAssigned()))
            {
                RaiseEpoch(turn);
            }
        }

        if (IsAssignmentDue(turn))
        {
            Assign(turn);
        }
    }

    private void Assign(Turn turn)
    {
        var topicIds = new Dictionary<Subscription, IReadOnlyCollection<Uuid>>(ReferenceEqualityComparer.Instance);
        var members = new List<MemberSpec>(MemberCount);
        foreach (ConsumerMember member in Members)
        {
            if (!topicIds.TryGetValue(member.Subscription, out IReadOnlyCollection<Uuid>? ids))
            {
                topicIds.Add(member.Subscription, ids = [.. TopicsOf(member.Subscription).Select(topic => topic.Id)]);
            }

            members.Add(new MemberSpec(member.MemberId, member.InstanceId, member.Metadata.RackId, ids, TargetOf(member.MemberId)));
        }

        GroupAssignment assignment = PreferredAssignor.Assign(new GroupSpec(members), new TopicDescriptions(Image));
        SetTargets(assignment.Members, Config.AssignmentIntervalMs, turn);
    }

    /// <summary>What a member is to have now. While an assignment is being waited for, it gives up what it does not read any more.</summary>
    private PartitionSet<Uuid> TargetFor(ConsumerMember member)
    {
        PartitionSet<Uuid> target = TargetOf(member.MemberId);
        return Epoch == TargetEpoch || target.IsEmpty ? target : Usable(member, target);
    }

    /// <inheritdoc/>
    protected override PartitionSet<Uuid> Usable(ConsumerMember member, PartitionSet<Uuid> partitions)
    {
        HashSet<Uuid> subscribed = [.. TopicsOf(member.Subscription).Select(topic => topic.Id)];
        return partitions.Where((topicId, _) => subscribed.Contains(topicId));
    }

    /// <summary>The topics of a subscription that exist.</summary>
    private IEnumerable<TopicImage> TopicsOf(Subscription subscription)
    {
        IEnumerable<string> names = subscription.Pattern is { } pattern && _patterns.TryGetValue(pattern, out HashSet<string>? matching)
            ? subscription.Names.Union(matching)
            : subscription.Names;
        foreach (string name in names)
        {
            if (Image.Topics.TryGet(name, out TopicImage? topic))
            {
                yield return topic;
            }
        }
    }

    private IEnumerable<TopicImage> AllTopics() => _subscriptions.Distinct.SelectMany(TopicsOf).DistinctBy(topic => topic.Id);

    private long HashOfTopics() => Environment.TopicHashes.Of(AllTopics().OrderBy(topic => topic.Name, StringComparer.Ordinal), Image.Cluster);

    private bool IsEverythingAssigned() => AllTopics().Sum(topic => topic.Partitions.Length) == TargetPartitionCount;
}
