using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>
/// A group of consumers whose partitions the broker assigns (KIP-848). Members that speak the classic protocol may be in it while their services change
/// over; the last of the others to leave turns it into a classic group.
/// </summary>
internal sealed partial class ConsumerGroup : AssignedGroup<Uuid, ConsumerMember>, IClassicMembership
{
    /// <summary>The name of the kind.</summary>
    public const string Type = "consumer";

    private readonly SubscriptionTable _subscriptions = new();
    private readonly PartitionOwners<Uuid> _owners = new();
    private readonly Action<string, Turn> _becomeClassic;

    /// <summary>A group without members.</summary>
    /// <param name="groupId">The group's id.</param>
    /// <param name="environment">What it shares with the coordinator's other groups.</param>
    /// <param name="becomeClassic">Goes on with the group once its records are those of a classic one.</param>
    public ConsumerGroup(string groupId, GroupEnvironment environment, Action<string, Turn> becomeClassic)
        : base(groupId, environment)
    {
        _becomeClassic = becomeClassic;
    }

    /// <inheritdoc/>
    public override string TypeName => Type;

    /// <inheritdoc/>
    public override string ProtocolTypeName => "consumer";

    private ConsumerGroupConfig Config => Environment.ConfigOf(GroupId).Consumer;

    /// <summary>The epoch in which a member got a partition; null when it does not have it.</summary>
    public int? SinceOf(string memberId, Uuid topicId, int partition) => _owners.SinceOf(memberId, topicId, partition);

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) =>
        _subscriptions.Distinct.Any(subscription => subscription.Names.AsSpan().BinarySearch(topic, StringComparer.Ordinal) >= 0)
        || _patterns.Values.Any(topics => topics.Contains(topic));

    /// <inheritdoc/>
    protected override int SessionTimeoutMs(ConsumerMember member) => member.Metadata.ClassicMemberMetadata?.SessionTimeoutMs ?? Config.SessionTimeoutMs;

    /// <inheritdoc/>
    protected override ConsumerMember NewMember(string memberId)
    {
        ConsumerMember? member = null;
        return member = new ConsumerMember(memberId)
        {
            Session = new MemberTimer(turn => SessionEnded(member!, turn)),
            Rebalance = new MemberTimer(turn => RebalanceEnded(member!, turn)),
        };
    }

    /// <inheritdoc/>
    protected override bool IsFree(ConsumerMember member, Uuid topicId, int partition) => _owners.IsFreeFor(member.MemberId, topicId, partition);

    /// <inheritdoc/>
    protected override int? SinceOf(ConsumerMember member, Uuid topicId, string topic, int partition) => _owners.SinceOf(member.MemberId, topicId, partition);

    /// <inheritdoc/>
    protected override bool HasEpochs(ConsumerMember member) => !member.IsClassic;

    /// <inheritdoc/>
    protected override ErrorCode WrongEpoch(ConsumerMember member) => member.IsClassic ? ErrorCode.IllegalGeneration : ErrorCode.StaleMemberEpoch;

    /// <inheritdoc/>
    protected override void CountRebalance() => Environment.Metrics.CountConsumerGroupRebalance();

    /// <inheritdoc/>
    protected override void RaiseEpoch(Turn turn)
    {
        ForgetPatterns(turn);
        base.RaiseEpoch(turn);
    }

    /// <inheritdoc/>
    protected override void Remove(IReadOnlyCollection<ConsumerMember> leaving, Turn turn)
    {
        if (!TryBecomeClassic(leaving, keepsAssignment: false, turn))
        {
            base.Remove(leaving, turn);
        }

        if (IsEmpty)
        {
            // Nobody asks any more, and old metadata is large.
            _image = null;
        }
    }
}
