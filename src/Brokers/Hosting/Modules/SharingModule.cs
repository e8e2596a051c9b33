using Compat.Brokers.Configuration;
using Compat.Brokers.Peers;
using Compat.Brokers.Sharing;
using Compat.Client.Peers;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Shares.Delivery;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>Serves this broker's partitions to share groups.</summary>
internal sealed class SharingModule
{
    private const short DeadLetterVersion = 2;

    private readonly BrokerChannels _brokers;

    public SharingModule(NodeContext node, MetadataModule metadata, RequestModule requests, CoordinationModule coordination, PeerDirectory peers)
    {
        GroupConfigs configs = coordination.GroupConfigs;
        _brokers = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        TimeSpan timeout = node.Config.Brokers.RequestTimeout;
        DeadLetters = new DeadLetterQueue(requests.Lookup, configs, node.Settings, metadata.Channel, _brokers, timeout, node.Time, node.Logger<DeadLetterQueue>());
        bool HasDeadLetters() => metadata.Image.Features.LevelOf(FeatureCatalog.ShareVersion) >= DeadLetterVersion;
        var environment = new SharePartitionEnvironment(
            coordination.ShareStates, groupId => LimitsOf(configs.Of(groupId).Share, HasDeadLetters()), requests.Deadlines, DeadLetters, node.Time, node.Logger<SharePartition>());
        Partitions = new SharePartitions(environment, (groupId, partition) => StartOf(configs.Of(groupId).Share, partition, node.Time));
        Support = new ShareSupport(
            requests.Lookup,
            Partitions,
            new ShareSessions(node.Config.Groups.Share.MaxSessions, Partitions),
            groupId => configs.Of(groupId).Share.IsReadCommitted ? FetchIsolation.TransactionCommitted : FetchIsolation.HighWatermark);
        LogEnds = new LogEnds(requests.Lookup, _brokers, timeout);
        Leaders = new ShareLeaders(node.NodeId, () => metadata.Image, Support, peers, timeout, node.Time);
    }

    public SharePartitions Partitions { get; }

    public ShareSupport Support { get; }

    public ShareLeaders Leaders { get; }

    public LogEnds LogEnds { get; }

    public DeadLetterQueue DeadLetters { get; }

    public async Task StopAsync()
    {
        Partitions.Dispose();
        await Leaders.DisposeAsync();
        await _brokers.DisposeAsync();
    }

    private static DeliveryLimits LimitsOf(ShareGroupConfig config, bool hasDeadLetters) =>
        hasDeadLetters && config.DeadLetterTopic.Length > 0 ? config.Delivery with { HasDeadLetters = true } : config.Delivery;

    /// <summary>The start offset of a group that has never read the partition.</summary>
    private static long StartOf(ShareGroupConfig config, Partition partition, TimeProvider time)
    {
        PartitionLog log = partition.Log;
        long end = log.EndFor(FetchIsolation.HighWatermark);
        if (config.ResetDuration is { } ago)
        {
            // The duration may reach back before the Unix epoch.
            long since = Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - (long)ago.TotalMilliseconds);
            return log.OffsetForTimestamp(since) is { } found ? Math.Min(found.Offset, end) : end;
        }

        return config.OffsetReset == "earliest" ? log.LogStartOffset : end;
    }
}
