using Compat.Coordination.Groups.Common;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>Converts between task sets and the per-role lists of messages and records.</summary>
internal static class TaskSets
{
    /// <summary>The tasks of three lists.</summary>
    /// <typeparam name="T">An entry of a list: a subtopology with its partitions.</typeparam>
    public static PartitionSet<TaskKey> Read<T>(
        IEnumerable<T>? active, IEnumerable<T>? standby, IEnumerable<T>? warmUp, Func<T, (string Subtopology, List<int> Partitions)> read)
    {
        PartitionSet<TaskKey> Of(IEnumerable<T>? tasks, TaskRole role) =>
            PartitionSet<TaskKey>.From((tasks ?? []).Select(read), entry => (new TaskKey(role, entry.Subtopology), entry.Partitions));

        return Of(active, TaskRole.Active).Union(Of(standby, TaskRole.Standby)).Union(Of(warmUp, TaskRole.WarmUp));
    }

    /// <summary>The tasks of one role as a list.</summary>
    public static List<T> List<T>(PartitionSet<TaskKey> tasks, TaskRole role, Func<string, List<int>, T> create) =>
        [.. tasks.Where(entry => entry.Key.Role == role).Select(entry => create(entry.Key.Subtopology, [.. entry.Partitions]))];

    /// <summary>The tasks that a heartbeat names.</summary>
    public static PartitionSet<TaskKey> Owned(StreamsGroupHeartbeatRequest request) =>
        Read(request.ActiveTasks, request.StandbyTasks, request.WarmupTasks, static tasks => (tasks.SubtopologyId, tasks.Partitions));
}
