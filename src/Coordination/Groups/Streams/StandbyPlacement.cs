using Task = Compat.Coordination.Groups.Streams.StickyTaskAssignor.Task;

namespace Compat.Coordination.Groups.Streams;

/// <summary>
/// Places standby tasks, each in a different process. It prefers members with different tags, then members that already have the state, then the least loaded one. With
/// too few processes there are fewer standbys.
/// </summary>
internal sealed class StandbyPlacement(TaskMember[] members, Task[] tasks, TaskAssignmentConfig wishes)
{
    private readonly Task[] _tasks = [.. tasks.Where(task => task.Subtopology.IsStateful)];
    private readonly int[] _loads = new int[members.Length];

    /// <summary>Places all standby tasks.</summary>
    public void Place()
    {
        int processes = members.Select(member => member.ProcessId).Distinct().Count();
        int copies = Math.Min(wishes.StandbyReplicas, processes - 1);
        if (copies <= 0)
        {
            return;
        }

        // All tasks keep their existing standbys before any new one is placed.
        foreach (Task task in _tasks)
        {
            while (task.Standbys.Count < copies && Keepable(task) is { } holder)
            {
                Add(task, holder);
            }
        }

        foreach (Task task in _tasks)
        {
            while (task.Standbys.Count < copies && Best(task) is { } member)
            {
                Add(task, member);
            }
        }

        while (TryEvenOut())
        {
        }
    }

    // Each move reduces the load difference of two members, so the loop terminates.
    private bool TryEvenOut()
    {
        bool hasMoved = false;
        foreach (Task task in _tasks)
        {
            for (int index = 0; index < task.Standbys.Count; index++)
            {
                int from = task.Standbys[index];
                task.Standbys.RemoveAt(index);
                int shared = SharedTags(task, from);
                int to = Candidates(task)
                    .Where(member => _loads[member] <= _loads[from] - 2 && SharedTags(task, member) <= shared)
                    .DefaultIfEmpty(from)
                    .MinBy(member => _loads[member]);
                task.Standbys.Insert(index, to);
                _loads[from]--;
                _loads[to]++;
                hasMoved |= to != from;
            }
        }

        return hasMoved;
    }

    private void Add(Task task, int member)
    {
        task.Standbys.Add(member);
        _loads[member]++;
    }

    /// <summary>A member that already has the state and whose tags are no worse than any other's. A standby is preferred to the former active owner.</summary>
    private int? Keepable(Task task)
    {
        if (task.Holders.Count == 0)
        {
            return null;
        }

        int[] candidates = [.. Candidates(task)];
        int least = candidates.Select(member => SharedTags(task, member)).DefaultIfEmpty(0).Min();
        return task.Holders
            .Where(holder => candidates.Contains(holder) && SharedTags(task, holder) == least)
            .OrderBy(holder => holder == task.Before)
            .Select(holder => (int?)holder)
            .FirstOrDefault();
    }

    private int? Best(Task task) => Candidates(task)
        .OrderBy(member => SharedTags(task, member))
        .ThenBy(member => _loads[member])
        .ThenBy(member => member)
        .Select(member => (int?)member)
        .FirstOrDefault();

    private IEnumerable<int> Candidates(Task task)
    {
        string[] taken = [.. Others(task).Select(other => members[other].ProcessId)];
        return Enumerable.Range(0, members.Length).Where(member => !taken.Contains(members[member].ProcessId));
    }

    /// <summary>How many tag values a member shares with the task's other owners.</summary>
    private int SharedTags(Task task, int member) => wishes.Tags.Sum(tag =>
        members[member].Tags.TryGetValue(tag, out string? value) ? Others(task).Count(other => members[other].Tags.GetValueOrDefault(tag) == value) : 0);

    private static IEnumerable<int> Others(Task task) => task.Standbys.Append(task.Active).Append(task.WarmUp).Where(member => member >= 0);
}
