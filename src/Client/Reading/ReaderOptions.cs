using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Reading;

/// <summary>How records are fetched.</summary>
public sealed record ReaderOptions
{
    // Later versions name topics by id only.
    private const short LastWithTopicNames = 12;

    /// <summary><c>isolation.level=read_committed</c>.</summary>
    public bool ReadCommitted { get; init; }

    /// <summary>
    /// <c>auto.offset.reset</c>: where to continue after an offset that is out of range, <see cref="OffsetRequests.Earliest"/> or <see cref="OffsetRequests.Latest"/>.
    /// With null, such an offset and a truncated log are errors.
    /// </summary>
    public long? ResetTo { get; init; } = OffsetRequests.Latest;

    /// <summary>Receives the partition and the offset that a reader leaves, because the log no longer has it.</summary>
    public Action<TopicPartition, long>? OnReset { get; init; }

    /// <summary><c>fetch.max.wait.ms</c>.</summary>
    public int MaxWaitMs { get; init; } = 500;

    /// <summary><c>fetch.min.bytes</c>.</summary>
    public int MinBytes { get; init; } = 1;

    /// <summary><c>fetch.max.bytes</c>. A reader holds at most two responses per leader.</summary>
    public int MaxBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary><c>max.partition.fetch.bytes</c>.</summary>
    public int MaxPartitionBytes { get; init; } = 1024 * 1024;

    /// <summary>Reads the options from Kafka's consumer settings.</summary>
    public static ReaderOptions From(ClientSettings settings)
    {
        var defaults = new ReaderOptions();
        return new ReaderOptions
        {
            ReadCommitted = settings.Choice("isolation.level", "read_uncommitted", "read_committed") == 1,
            ResetTo = settings.Choice("auto.offset.reset", "earliest", "none", "latest") switch { 0 => OffsetRequests.Earliest, 1 => null, _ => OffsetRequests.Latest },
            MaxWaitMs = (int)settings.Number("fetch.max.wait.ms", defaults.MaxWaitMs),
            MinBytes = (int)settings.Number("fetch.min.bytes", defaults.MinBytes),
            MaxBytes = (int)settings.Number("fetch.max.bytes", defaults.MaxBytes),
            MaxPartitionBytes = (int)settings.Number("max.partition.fetch.bytes", defaults.MaxPartitionBytes),
        };
    }

    /// <summary>The request for one partition, for a caller that needs single fetches instead of a <see cref="PartitionReader"/>.</summary>
    public PeerRequest<FetchResponse> RequestFor(KafkaClient client, TopicPartition partition, long offset) =>
        RequestFor(client, [new FetchPosition(partition, offset)]);

    /// <summary>The request for one partition, for a caller with a connection of its own.</summary>
    public PeerRequest<FetchResponse> RequestFor(TopicPartition partition, long offset, TimeSpan timeout)
    {
        FetchRequest request = Build([new FetchPosition(partition, offset)], LastWithTopicNames, rack: "");
        return PeerRequest.Of(request, timeout) with { MaxVersion = LastWithTopicNames };
    }

    /// <summary>The request for some partitions of one broker. With a rack, the response may name a replica instead of records.</summary>
    public PeerRequest<FetchResponse> RequestFor(
        KafkaClient client, IEnumerable<(TopicPartition Partition, long Offset)> offsets, string rack) =>
        RequestFor(client, offsets.Select(each => new FetchPosition(each.Partition, each.Offset)).ToList(), rack);

    internal PeerRequest<FetchResponse> RequestFor(KafkaClient client, IReadOnlyList<FetchPosition> positions, string rack = "")
    {
        PeerRequest<FetchResponse> request =
            client.Request(ApiKey.Fetch, version => Build(positions, version, rack), maxVersion: LastWithTopicNames);
        return request with { Timeout = request.Timeout + TimeSpan.FromMilliseconds(MaxWaitMs) };
    }

    private FetchRequest Build(IReadOnlyList<FetchPosition> positions, short version, string rack)
    {
        var request = new FetchRequest
        {
            MaxWaitMs = MaxWaitMs,
            MinBytes = MinBytes,
            MaxBytes = MaxBytes,
            IsolationLevel = (sbyte)(ReadCommitted ? 1 : 0),
            RackId = rack,
        };
        foreach (FetchPosition position in positions)
        {
            // The broker fills the response in this order, so only neighbours share a topic entry.
            if (request.Topics.LastOrDefault()?.Topic != position.Partition.Topic)
            {
                request.Topics.Add(new() { Topic = position.Partition.Topic });
            }

            request.Topics[^1].Partitions.Add(new()
            {
                Partition = position.Partition.Partition,
                FetchOffset = position.Offset,
                CurrentLeaderEpoch = position.LeaderEpoch,
                LastFetchedEpoch = version >= LastWithTopicNames ? position.LastEpoch : -1,
                PartitionMaxBytes = MaxPartitionBytes,
            });
        }

        return request;
    }
}
