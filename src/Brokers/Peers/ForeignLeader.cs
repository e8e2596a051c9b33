using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Peers;

/// <summary>A partition's offsets as consumers see them. They are valid only without an error.</summary>
public sealed record ForeignBounds(ErrorCode Error, long Start, long Stable, long End);

/// <summary>
/// Reads and writes the partitions that a foreign broker leads, with Kafka's requests and this broker's credentials. Callers check their
/// user's rights. A request without a response throws <see cref="KafkaException"/>.
/// </summary>
public sealed class ForeignLeader(BrokerChannels channels, int brokerId, TimeSpan timeout)
{
    private const short LastWithTopicNames = 12;
    private const short AllInSync = -1;

    private string? _silence;

    /// <summary>
    /// Whether one request without a response fails all later ones, so that a page waits once and not for each partition.
    /// </summary>
    public bool GivesUpAfterSilence { get; init; }

    /// <summary>The broker's id.</summary>
    public int Id => brokerId;

    /// <summary>The partitions of a topic that it leads.</summary>
    public IEnumerable<TopicPartition> PartitionsOf(TopicImage topic) => Enumerable.Range(0, topic.Partitions.Length)
        .Where(index => topic.Partitions[index].Leader == brokerId)
        .Select(index => new TopicPartition(topic.Name, index));

    /// <summary>A sentence for an error of this leader.</summary>
    public string Explain(ErrorCode error) => error is ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed
        ? $"Broker {brokerId} denies access to this broker's own user. Add that user to super.users there, or grant it the rights."
        : $"Broker {brokerId} answered: {error.Message()}";

    /// <summary>The bounds of some partitions. They are read from the lowest up, so they are in order although the logs grow.</summary>
    public async Task<Dictionary<TopicPartition, ForeignBounds>> ReadBoundsAsync(
        List<TopicPartition> partitions, CancellationToken cancellation)
    {
        var starts = await ListOffsetsAsync(partitions, OffsetRequests.Earliest, readCommitted: false, cancellation);
        var stables = await ListOffsetsAsync(partitions, OffsetRequests.Latest, readCommitted: true, cancellation);
        var ends = await ListOffsetsAsync(partitions, OffsetRequests.Latest, readCommitted: false, cancellation);
        return partitions.ToDictionary(partition => partition, partition =>
        {
            ErrorCode[] errors = [starts[partition].ErrorCode, stables[partition].ErrorCode, ends[partition].ErrorCode];
            ErrorCode error = Array.Find(errors, each => each != ErrorCode.None);
            return new ForeignBounds(error, starts[partition].Offset, stables[partition].Offset, ends[partition].Offset);
        });
    }

    /// <summary>The offset of a timestamp, with Kafka's special values; -1 if no record is that new. An error is thrown.</summary>
    public async Task<long> FindOffsetAsync(TopicPartition partition, long timestamp, CancellationToken cancellation)
    {
        var offsets = await ListOffsetsAsync([partition], timestamp, readCommitted: false, cancellation);
        ThrowIfError(offsets[partition].ErrorCode);
        return offsets[partition].Offset;
    }

    /// <summary>The bytes of some partitions on the leader's disks. An error is thrown.</summary>
    public async Task<Dictionary<TopicPartition, long>> ReadSizesAsync(List<TopicPartition> partitions, CancellationToken cancellation)
    {
        var request = new DescribeLogDirsRequest { Topics = [] };
        foreach (IGrouping<string, int> topic in partitions.GroupBy(each => each.Topic, each => each.Partition))
        {
            request.Topics.Add(new() { Topic = topic.Key, Partitions = [.. topic] });
        }

        DescribeLogDirsResponse response = await SendAsync(PeerRequest.Of(request, timeout), cancellation);
        ThrowIfError(response.ErrorCode);
        Dictionary<TopicPartition, long> sizes = [];
        foreach (DescribeLogDirsResponse.DescribeLogDirsTopic topic in response.Results.SelectMany(directory => directory.Topics))
        {
            foreach (DescribeLogDirsResponse.DescribeLogDirsPartition log in topic.Partitions.Where(each => !each.IsFutureKey))
            {
                sizes[new TopicPartition(topic.Name, log.PartitionIndex)] = log.PartitionSize;
            }
        }

        return sizes;
    }

