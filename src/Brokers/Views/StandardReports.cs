using Compat.Client.Admin;
using Compat.Coordination.Groups.Common;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Brokers.Views;

/// <summary>Builds group reports from what Kafka's own requests tell. Those have no deadlines, heartbeats or commit times.</summary>
internal static class StandardReports
{
    public static async Task<List<GroupReport>> CreateAsync(
        List<GroupView> groups, Func<IEnumerable<TopicPartition>, Task<PartitionEnds>> findEnds)
    {
        IEnumerable<OffsetView> withLag = groups.SelectMany(group => group.Offsets).Where(offset => offset.Lag is not null);
        PartitionEnds ends = await findEnds(withLag.Select(offset => offset.Partition));
        return groups.ConvertAll(group => new GroupReport
        {
            Id = group.Id,
            Type = group.Type,
            State = group.State,
            Protocol = group.Protocol,
            Assignor = group.Assignor ?? "",
            Epoch = group.Epoch ?? -1,
            Topics = [.. group.Members.SelectMany(member => member.Assignment).Select(partition => partition.Topic).Distinct()],
            Members = [.. group.Members.Select(member => Report(group, member))],
            Offsets = [.. group.Offsets.Select(offset => Report(offset, ends))],
        });
    }

    private static MemberReport Report(GroupView group, MemberView member) => new()
    {
        Id = member.MemberId,
        InstanceId = member.InstanceId,
        ClientId = member.ClientId,
        Host = member.Host,
        Step = group.State is "PreparingRebalance" or "CompletingRebalance" ? MemberSteps.Waits : MemberSteps.Settled,
        Holds = Report(member.Assignment),
        Target = Report(member.TargetAssignment),
    };

    private static List<ReportedPartitions> Report(IEnumerable<TopicPartition> partitions) =>
    [
        .. partitions.GroupBy(each => each.Topic, each => each.Partition)
            .Select(topic => new ReportedPartitions { Topic = topic.Key, Indexes = [.. topic] }),
    ];

    private static OffsetReport Report(OffsetView offset, PartitionEnds ends)
    {
        // A share group's lag leaves out the finished records.
        long finished = (ends.LagOf(offset.Partition, offset.Offset) - offset.Lag) ?? 0;
        return new OffsetReport
        {
            Topic = offset.Partition.Topic,
            Partition = offset.Partition.Partition,
            Offset = offset.Offset,
            Finished = (int)Math.Clamp(finished, 0, int.MaxValue),
        };
    }
}
