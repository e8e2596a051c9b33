using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Streams;

/// <summary>
/// Gives all members equal numbers of active tasks, in total and of each subtopology, and places standbys in other processes. A task stays with its member or moves
/// to one that has its state. If the new member lags too much, it warms up first. Deterministic.
/// </summary>
internal sealed class StickyTaskAssignor
{
    private const int NoOwner = -1;

    private readonly TaskMember[] _members;
    private readonly Task[] _tasks;
    private readonly TaskAssignmentConfig _wishes;

    private StickyTaskAssignor(IEnumerable<TaskMember> members, IEnumerable<ConfiguredSubtopology> subtopologies, TaskAssignmentConfig wishes)
    {
        _members = [.. members.OrderBy(member => member.MemberId, StringComparer.Ordinal)];
        _tasks = [.. subtopologies.SelectMany(subtopology => Enumerable.Range(0, subtopology.TaskCount).Select(partition => new Task(subtopology, partition)))];
        _wishes = wishes;
    }

    /// <summary>The tasks of each member, by its id.</summary>
    public static IReadOnlyDictionary<string, PartitionSet<TaskKey>> Assign(
        IEnumerable<TaskMember> members, IEnumerable<ConfiguredSubtopology> subtopologies, TaskAssignmentConfig wishes)
    {
        var assignor = new StickyTaskAssignor(members, subtopologies, wishes);
        if (assignor._members.Length > 0)
        {
            assignor.KeepCurrentOwners();
            assignor.BalanceActiveTasks();
            assignor.KeepUntilWarm();
            new StandbyPlacement(assignor._members, assignor._tasks, wishes).Place();
        }

        return assignor.ToAssignment();
    }

    private void KeepCurrentOwners()
    {
        var tasks = _tasks.ToDictionary(task => (task.Subtopology.Id, task.Partition));
        for (int member = 0; member < _members.Length; member++)
        {
            foreach ((TaskKey key, int partition) in _members[member].Assigned.Pairs)
            {
                if (!tasks.TryGetValue((key.Subtopology, partition), out Task? task))
                {
                    continue;
                }

                task.Holders.Add(member);
                if (key.Role == TaskRole.Active && task.Active == NoOwner)
                {
                    task.Active = task.Before = member;
                }
            }
        }
    }

    private void BalanceActiveTasks()
    {
        // Stateful subtopologies are adjacent, so that members take turns at those with few tasks.
        Task[][] subtopologies = [.. _tasks.OrderByDescending(task => task.Subtopology.IsStateful).GroupBy(task => task.Subtopology.Id, (_, tasks) => tasks.ToArray())];
        int[][] quotas = TaskQuotas.Divide(Array.ConvertAll(subtopologies, tasks => tasks.Length), _members.Length, Array.ConvertAll(subtopologies, CostsOfExtraTask));
        for (int index = 0; index < subtopologies.Length; index++)
        {
            Balance(subtopologies[index], quotas[index]);
        }
    }

    /// <summary>What it costs to give each member one task more than the even share of a subtopology. One move outweighs all restorations of state.</summary>
    private long[] CostsOfExtraTask(Task[] tasks)
    {
        int share = tasks.Length / _members.Length;
        long moveCost = _tasks.Length + 1;
        int[] active = CountActive(tasks);
        IEnumerable<Task> movable = tasks.Where(task => task.Active == NoOwner || active[task.Active] > share);
        HashSet<string> withState = [.. movable.SelectMany(task => task.Holders).Select(holder => _members[holder].ProcessId)];
        long[] costs = new long[_members.Length];
        for (int member = 0; member < costs.Length; member++)
        {
            int restoreCost = withState.Contains(_members[member].ProcessId) ? 0 : 1;
            costs[member] = active[member] > share ? 0 : moveCost + restoreCost;
        }

        return costs;
    }

    private int[] CountActive(Task[] tasks)
    {
        int[] counts = new int[_members.Length];
        foreach (Task task in tasks.Where(task => task.Active != NoOwner))
        {
            counts[task.Active]++;
        }

        return counts;
    }

    private void Balance(Task[] tasks, int[] quotas)
    {
        int[] missing = [.. quotas.Zip(CountActive(tasks), (quota, active) => quota - active)];
        for (int member = 0; member < missing.Length; member++)
        {
            if (missing[member] < 0)
            {
                Release(tasks, member, -missing[member], missing);
                missing[member] = 0;
            }
        }

        GiveToHolders(tasks, missing);
        var takers = new Queue<int>(Enumerable.Range(0, missing.Length).Where(member => missing[member] > 0));
        foreach (Task task in tasks.Where(task => task.Active == NoOwner))
        {
            int member = takers.Dequeue();
            task.Active = member;
            if (--missing[member] > 0)
            {
                takers.Enqueue(member);
            }
        }
    }

