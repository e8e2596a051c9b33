using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The triggers and the computation of an assignment.</summary>
internal sealed partial class StreamsGroup
{
    // The inputs of the last check; null until the first heartbeat after creation or load.
    private MetadataImage? _image;
    private StreamsGroupConfig? _config;
    private ConfiguredTopology? _configured;

    // Until then a new group waits for more members.
    private long _delayedUntilMs;

    /// <inheritdoc/>
    protected override void UpdateTargets(bool hasChanged, Turn turn)
    {
        MetadataImage image = Environment.Metadata.Image;
        if (hasChanged || !ReferenceEquals(_image?.Topics, image.Topics) || !ReferenceEquals(_config, Config))
        {
            bool hasNewWarmUpRules = _config is not null
                && (_config.WarmUpReplicas, _config.AcceptableRecoveryLag) != (Config.WarmUpReplicas, Config.AcceptableRecoveryLag);
            _image = image;
            _config = Config;
            _configured = Configure(_topology!, image.Topics);
            _found = new StreamsGroupMetadataValue
            {
                MetadataHash = Environment.TopicHashes.Of(
                    _topology!.Topics.Select(name => image.Topics.ByName.GetValueOrDefault(name)).OfType<TopicImage>(), image.Cluster),
                ValidatedTopologyEpoch = _configured.IsReady ? _topology.Epoch : -1,
                LastAssignmentConfigs = AssignmentConfigs(_config),
            };
            if (hasChanged || !IsSame(_found, _logged) || (hasNewWarmUpRules && CanMoveWarmTasks()))
            {
                RaiseEpoch(turn);
            }
        }

        if (turn.UptimeMs >= _delayedUntilMs && IsAssignmentDue(turn))
        {
            SetTargets(Assign(), _config!.AssignmentIntervalMs, turn);
        }
    }

    private static ConfiguredTopology Configure(Topology topology, TopicsImage topics)
    {
        try
        {
            return TopologyConfigurator.Configure(topology, topics);
        }
        catch (InvalidTopologyException invalid)
        {
            // This broker rejects such a topology when it creates a group, but another broker may have accepted it.
            return new ConfiguredTopology([], [], new TopologyProblem(StreamsStatus.IncorrectlyPartitionedTopics, invalid.Message));
        }
    }

    private static List<StreamsGroupMetadataValue.LastAssignmentConfig> AssignmentConfigs(StreamsGroupConfig config)
    {
        var configs = new List<StreamsGroupMetadataValue.LastAssignmentConfig>
        {
            new() { Key = "num.standby.replicas", Value = config.StandbyReplicas.ToString(System.Globalization.CultureInfo.InvariantCulture) },
        };
        if (config.RackAwareTags.Count > 0)
        {
            configs.Add(new() { Key = "rack.aware.assignment.tags", Value = string.Join(',', config.RackAwareTags) });
        }

        return configs;
    }

    private static bool IsSame(StreamsGroupMetadataValue one, StreamsGroupMetadataValue other) =>
        one.MetadataHash == other.MetadataHash
        && one.ValidatedTopologyEpoch == other.ValidatedTopologyEpoch
        && (one.LastAssignmentConfigs ?? []).Select(config => (config.Key, config.Value))
            .SequenceEqual((other.LastAssignmentConfigs ?? []).Select(config => (config.Key, config.Value)));

    private IReadOnlyDictionary<string, PartitionSet<TaskKey>> Assign()
    {
        if (!_configured!.IsReady)
        {
            return Members.ToDictionary(member => member.MemberId, _ => PartitionSet<TaskKey>.Empty);
        }

        var ends = new Dictionary<(string, int), long>();
        foreach (StreamsGroupHeartbeatRequest.TaskOffset end in Members.SelectMany(member => member.Offsets.Concat(member.EndOffsets)))
        {
            ends[(end.SubtopologyId, end.Partition)] = Math.Max(end.Offset, ends.GetValueOrDefault((end.SubtopologyId, end.Partition)));
        }

        return StickyTaskAssignor.Assign(
            Members.Select(member => Describe(member, ends)),
            _configured.Subtopologies,
            new TaskAssignmentConfig(_config!.StandbyReplicas, _config.WarmUpReplicas, _config.AcceptableRecoveryLag, _config.RackAwareTags));
    }

