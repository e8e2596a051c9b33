using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The instances of a Kafka Streams application (KIP-1071). They send the topology, and the broker creates its internal topics and assigns its tasks.</summary>
internal sealed partial class StreamsGroup(string groupId, Func<StreamsGroupConfig> config, GroupEnvironment environment)
    : AssignedGroup<TaskKey, StreamsMember>(groupId, Kinds, environment)
{
    /// <summary>The name of the group type.</summary>
    public const string Type = "streams";

    // The member that requested a shutdown. The request holds until the group is empty.
    private string? _shutdownBy;

    /// <inheritdoc/>
    public override string StateName => !IsEmpty && (_topology is null || _logged.ValidatedTopologyEpoch != _topology.Epoch) ? "NotReady" : base.StateName;

    private StreamsGroupConfig Config => config();

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => !IsEmpty && _topology?.ReadersOf(topic).Any() == true;

    /// <inheritdoc/>
    public override void ResumeAfterLoad(Turn turn)
    {
        base.ResumeAfterLoad(turn);

        // Members still have the previous coordinator's endpoint epoch, so the new one must differ from it.
        _endpointEpoch = IsEmpty ? 0 : (int)(turn.NowMs / 1000 % int.MaxValue);
    }

    /// <inheritdoc/>
    protected override int SessionTimeoutMs(StreamsMember member) => Config.SessionTimeoutMs;

    /// <summary>One member at a time processes a task, and one thread of a process at a time uses its state.</summary>
    protected override bool IsFree(StreamsMember member, TaskKey key, int partition) =>
        base.IsFree(member, key, partition)
        && !Members.Any(other => other != member && other.ProcessId == member.ProcessId && HasInAnyRole(other.Holding.All, key.Subtopology, partition));

    /// <inheritdoc/>
    protected override int? SinceOf(StreamsMember member, Uuid topicId, string topic, int partition) => _topology?.ReadersOf(topic)
        .Select(subtopology => Owners.SinceOf(member.MemberId, new TaskKey(TaskRole.Active, subtopology), partition))
        .FirstOrDefault(since => since is not null);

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