    // First releases tasks whose state another member has. The rest are evenly spaced, as in a first assignment.
    private void Release(Task[] tasks, int member, int count, int[] missing)
    {
        int[] capacity = [.. missing];
        foreach (Task task in tasks.Where(task => task.Active == member && task.Subtopology.IsStateful))
        {
            int taker = count == 0 ? NoOwner : HolderWith(task, capacity);
            if (taker != NoOwner)
            {
                task.Active = NoOwner;
                capacity[taker]--;
                count--;
            }
        }

        Task[] rest = [.. tasks.Where(task => task.Active == member)];
        for (int index = 0; index < count; index++)
        {
            rest[(int)((long)index * rest.Length / count)].Active = NoOwner;
        }
    }

    private void GiveToHolders(Task[] tasks, int[] missing)
    {
        foreach (Task task in tasks.Where(task => task.Active == NoOwner))
        {
            int holder = HolderWith(task, missing);
            if (holder != NoOwner)
            {
                task.Active = holder;
                missing[holder]--;
            }
        }
    }

    /// <summary>The member with spare capacity and the lowest lag among those that have the task's state, or whose process has it on disk.</summary>
    private int HolderWith(Task task, int[] capacity)
    {
        int best = NoOwner;
        foreach (int holder in task.Holders)
        {
            for (int member = 0; member < capacity.Length; member++)
            {
                bool hasState = capacity[member] > 0 && (member == holder || _members[member].ProcessId == _members[holder].ProcessId);
                if (hasState && (best == NoOwner || LagOf(task, member) < LagOf(task, best)))
                {
                    best = member;
                }
            }
        }

        return best;
    }

    /// <summary>
    /// Keeps a task with its current owner while the next owner lags too much. The next owner gets a warm-up task, and takes over in the first assignment after it
    /// reports that it has caught up.
    /// </summary>
    private void KeepUntilWarm()
    {
        if (_wishes.WarmUpReplicas == 0)
        {
            return;
        }

        int warming = 0;
        foreach (Task task in _tasks.Where(task => task.Subtopology.IsStateful && task.Before != NoOwner && task.Before != task.Active))
        {
            int next = task.Active;
            if (_members[next].ProcessId == _members[task.Before].ProcessId || LagOf(task, next) <= _wishes.AcceptableLag)
            {
                continue;
            }

            task.Active = task.Before;
            bool isStandby = _members[next].Assigned.Contains(new TaskKey(TaskRole.Standby, task.Subtopology.Id), task.Partition);
            if (warming < _wishes.WarmUpReplicas && !isStandby)
            {
                task.WarmUp = next;
                warming++;
            }
        }
    }

    private long LagOf(Task task, int member) => _members[member].Lag(task.Subtopology.Id, task.Partition);

    private Dictionary<string, PartitionSet<TaskKey>> ToAssignment()
    {
        List<(TaskKey, int)>[] assigned = [.. _members.Select(_ => new List<(TaskKey, int)>())];
        foreach (Task task in _tasks)
        {
            if (task.Active != NoOwner)
            {
                assigned[task.Active].Add((new TaskKey(TaskRole.Active, task.Subtopology.Id), task.Partition));
            }

            if (task.WarmUp != NoOwner)
            {
                assigned[task.WarmUp].Add((new TaskKey(TaskRole.WarmUp, task.Subtopology.Id), task.Partition));
            }

            foreach (int standby in task.Standbys)
            {
                assigned[standby].Add((new TaskKey(TaskRole.Standby, task.Subtopology.Id), task.Partition));
            }
        }

        var members = new Dictionary<string, PartitionSet<TaskKey>>(StringComparer.Ordinal);
        for (int member = 0; member < _members.Length; member++)
        {
            members.Add(_members[member].MemberId, PartitionSet<TaskKey>.From(assigned[member]));
        }

        return members;
    }

    /// <summary>A task during the assignment. Members are identified by index.</summary>
    internal sealed class Task(ConfiguredSubtopology subtopology, int partition)
    {
        /// <summary>The task's subtopology.</summary>
        public ConfiguredSubtopology Subtopology { get; } = subtopology;

        /// <summary>Its number.</summary>
        public int Partition { get; } = partition;

        /// <summary>The members that have it in any role.</summary>
        public List<int> Holders { get; } = [];

        /// <summary>The current owner of the active task.</summary>
        public int Before { get; set; } = NoOwner;

        /// <summary>The target owner of the active task.</summary>
        public int Active { get; set; } = NoOwner;

        /// <summary>The target owner of the warm-up task.</summary>
        public int WarmUp { get; set; } = NoOwner;

        /// <summary>The target owners of the standby tasks.</summary>
        public List<int> Standbys { get; } = [];
    }
}
