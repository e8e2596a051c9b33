using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>
/// The base class of groups with broker-side assignment (KIP-848, KIP-932, KIP-1071). A change of members or topics raises the group epoch. The next assignment
/// raises the target epoch to it. Each member then reaches its target through its own heartbeats, without a barrier.
/// </summary>
/// <remarks>The invariant: group epoch >= target epoch >= epoch of every member.</remarks>
/// <typeparam name="TKey">The key of partitions: a topic id, or a subtopology with a task role.</typeparam>
/// <typeparam name="TMember">The members.</typeparam>
internal abstract partial class AssignedGroup<TKey, TMember>(string groupId, AssignedGroupType type, GroupEnvironment environment) : Group(groupId)
    where TKey : IComparable<TKey>, IEquatable<TKey>
    where TMember : AssignedMember<TKey>, new()
{
    // Before this version, OffsetCommit has only the generation of a classic member.
    private const short MemberEpochVersion = 9;

    private readonly Dictionary<string, TMember> _members = [];
    private readonly Dictionary<string, TMember> _staticMembers = [];
    private readonly Dictionary<string, PartitionSet<TKey>> _targets = [];
    private long _targetTimestampMs;

    /// <summary>The group's epoch.</summary>
    public int Epoch { get; protected set; }

    /// <summary>The epoch of the last assignment.</summary>
    public int TargetEpoch { get; private set; }

    public IReadOnlyCollection<TMember> Members => _members.Values;

    /// <summary>The current owner of each exclusive partition.</summary>
    public PartitionOwners<TKey> Owners { get; } = new();

    /// <inheritdoc/>
    public override string TypeName => type.Name;

    /// <inheritdoc/>
    public override string ProtocolTypeName => type.Name;

    /// <inheritdoc/>
    public override int MemberCount => _members.Count;

    /// <inheritdoc/>
    public override bool IsEmpty => _members.Count == 0;

    /// <inheritdoc/>
    public override string StateName => IsEmpty ? "Empty"
        : Epoch > TargetEpoch ? "Assigning"
        : _members.Values.All(member => member.Holding.IsSettledIn(TargetEpoch)) ? "Stable"
        : "Reconciling";

    /// <inheritdoc/>
    public override long? RetentionStartMs => IsEmpty ? _targetTimestampMs : 0;

    /// <summary>The number of partitions in the last assignment.</summary>
    protected int TargetPartitionCount => _targets.Values.Sum(target => target.PartitionCount);

    /// <summary>The services that all groups of the coordinator share.</summary>
    protected GroupEnvironment Environment => environment;

    /// <summary>A member's target assignment.</summary>
    public PartitionSet<TKey> TargetOf(string memberId) => _targets.GetValueOrDefault(memberId, PartitionSet<TKey>.Empty);

    /// <inheritdoc/>
    public override void ResumeAfterLoad(Turn turn)
    {
        foreach (TMember member in _members.Values)
        {
            member.Confirmations.AreUnknown = true;
            Touch(member, turn);
            if (member.Holding.State == MemberState.Revoking)
            {
                turn.Set(member.Rebalance, member.RebalanceTimeoutMs);
            }
        }

        if (_targetTimestampMs == 0)
        {
            // The time at which the group became empty is unknown, so the retention of its offsets starts now.
            _targetTimestampMs = turn.NowMs;
        }
    }

    /// <inheritdoc/>
    public override void MarkDead()
    {
        // Timers that fire later find no member.
        _members.Clear();
        _staticMembers.Clear();
    }

    /// <summary>
    /// A commit may have an old epoch if the member has owned each partition since then. It was sent before the member learned the new epoch, and no other
    /// member can have committed in between.
    /// </summary>
    public override ErrorCode ValidateCommit(OffsetCommitRequest request, short apiVersion, bool isTransactional)
    {
        int epoch = request.GenerationIdOrMemberEpoch;
        return epoch < 0 && (IsEmpty || (isTransactional && request is { MemberId: "", GroupInstanceId: null })) ? ErrorCode.None
            : Find(request.MemberId) is not { } member ? ErrorCode.UnknownMemberId
            : !isTransactional && !member.IsClassic && apiVersion < MemberEpochVersion ? ErrorCode.UnsupportedVersion
            : epoch < member.Holding.Epoch && HasOwnedAllSince(member, epoch, request) ? ErrorCode.None
            : CheckOffsetEpoch(member, epoch);
    }

    /// <inheritdoc/>
    public override ErrorCode ValidateFetch(string? memberId, int memberEpoch) => memberId is null && memberEpoch < 0 ? ErrorCode.None
        : Find(memberId ?? "") is { } member ? CheckOffsetEpoch(member, memberEpoch)
        : ErrorCode.UnknownMemberId;

    /// <summary>The epoch in which a member got a partition of a topic; null if it does not own it.</summary>
    protected abstract int? SinceOf(TMember member, Uuid topicId, string topic, int partition);

    protected TMember? Find(string memberId) => _members.GetValueOrDefault(memberId);

    protected TMember? FindStatic(string? instanceId) => instanceId is null ? null : _staticMembers.GetValueOrDefault(instanceId);

    private static ErrorCode CheckOffsetEpoch(TMember member, int epoch) =>
        epoch == member.Holding.Epoch ? ErrorCode.None : member.IsClassic ? ErrorCode.IllegalGeneration : ErrorCode.StaleMemberEpoch;

    private bool HasOwnedAllSince(TMember member, int epoch, OffsetCommitRequest request) =>
        request.Topics.TrueForAll(topic => topic.Partitions.TrueForAll(partition => SinceOf(member, topic.TopicId, topic.Name, partition.PartitionIndex) <= epoch));
}
