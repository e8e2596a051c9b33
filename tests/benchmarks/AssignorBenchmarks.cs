using BenchmarkDotNet.Attributes;
using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Benchmarks.Tests;

/// <summary>A group of 1,000 members reads 100 topics with 100 partitions each, in three racks with a replica in two of them.</summary>
[MemoryDiagnoser]
public class AssignorBenchmarks
{
    private const int MemberCount = 1000;
    private const int TopicCount = 100;
    private const int PartitionCount = 100;

    private static readonly string[] Racks = ["a", "b", "c"];

    private readonly Topics _topics = new();
    private MemberSpec[] _new = null!;
    private MemberSpec[] _joined = null!;
    private MemberSpec[] _mixed = null!;

    [GlobalSetup]
    public void Start()
    {
        Uuid[] topics = [.. Enumerable.Range(1, TopicCount).Select(topic => new Uuid(1, (ulong)topic))];
        _new = [.. Enumerable.Range(0, MemberCount).Select(member => Member(member, topics))];
        _joined = WithAssignment(_new);
        _mixed = WithAssignment([.. Enumerable.Range(0, MemberCount).Select(member => Member(member, topics[(member % 10)..]))]);
    }

    [Benchmark, Allocates(3_000_000)]
    public long AssignToNewMembers() => new UniformAssignor().Assign(_new, _topics).Count;

    [Benchmark, Allocates(3_000_000)]
    public long AssignAfterAJoinAndALeave() => new UniformAssignor().Assign(_joined, _topics).Count;

    [Benchmark, Allocates(12_000_000)]
    public long AssignMixedSubscriptions() => new UniformAssignor().Assign(_mixed, _topics).Count;

    [Benchmark, Allocates(4_000_000)]
    public long AssignRanges() => new RangeAssignor().Assign(_joined, _topics).Count;

    private static MemberSpec Member(int member, Uuid[] topics) =>
        new($"member-{member:0000}", null, Racks[member % Racks.Length], topics, PartitionSet<Uuid>.Empty);

    // As it is after one member has left and another has joined.
    private MemberSpec[] WithAssignment(MemberSpec[] group)
    {
        Dictionary<string, PartitionSet<Uuid>> assignment = new UniformAssignor().Assign(group, _topics);
        return [.. group.Select((member, index) => index == 0 ? member : member with { Assigned = assignment[member.MemberId] })];
    }

    private sealed class Topics : ITopicDescriptions
    {
        private static readonly string[][] Replicas = [["a", "b"], ["b", "c"], ["c", "a"]];

        public int PartitionCount(Uuid topicId) => AssignorBenchmarks.PartitionCount;

        public IReadOnlyList<string> Racks(Uuid topicId, int partition) => Replicas[partition % Replicas.Length];
    }
}
