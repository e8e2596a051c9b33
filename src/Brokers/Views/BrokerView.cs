using Compat.Brokers.Peers;
using Compat.Brokers.Sharing;
using Compat.Client.Admin;
using Compat.Coordination.Groups;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Views;

/// <summary>The read model of a cluster. It reads this node's state directly, and asks the other brokers for the rest.</summary>
public sealed partial class BrokerView
{
    /// <summary>How long the leaders of partitions have to report their ends. It is short, because a scrape waits for it if a leader hangs.</summary>
    internal static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long the brokers have to report their groups, transactions and clients.</summary>
    internal static readonly TimeSpan CoordinatorTimeout = TimeSpan.FromSeconds(2);

    private readonly MetadataLoader _metadata;
    private readonly PartitionRegistry _partitions;
    private readonly LocalSources _local;
    private readonly PeerClient _brokers;
    private readonly ForeignShareOffsets _foreignShares;
    private readonly LogEnds _ends;
    private readonly TimeProvider _time;

    internal BrokerView(
        MetadataLoader metadata,
        PartitionRegistry partitions,
        LocalSources local,
        PeerClient brokers,
        ForeignShareOffsets foreignShares,
        LogEnds ends,
        TimeProvider time)
    {
        _metadata = metadata;
        _partitions = partitions;
        _local = local;
        _brokers = brokers;
        _foreignShares = foreignShares;
        _ends = ends;
        _time = time;
    }

    /// <summary>Asks all brokers in parallel. A broker that fails or misses the deadline is named in the result, which has everything else.</summary>
    public async Task<ClusterOverview> ReadClusterAsync()
    {
        using var deadline = new CancellationTokenSource(CoordinatorTimeout, _time);
        ClusterOverview[] parts = await Task.WhenAll(_metadata.Image.Cluster.Brokers.Values.OrderBy(broker => broker.Id).Select(broker => broker.Fenced
            ? Task.FromResult(new ClusterOverview([], [], [], [new UnansweredBroker(broker.Id, "it is fenced")]))
            : new BrokerReader(broker.Id, _local, _brokers, _foreignShares, CoordinatorTimeout, deadline.Token).ReadAsync()));

        // Two brokers may report a group or transaction that is moving between them.
        GroupView[] groups = [.. parts.SelectMany(part => part.Groups).DistinctBy(group => group.Id).OrderBy(group => group.Id, StringComparer.Ordinal)];
        PartitionEnds ends = await FindEndsAsync(groups.Where(HasCommits).SelectMany(group => group.Offsets).Select(offset => offset.Partition));
        return new ClusterOverview(
            [.. groups.Select(group => HasCommits(group) ? group with { Offsets = [.. group.Offsets.Select(WithLag)] } : group)],
            [.. parts.SelectMany(part => part.Transactions).DistinctBy(transaction => transaction.Id).OrderBy(transaction => transaction.Id, StringComparer.Ordinal)],
            [.. parts.SelectMany(part => part.Clients).OrderBy(client => client.ClientId, StringComparer.Ordinal)],
            [.. parts.SelectMany(part => part.Unanswered)]);

        // A share group's lag also depends on its acknowledged records, so its coordinator computes it.
        static bool HasCommits(GroupView group) => group.Type != GroupView.Share;

        OffsetView WithLag(OffsetView offset) => offset with { Lag = ends.LagOf(offset.Partition, offset.Offset) };
    }

    /// <summary>Reads the metadata and what this node owns. It asks other brokers only for what the lag of its groups depends on.</summary>
    internal async Task<ClusterState> ReadAsync()
    {
        GroupCoordinatorSnapshot groups = await _local.Groups.SnapshotAsync();
        Task<GroupPartitionValue[][]> readingShares = Task.WhenAll(
            groups.Groups.Where(group => group.GroupType == GroupView.Share).Select(group => ReadShareLagsAsync(group.GroupId)));
        PartitionEnds ends = await FindEndsAsync(groups.Offsets.Select(offset => offset.TopicPartition));
        IReadOnlyDictionary<string, int> transactions = await _local.Transactions.CountAsync();
        GroupPartitionValue[] shareLags = [.. (await readingShares).SelectMany(lags => lags)];
        return new ClusterState(_local.NodeId, _metadata.Image, _partitions) { Groups = groups, Ends = ends, ShareLags = shareLags, Transactions = transactions };
    }

    /// <summary>Returns the lag in each partition that a share group has begun to read, or nothing after a timeout.</summary>
    private async Task<GroupPartitionValue[]> ReadShareLagsAsync(string groupId)
    {
        try
        {
            var described = await _local.DescribeShareOffsets(new() { GroupId = groupId, Topics = null }).WaitAsync(CoordinatorTimeout, _time);
            return
            [
                .. described.Topics.SelectMany(topic => topic.Partitions
                    .Where(each => each.StartOffset >= 0 || each.ErrorCode != ErrorCode.None)
                    .Select(each => new GroupPartitionValue(groupId, topic.TopicName, each.PartitionIndex, each is { ErrorCode: ErrorCode.None, Lag: >= 0 } ? each.Lag : null))),
            ];
        }
        catch (TimeoutException)
        {
            return [];
        }
    }

    /// <summary>A local replica in the ISR knows its partition's end, even as a follower. The leaders of the other partitions are asked.</summary>
    /// <param name="partitions">The partitions.</param>
    /// <param name="prefersLeaders">Whether a follower's end, which may be a fetch behind, counts only if the leader does not answer.</param>
    public async Task<PartitionEnds> FindEndsAsync(IEnumerable<TopicPartition> partitions, bool prefersLeaders = false)
    {
        Dictionary<TopicPartition, long> ends = [];
        List<(Uuid TopicId, int Partition)> remote = [];
        foreach (TopicPartition partition in new HashSet<TopicPartition>(partitions))
        {
            if (_partitions.TryGet(partition, out Partition? replica))
            {
                ends[partition] = replica.Log.EndFor(FetchIsolation.HighWatermark);
            }

            bool isKnown = replica is not null && (replica.IsLeader || (!prefersLeaders && replica.Registration.Isr.Contains(_local.NodeId)));
            if (!isKnown && _metadata.Image.Topics.TryGet(partition.Topic, out TopicImage? topic))
            {
                remote.Add((topic.Id, partition.Partition));
            }
        }

        foreach ((TopicPartition partition, long end) in await _ends.FindAsync(remote))
        {
            ends[partition] = end;
        }

        return new PartitionEnds(ends);
    }
}

/// <summary>The ends of partitions as consumers see them.</summary>
public sealed class PartitionEnds(Dictionary<TopicPartition, long> ends)
{
    /// <summary>The end of a partition; null if the partition is deleted or its leader did not answer.</summary>
    public long? EndOf(TopicPartition partition) => ends.TryGetValue(partition, out long end) ? end : null;

    /// <summary>The records between an offset and the end; null if the partition is deleted or its leader did not answer.</summary>
    public long? LagOf(TopicPartition partition, long offset) => ends.TryGetValue(partition, out long end) ? Math.Max(0, end - offset) : null;
}
