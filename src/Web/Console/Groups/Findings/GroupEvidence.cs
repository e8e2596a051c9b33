using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>All that the findings know of a group. They are pure functions of it.</summary>
internal sealed class GroupEvidence(GroupDetail group, GroupBacklogs backlogs, MemberActivities activities)
{
    private readonly Dictionary<TopicPartition, OffsetReport> _offsets = group.Report.Offsets
        .Where(stored => stored.Offset >= 0)
        .ToDictionary(stored => new TopicPartition(stored.Topic, stored.Partition));

    public GroupDetail Group => group;

    public GroupReport Report => group.Report;

    public long NowMs => group.NowMs;

    public GroupBacklogs Backlogs => backlogs;

    public MemberActivities Activities => activities;

    public static IEnumerable<TopicPartition> Flatten(List<ReportedPartitions> topics) =>
        topics.SelectMany(topic => topic.Indexes.Select(index => new TopicPartition(topic.Topic, index))).Distinct();

    public OffsetReport? OffsetOf(TopicPartition partition) => _offsets.GetValueOrDefault(partition);

    /// <summary>The offset among some partitions that has moved last; null if they have none.</summary>
    public OffsetReport? LastMoved(List<ReportedPartitions> partitions) =>
        Flatten(partitions).Select(OffsetOf).OfType<OffsetReport>().MaxBy(stored => stored.MovedMs);

    /// <summary>Whether one of some partitions has records that the group has not committed. Hidden topics do not count.</summary>
    public bool HasWork(List<ReportedPartitions> partitions) => Flatten(partitions)
        .Where(partition => group.Includes(partition.Topic))
        .Any(partition => OffsetOf(partition) is { } stored
            ? backlogs.LagOf(stored) > 0
            : backlogs.Of(partition) is { } log && log.End > log.Start);

    /// <summary>Whether a series of events may go on. Supervisors double their back-off, so the next gap may be twice the last.</summary>
    public bool Continues(long previousMs, long lastMs, long minQuietMs) =>
        NowMs - lastMs < Math.Max(minQuietMs, (lastMs - previousMs) * 5 / 2);
}
