using Compat.Coordination.Groups;
using Compat.Coordination.Shares.Delivery;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Views;

/// <summary>Groups as their coordinators report them, and the brokers whose groups are missing.</summary>
public sealed record GroupReports(List<ReportGroupsResponse.GroupReport> Groups, List<UnansweredBroker> Unanswered)
{
    /// <summary>The brokers with share groups that are reported without their offsets.</summary>
    public List<UnansweredBroker> WithoutShareOffsets { get; } = [];
}

/// <content>What the console reads about groups.</content>
public sealed partial class BrokerView
{
    /// <summary>Asks the coordinators of some groups, or all coordinators for no ids. A group that does not exist has no report.</summary>
    public async Task<GroupReports> ReadGroupsAsync(List<string> ids)
    {
        var reports = new GroupReports([], []);
        if (!_metadata.Image.Topics.TryGet(TopicName.ConsumerOffsets, out TopicImage? topic))
        {
            return reports;
        }

        HashSet<int> coordinators = [];
        for (int index = 0; index < (ids.Count > 0 ? ids.Count : topic.Partitions.Length); index++)
        {
            if (topic.Partition(ids.Count > 0 ? _local.Groups.PartitionFor(ids[index]) : index) is not { } partition)
            {
                continue;
            }

            if (partition.Leader >= 0)
            {
                coordinators.Add(partition.Leader);
            }
            else if (BlameForMissingLeader(partition) is var blamed && !reports.Unanswered.Exists(broker => broker.Id == blamed.Id))
            {
                reports.Unanswered.Add(blamed);
            }
        }

        using var deadline = new CancellationTokenSource(CoordinatorTimeout, _time);
        List<Task<List<ReportGroupsResponse.GroupReport>>> parts = [];
        foreach (int coordinator in coordinators)
        {
            var reader = new BrokerReader(coordinator, _local, _brokers, _foreignShares, CoordinatorTimeout, deadline.Token);
            parts.Add(reader.ReadReportsAsync(ids, reports, partitions => FindEndsAsync(partitions, prefersLeaders: true)));
        }

        // Two brokers may report a group that is moving between them.
        reports.Groups.AddRange((await Task.WhenAll(parts)).SelectMany(part => part).DistinctBy(group => group.Id));
        return reports;
    }

    /// <summary>The broker that coordinates a group; -1 if there is none.</summary>
    public int CoordinatorOf(string groupId) =>
        _metadata.Image.Topics.Partition(new TopicPartition(TopicName.ConsumerOffsets, _local.Groups.PartitionFor(groupId)))?.Leader ?? -1;

    /// <summary>A group's current settings.</summary>
    public GroupCoordinatorConfig ConfigOfGroup(string groupId) => _local.ConfigOfGroup(groupId);

    /// <summary>A record's delivery state in a share group; null if the group's state is unavailable. This broker must lead the partition.</summary>
    public async Task<RecordDelivery?> FindDeliveryAsync(string groupId, Partition partition, long offset)
    {
        try
        {
            return await _local.Shares.FindDeliveryAsync(groupId, partition, offset).WaitAsync(LeaderTimeout, _time);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private UnansweredBroker BlameForMissingLeader(PartitionRegistration partition) =>
        partition.Replicas.RemoveAll(_metadata.Image.Cluster.IsActive) is [var absent, ..]
            ? new UnansweredBroker(absent, "it is down, and no other broker has taken over its groups")
            : new UnansweredBroker(partition.Replicas[0], $"a partition of {TopicName.ConsumerOffsets} has no leader");
}
