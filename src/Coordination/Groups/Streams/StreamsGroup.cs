using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Groups.Streams;

/// <summary>
/// The instances of an application of Kafka Streams (KIP-1071). They say what the application consists of; the broker makes its internal topics and assigns its
/// tasks.
/// </summary>
internal sealed partial class StreamsGroup : AssignedGroup<TaskKey, StreamsMember>
{
    /// <summary>The name of the kind.</summary>
    public const string Type = "streams";

    private readonly PartitionOwners<TaskKey> _activeOwners = new();

    // Who wants all members to end; it holds until all have.
    private string? _shutdownBy;

    /// <summary>A group without members.</summary>
    /// <param name="groupId">The group's id.</param>
    /// <param name="environment">What it shares with the coordinator's other groups.</param>
    public StreamsGroup(string groupId, GroupEnvironment environment)
        : base(groupId, environment)
    {
    }

    /// <inheritdoc/>
    public override string TypeName => Type;

    /// <inheritdoc/>
    public override string ProtocolTypeName => "streams";

    /// <inheritdoc/>
    public override string StateName => !IsEmpty && (_topology is null || _logged.ValidatedTopologyEpoch != _topology.Epoch) ? "NotReady" : base.StateName;

    private StreamsGroupConfig Config => Environment.ConfigOf(GroupId).Streams;

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => !IsEmpty && _topology?.Subtopologies.Any(subtopology =>
        subtopology.SourceTopics.Contains(topic) || subtopology.RepartitionSourceTopics.Exists(source => source.Name == topic)) == true;

    /// <inheritdoc/>
    public override void ResumeAfterLoad(Turn turn)
    {
        base.ResumeAfterLoad(turn);

        // Members know the number of another coordinator, and must not take this one's for the same.
        _endpointEpoch = IsEmpty ? 0 : (int)(turn.NowMs / 1000 % int.MaxValue);
    }

    /// <inheritdoc/>
    protected override int SessionTimeoutMs(StreamsMember member) => Config.SessionTimeoutMs;

    /// <inheritdoc/>
    protected override StreamsMember NewMember(string memberId)
    {
        StreamsMember? member = null;
        return member = new StreamsMember(memberId)
        {
            Session = new MemberTimer(turn => SessionEnded(member!, turn)),
            Rebalance = new MemberTimer(turn => RebalanceEnded(member!, turn)),
        };
    }

    /// <summary>One member at a time processes a task, and one thread of a process at a time uses its state.</summary>
    protected override bool IsFree(StreamsMember member, TaskKey key, int partition) =>
        (key.Role != TaskRole.Active || _activeOwners.IsFreeFor(member.MemberId, key, partition))
        && !Members.Any(other => other != member && other.ProcessId == member.ProcessId && HasInAnyRole(other.Holding.All, key.Subtopology, partition));

    /// <inheritdoc/>
    protected override int? SinceOf(StreamsMember member, Uuid topicId, string topic, int partition)
    {
        foreach (Wire.Messages.StreamsGroupTopologyValue.Subtopology subtopology in _topology?.Subtopologies ?? [])
        {
            if ((subtopology.SourceTopics.Contains(topic) || subtopology.RepartitionSourceTopics.Exists(source => source.Name == topic))
                && _activeOwners.SinceOf(member.MemberId, new TaskKey(TaskRole.Active, subtopology.SubtopologyId), partition) is { } since)
            {
                return since;
            }
        }

        return null;
    }

    /// <inheritdoc/>
    protected override void CountRebalance() => Environment.Metrics.CountStreamsGroupRebalance();

    /// <inheritdoc/>
    protected override void Remove(IReadOnlyCollection<StreamsMember> leaving, Turn turn)
    {
        _endpointEpoch += leaving.Any(member => member.Metadata.UserEndpoint is not null) ? 1 : 0;
        base.Remove(leaving, turn);
        if (IsEmpty)
        {
            _shutdownBy = null;
        }
    }

    private static bool HasInAnyRole(PartitionSet<TaskKey> tasks, string subtopology, int partition) =>
        tasks.Contains(new TaskKey(TaskRole.Active, subtopology), partition)
        || tasks.Contains(new TaskKey(TaskRole.Standby, subtopology), partition)
        || tasks.Contains(new TaskKey(TaskRole.WarmUp, subtopology), partition);
}
