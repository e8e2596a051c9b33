using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Streams;

/// <summary>The member data that the task assignor needs.</summary>
/// <param name="MemberId">The member's id.</param>
/// <param name="ProcessId">The process that it is a thread of. Threads of a process share the states on its disk.</param>
/// <param name="Tags">Its client tags, which spread standby tasks.</param>
/// <param name="Assigned">The tasks that the last assignment gave it.</param>
/// <param name="Lag">The lag of the member's state of a task, in records; 0 if it is unknown.</param>
internal sealed record TaskMember(
    string MemberId, string ProcessId, IReadOnlyDictionary<string, string> Tags, PartitionSet<TaskKey> Assigned, Func<string, int, long> Lag);

/// <summary>A group's settings for task assignment.</summary>
/// <param name="StandbyReplicas">The number of standby tasks per active task.</param>
/// <param name="WarmUpReplicas">The limit of concurrent warm-up tasks. With 0, tasks move at once.</param>
/// <param name="AcceptableLag">The highest lag, in records, at which a member may take over a task.</param>
/// <param name="Tags">The tags in which the owners of a task should differ.</param>
internal sealed record TaskAssignmentConfig(int StandbyReplicas, int WarmUpReplicas, long AcceptableLag, IReadOnlyList<string> Tags);