    private TaskMember Describe(StreamsMember member, Dictionary<(string, int), long> ends)
    {
        var offsets = new Dictionary<(string, int), long>();
        foreach (StreamsGroupHeartbeatRequest.TaskOffset offset in member.Offsets)
        {
            offsets[(offset.SubtopologyId, offset.Partition)] = offset.Offset;
        }

        return new TaskMember(
            member.MemberId,
            member.ProcessId,
            member.Metadata.ClientTags.DistinctBy(tag => tag.Key).ToDictionary(tag => tag.Key, tag => tag.Value),
            TargetOf(member.MemberId),
            (subtopology, partition) => member.ReportsOffsets
                ? ends.GetValueOrDefault((subtopology, partition)) - Math.Max(0, offsets.GetValueOrDefault((subtopology, partition)))
                : 0);
    }

    /// <summary>Whether a warm-up task has caught up, so that its active task can move.</summary>
    private bool CanMoveWarmTasks() => _configured is { IsReady: true } && Epoch == TargetEpoch
        && Assign().Any(member => !member.Value.Equals(TargetOf(member.Key)));

    /// <inheritdoc/>
    protected override PartitionSet<TaskKey> Usable(StreamsMember member, PartitionSet<TaskKey> partitions) =>
        partitions.Where((key, partition) => _configured!.IsReady && partition < _configured.Find(key.Subtopology)?.TaskCount);

    /// <summary>
    /// A task changes its role within a member without being revoked, so the client keeps its open state. A standby or warm-up task becomes active once the previous
    /// owner has revoked it. An active task becomes a standby at once.
    /// </summary>
    protected override Holding<TaskKey> Next(
        StreamsMember member, Holding<TaskKey> has, PartitionSet<TaskKey> target, PartitionSet<TaskKey> untaken, in OwnedReport<TaskKey> report)
    {
        if (has.State == MemberState.Revoking && !report.IsWithout(has.Revoking))
        {
            return has;
        }

        PartitionSet<TaskKey> now = Reachable(member, target);
        var changing = now.Except(has.Assigned).Pairs
            .Select(task => (task.Key, task.Partition, Copy: CopyOf(has.Assigned, task.Key, task.Partition)))
            .Where(task => task.Copy is not null)
            .ToArray();
        if (changing.Length > 0)
        {
            has = has with
            {
                Assigned = has.Assigned
                    .Except(PartitionSet<TaskKey>.From(changing.Select(task => (task.Copy!.Value, task.Partition))))
                    .Union(PartitionSet<TaskKey>.From(changing.Select(task => (task.Key, task.Partition)))),
            };
        }

        Holding<TaskKey> next = Reconciliation.Next(has, TargetEpoch, now, untaken, report, (key, partition) => IsFree(member, key, partition));
        return next.State switch
        {
            MemberState.Stable when !now.Equals(target) => next with { State = MemberState.Waiting },
            MemberState.Revoking => next with { Assigned = next.Assigned.Union(Demoted(next.Revoking, target)) },
            _ => next,
        };
    }

    /// <summary>The part of its target that a member can have now. It keeps its copies of tasks that others still process.</summary>
    protected override PartitionSet<TaskKey> Reachable(StreamsMember member, PartitionSet<TaskKey> target)
    {
        PartitionSet<TaskKey> assigned = member.Holding.Assigned;
        var waiting = target.Except(assigned).Pairs
            .Select(task => (task.Key, task.Partition, Copy: CopyOf(assigned, task.Key, task.Partition)))
            .Where(task => task.Copy is not null && !IsFree(member, task.Key, task.Partition))
            .ToArray();
        return waiting.Length == 0 ? target : target
            .Except(PartitionSet<TaskKey>.From(waiting.Select(task => (task.Key, task.Partition))))
            .Union(PartitionSet<TaskKey>.From(waiting.Select(task => (task.Copy!.Value, task.Partition))));
    }

    /// <summary>The standby or warm-up role in which the member has a task that it should get in another role.</summary>
    private static TaskKey? CopyOf(PartitionSet<TaskKey> tasks, TaskKey wanted, int partition)
    {
        foreach (TaskRole role in new[] { TaskRole.Standby, TaskRole.WarmUp })
        {
            var copy = new TaskKey(role, wanted.Subtopology);
            if (role != wanted.Role && tasks.Contains(copy, partition))
            {
                return copy;
            }
        }

        return null;
    }

    private static PartitionSet<TaskKey> Demoted(PartitionSet<TaskKey> revoking, PartitionSet<TaskKey> target) =>
        target.Where((key, partition) => key.Role != TaskRole.Active && revoking.Contains(new TaskKey(TaskRole.Active, key.Subtopology), partition));
}
