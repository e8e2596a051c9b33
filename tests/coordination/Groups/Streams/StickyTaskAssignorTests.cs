using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Streams;

namespace Compat.Coordination.Tests.Groups.Streams;

/// <summary>What holds for every assignment of tasks, over random lives of applications. A failure names the seed.</summary>
public sealed class StickyTaskAssignorTests
{
    private const int Seeds = 60;
    private const int Changes = 12;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Each_task_is_processed_once_and_copied_to_other_processes(int standbys) => ForEachSeed(standbys, (members, parts, _) =>
    {
        int processes = members.Select(member => member.ProcessId).Distinct().Count();
        foreach (ConfiguredSubtopology part in parts)
        {
            for (int partition = 0; partition < part.TaskCount; partition++)
            {
                Assert.Single(members, member => Has(member, TaskRole.Active, part, partition));
                TaskMember[] copies = [.. members.Where(member => Has(member, TaskRole.Standby, part, partition))];
                Assert.Equal(part.IsStateful ? Math.Min(standbys, processes - 1) : 0, copies.Length);
                string[] holders = [.. members.Where(member => member.Assigned.Any(tasks => tasks.Key.Subtopology == part.Id && tasks.Partitions.Contains(partition))).Select(member => member.ProcessId)];
                Assert.Equal(holders.Distinct(), holders);
            }
        }

        int[] loads = [.. members.Select(member => member.Assigned.Where(tasks => tasks.Key.Role == TaskRole.Active).Sum(tasks => tasks.Partitions.Length))];
        Assert.InRange(loads.Max() - loads.Min(), 0, 1);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Only_tasks_that_a_member_has_too_much_of_move(int standbys) => ForEachSeed(standbys, (members, parts, before) =>
    {
        PartitionSet<TaskKey>[] had = [.. members.Select(member => before[member.MemberId])];
        int kept = members.Sum(member => before.TryGetValue(member.MemberId, out PartitionSet<TaskKey>? assigned) ? Active(assigned, parts).Intersect(member.Assigned).PartitionCount : 0);
        Assert.Equal(MostKept(had, parts), kept);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Each_member_gets_an_equal_part_of_every_subtopology(int standbys) => ForEachSeed(standbys, (members, parts, _) => Assert.All(parts, part =>
    {
        int[] counts = [.. members.Select(member => Active(member.Assigned, [part]).PartitionCount)];
        Assert.InRange(counts.Max() - counts.Min(), 0, 1);
    }));

    [Theory]
    [InlineData(2, 4)]
    [InlineData(8, 1)]
    public void A_thread_that_joins_late_gets_half_of_the_stores(int subtopologies, int tasks)
    {
        ConfiguredSubtopology[] parts =
        [
            .. Enumerable.Range(0, subtopologies).Select(part => new ConfiguredSubtopology($"{part}", tasks, part % 2 == 0, ["t"], new Dictionary<string, int>())),
        ];
        var members = new Dictionary<string, TaskMember>();
        for (int thread = 0; thread < 2; thread++)
        {
            members.Add($"m{thread}", new TaskMember($"m{thread}", "p", new Dictionary<string, string>(), PartitionSet<TaskKey>.Empty, (_, _) => 0));
            Assign(members, parts, standbys: 0);
        }

        Assert.All(members.Values, member => Assert.Equal(2, Active(member.Assigned, Array.FindAll(parts, part => part.IsStateful)).PartitionCount));
    }

    [Fact]
    public void A_task_moves_once_its_next_member_has_the_state()
    {
        ConfiguredSubtopology[] parts = [new("0", 4, true, ["t"], new Dictionary<string, int>())];
        var lag = new Dictionary<string, long> { ["a"] = 0, ["b"] = 1_000_000 };
        TaskMember Member(string id, PartitionSet<TaskKey> assigned) => new(id, $"p{id}", new Dictionary<string, string>(), assigned, (_, _) => lag[id]);
        var wishes = new TaskAssignmentConfig(0, 1, 10_000, []);
        PartitionSet<TaskKey> all = PartitionSet<TaskKey>.From(Enumerable.Range(0, 4).Select(task => (new TaskKey(TaskRole.Active, "0"), task)));

        IReadOnlyDictionary<string, PartitionSet<TaskKey>> first = StickyTaskAssignor.Assign([Member("a", all), Member("b", PartitionSet<TaskKey>.Empty)], parts, wishes);
        Assert.Equal(all, first["a"]);
        Assert.Equal(1, first["b"].PartitionCount);
        Assert.Equal(TaskRole.WarmUp, first["b"].Single().Key.Role);

        IReadOnlyDictionary<string, PartitionSet<TaskKey>> again = StickyTaskAssignor.Assign([Member("a", first["a"]), Member("b", first["b"])], parts, wishes);
        Assert.Equal(first["b"], again["b"]);

        lag["b"] = 5;
        IReadOnlyDictionary<string, PartitionSet<TaskKey>> warm = StickyTaskAssignor.Assign([Member("a", first["a"]), Member("b", first["b"])], parts, wishes);
        Assert.Equal(2, warm["a"].PartitionCount);
        Assert.Equal(2, warm["b"][new TaskKey(TaskRole.Active, "0")].Length);
        Assert.Contains(first["b"].Single().Partitions[0], warm["b"][new TaskKey(TaskRole.Active, "0")]);
    }

    [Fact]
    public void Copies_are_in_other_zones()
    {
        ConfiguredSubtopology[] parts = [new("0", 6, true, ["t"], new Dictionary<string, int>())];
        TaskMember[] members =
        [
            .. Enumerable.Range(0, 4).Select(index => new TaskMember(
                $"m{index}", $"p{index}", new Dictionary<string, string> { ["zone"] = index < 2 ? "x" : "y" }, PartitionSet<TaskKey>.Empty, (_, _) => 0)),
        ];
        IReadOnlyDictionary<string, PartitionSet<TaskKey>> assigned = StickyTaskAssignor.Assign(members, parts, new TaskAssignmentConfig(1, 0, 0, ["zone"]));
        for (int partition = 0; partition < 6; partition++)
        {
            Assert.Equal(2, members.Where(member => assigned[member.MemberId].Any(tasks => tasks.Partitions.Contains(partition))).Select(member => member.Tags["zone"]).Distinct().Count());
        }
    }

    [Fact]
    public void A_task_moves_to_the_member_that_has_its_standby()
    {
        ConfiguredSubtopology[] parts = [new("0", 3, true, ["t"], new Dictionary<string, int>())];
        TaskMember[] members = [Holder("a", TaskRole.Active, 0, 1, 2), Holder("b", TaskRole.Standby, 2), Holder("c", TaskRole.Standby, 1)];

        IReadOnlyDictionary<string, PartitionSet<TaskKey>> assigned = StickyTaskAssignor.Assign(members, parts, new TaskAssignmentConfig(0, 0, 0, []));

        Assert.Equal([0, 2, 1], members.Select(member => assigned[member.MemberId][new TaskKey(TaskRole.Active, "0")].Single()));

        static TaskMember Holder(string id, TaskRole role, params int[] tasks) =>
            new(id, id, new Dictionary<string, string>(), PartitionSet<TaskKey>.From(tasks.Select(task => (new TaskKey(role, "0"), task))), (_, _) => 0);
    }

    /// <summary>The most tasks that any balanced assignment leaves with their members, by exhaustive search.</summary>
    private static int MostKept(PartitionSet<TaskKey>[] had, IReadOnlyList<ConfiguredSubtopology> parts)
    {
        int share = parts.Sum(part => part.TaskCount) / had.Length;
        int[][] choices =
        [
            .. Enumerable.Range(0, 1 << parts.Count)
                .Select(extras => parts.Select((part, index) => (part.TaskCount / had.Length) + ((extras >> index) & 1)).ToArray())
                .Where(counts => counts.Sum() - share is 0 or 1),
        ];
        (int[] Left, int Kept)[] states = [([.. parts.Select(part => part.TaskCount)], 0)];
        foreach (PartitionSet<TaskKey> tasks in had)
        {
            int[] held = [.. parts.Select(part => Active(tasks, [part]).PartitionCount)];
            IEnumerable<(int[] Left, int Kept)> next =
                from state in states
                from counts in choices
                select (state.Left.Zip(counts, (left, count) => left - count).ToArray(), state.Kept + counts.Zip(held, Math.Min).Sum());
            states = [.. next.Where(state => state.Left.Min() >= 0).OrderByDescending(state => state.Kept).DistinctBy(state => string.Join(',', state.Left))];
        }

        return states.Single(state => state.Left.Sum() == 0).Kept;
    }

    private static PartitionSet<TaskKey> Active(PartitionSet<TaskKey> tasks, IReadOnlyList<ConfiguredSubtopology> parts) =>
        tasks.Where((key, partition) => key.Role == TaskRole.Active && parts.Any(part => part.Id == key.Subtopology && partition < part.TaskCount));

    private static bool Has(TaskMember member, TaskRole role, ConfiguredSubtopology part, int partition) => member.Assigned.Contains(new TaskKey(role, part.Id), partition);

    private static void ForEachSeed(int standbys, Action<IReadOnlyList<TaskMember>, IReadOnlyList<ConfiguredSubtopology>, Dictionary<string, PartitionSet<TaskKey>>> check)
    {
        TestSeeds.Run(quick: 10, all: Seeds, seed =>
        {
            var random = new Random(seed);
            ConfiguredSubtopology[] parts =
            [
                .. Enumerable.Range(0, random.Next(1, 4)).Select(part => new ConfiguredSubtopology($"{part}", random.Next(1, 9), random.Next(2) == 0, ["t"], new Dictionary<string, int>())),
            ];
            var members = new Dictionary<string, TaskMember>();
            for (int change = 0; change < Changes; change++)
            {
                if (members.Count > 1 && random.Next(3) == 0)
                {
                    members.Remove(members.Keys.ElementAt(random.Next(members.Count)));
                }
                else
                {
                    string id = $"{random.Next(100)}-{change}";
                    members.Add(id, new TaskMember(id, $"p{random.Next(5)}", new Dictionary<string, string>(), PartitionSet<TaskKey>.Empty, (_, _) => 0));
                }

                var before = members.ToDictionary(member => member.Key, member => member.Value.Assigned);
                Assign(members, parts, standbys);
                try
                {
                    check([.. members.Values], parts, before);
                    var settled = members.ToDictionary(member => member.Key, member => member.Value.Assigned);
                    Assign(members, parts, standbys);
                    Assert.All(settled, member => Assert.Equal(member.Value, members[member.Key].Assigned));
                }
                catch (Exception error)
                {
                    throw new InvalidOperationException($"seed {seed}, change {change}: {error.Message}", error);
                }
            }
        });
    }

    private static void Assign(Dictionary<string, TaskMember> members, ConfiguredSubtopology[] parts, int standbys)
    {
        foreach ((string id, PartitionSet<TaskKey> assigned) in StickyTaskAssignor.Assign(members.Values, parts, new TaskAssignmentConfig(standbys, 2, 0, [])))
        {
            members[id] = members[id] with { Assigned = assigned };
        }
    }
}