    /// <summary>Reads at least one batch, if there is one. It does not wait for records. An error is thrown.</summary>
    public async Task<FetchResponse.PartitionData> FetchAsync(
        TopicPartition partition, long offset, int maxBytes, bool readCommitted, CancellationToken cancellation)
    {
        var options = new ReaderOptions
        {
            ReadCommitted = readCommitted,
            MaxWaitMs = 0,
            MinBytes = 0,
            MaxBytes = int.MaxValue,
            MaxPartitionBytes = maxBytes,
        };
        FetchResponse response = await SendAsync(options.RequestFor(partition, offset, timeout), cancellation);
        ThrowIfError(response.ErrorCode);
        if (response.Responses is not [{ Partitions: [{ PreferredReadReplica: < 0 } data] }])
        {
            throw new KafkaException(ErrorCode.ThrottlingQuotaExceeded, $"Broker {brokerId} throttled or redirected the fetch.");
        }

        ThrowIfError(data.ErrorCode);
        return data;
    }

    /// <summary>Writes one batch to all in-sync replicas, and returns its offset. An error is thrown.</summary>
    public async Task<long> ProduceAsync(TopicPartition partition, byte[] batch, CancellationToken cancellation)
    {
        var request = new ProduceRequest
        {
            Acks = AllInSync,
            TimeoutMs = (int)timeout.TotalMilliseconds,
            TopicData = [new() { Name = partition.Topic, PartitionData = [new() { Index = partition.Partition, Records = batch }] }],
        };
        ProduceResponse response = await SendAsync(PeerRequest.Of(request, timeout) with { MaxVersion = LastWithTopicNames }, cancellation);
        if (response.Responses is not [{ PartitionResponses: [var result] }])
        {
            throw new KafkaException(ErrorCode.UnknownServerError, $"The response of broker {brokerId} lacks {partition}.");
        }

        ThrowIfError(result.ErrorCode);
        return result.BaseOffset;
    }

    private async Task<Dictionary<TopicPartition, ListOffsetsResponse.ListOffsetsPartitionResponse>> ListOffsetsAsync(
        List<TopicPartition> partitions, long timestamp, bool readCommitted, CancellationToken cancellation)
    {
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            IsolationLevel = (sbyte)(readCommitted ? 1 : 0),
            TimeoutMs = (int)timeout.TotalMilliseconds,
            Topics = OffsetRequests.ListOffsetsTopics(partitions, timestamp, partition => partition),
        };
        ListOffsetsResponse response = await SendAsync(PeerRequest.Of(request, timeout), cancellation);
        var omitted = new ListOffsetsResponse.ListOffsetsPartitionResponse { ErrorCode = ErrorCode.UnknownServerError };
        var offsets = partitions.ToDictionary(partition => partition, _ => omitted);
        foreach (ListOffsetsResponse.ListOffsetsTopicResponse topic in response.Topics)
        {
            topic.Partitions.ForEach(each => offsets[new TopicPartition(topic.Name, each.PartitionIndex)] = each);
        }

        return offsets;
    }

    private void ThrowIfError(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new KafkaException(error, Explain(error));
        }
    }

    private async Task<TResponse> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        if (GivesUpAfterSilence && _silence is not null)
        {
            throw new KafkaException(ErrorCode.NetworkException, _silence);
        }

        // The response keeps its frame, which the garbage collector frees.
        PeerResult<TResponse> answer = await channels.SendAsync(brokerId, request, cancellation);
        if (!answer.IsAnswered)
        {
            _silence = $"Broker {brokerId} did not answer: {answer.Reason}.";
            throw new KafkaException(ErrorCode.NetworkException, _silence);
        }

        return answer.Response;
    }
}
