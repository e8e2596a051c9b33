using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Streams;

/// <summary>What the task assignor has to know of a member.</summary>
/// <param name="MemberId">The member's id.</param>
/// <param name="ProcessId">The process that it is a thread of. Threads of a process share the states on its disk.</param>
/// <param name="Tags">The tags of its client by which copies are spread.</param>
/// <param name="Assigned">The tasks that the last assignment gave it.</param>
/// <param name="Lag">How many records the member's state of a task is behind; 0 when that is not known.</param>
internal sealed record TaskMember(
    string MemberId, string ProcessId, IReadOnlyDictionary<string, string> Tags, PartitionSet<TaskKey> Assigned, Func<string, int, long> Lag);

/// <summary>What a group wants of its tasks.</summary>
/// <param name="StandbyReplicas">Copies of each state besides the active one.</param>
/// <param name="WarmUpReplicas">Tasks that may build up their state at a time before they move; with 0 they move at once.</param>
/// <param name="AcceptableLag">Records that a member may be behind and still take a task over.</param>
/// <param name="Tags">Tags in which copies are to differ.</param>
internal sealed record TaskWishes(int StandbyReplicas, int WarmUpReplicas, long AcceptableLag, IReadOnlyList<string> Tags);
