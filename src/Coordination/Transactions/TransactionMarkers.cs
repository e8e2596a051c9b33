using Compat.Client.Peers;
using Compat.Coordination.Runtime;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Marker = Compat.Wire.Messages.WriteTxnMarkersRequest.WritableTxnMarker;

namespace Compat.Coordination.Transactions;

/// <summary>Appends the marker of a transaction to a partition that this broker leads, and waits until it is committed.</summary>
public delegate Task<ErrorCode> AppendMarker(TopicPartition partition, TransactionEnd end, CancellationToken cancellation);

/// <summary>Writes markers to local partitions directly, and to remote ones with WriteTxnMarkers.</summary>
/// <param name="nodeId">node.id of this broker.</param>
/// <param name="metadata">The cluster's metadata.</param>
/// <param name="append">Writes a marker to a local partition.</param>
/// <param name="brokers">The other brokers.</param>
/// <param name="requestTimeout">The timeout of a request to another broker.</param>
/// <param name="time">The clock for the retry backoff.</param>
/// <param name="logger">The log.</param>
public sealed partial class TransactionMarkers(
    int nodeId, MetadataLoader metadata, AppendMarker append, BrokerChannels brokers, TimeSpan requestTimeout, TimeProvider time, ILogger logger) : ITransactionMarkers
{
    private const short VersionWithTransactionVersion = 2;

    private readonly RequestBatcher<(TransactionEnd End, TopicPartition[] Partitions), ErrorCode[]> _requests =
        new(marker => marker.Partitions.Length, (brokerId, markers) => SendAsync(brokers, requestTimeout, brokerId, markers));
    private int _withoutLeader;

    /// <summary>The markers that wait for their partition to have a leader.</summary>
    public int WithoutLeader => Volatile.Read(ref _withoutLeader);

    private static Backoff Retries => Backoff.FromMilliseconds(10, 1_000);

    /// <inheritdoc/>
    public async Task WriteAsync(
        TransactionEnd end, IReadOnlyCollection<TopicPartition> partitions, Action<TopicPartition> onWritten, CancellationToken cancellation)
    {
        IReadOnlyCollection<TopicPartition> left = partitions;
        for (int attempt = 0; ; attempt++)
        {
            left = await TryWriteAsync(end, left, attempt, onWritten, cancellation).ConfigureAwait(false);
            if (left.Count == 0)
            {
                return;
            }

            TimeSpan pause = Retries.After(attempt + 1);
            int withoutLeader = left.Count(partition => metadata.Image.Topics.Partition(partition) is { Leader: < 0 });
            Interlocked.Add(ref _withoutLeader, withoutLeader);
            try
            {
                await Task.Delay(pause, time, cancellation).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Add(ref _withoutLeader, -withoutLeader);
            }
        }
    }

    /// <summary>Writes a marker to each partition that has a leader, and returns the partitions that still lack it.</summary>
    private async Task<IReadOnlyCollection<TopicPartition>> TryWriteAsync(
        TransactionEnd end, IReadOnlyCollection<TopicPartition> partitions, int attempt, Action<TopicPartition> onWritten, CancellationToken cancellation)
    {
        TopicsImage topics = metadata.Image.Topics;
        var left = new List<TopicPartition>();
        var asked = new List<Task<List<TopicPartition>>>();

        // A partition that is not in the image was deleted.
        foreach (IGrouping<int, TopicPartition> leader in partitions
            .Where(partition => topics.Partition(partition) is not null)
            .GroupBy(partition => topics.Partition(partition)!.Leader))
        {
            if (leader.Key < 0)
            {
                left.AddRange(leader);
                continue;
            }

            TopicPartition[] led = [.. leader];
            asked.Add(RefusedOfAsync(led, leader.Key == nodeId ? AppendAsync(end, led, cancellation) : _requests.SendAsync(leader.Key, (end, led))));
        }

        foreach (Task<List<TopicPartition>> refused in asked)
        {
            left.AddRange(await refused.WaitAsync(cancellation).ConfigureAwait(false));
        }

        return left;

        // Each leader has its own task, so a hanging leader does not hide the progress of the others.
        async Task<List<TopicPartition>> RefusedOfAsync(TopicPartition[] led, Task<ErrorCode[]> results)
        {
            ErrorCode[] errors = await results.ConfigureAwait(false);
            var refused = new List<TopicPartition>();
            for (int i = 0; i < led.Length; i++)
            {
                if (IsWritten(errors[i], end, led[i], attempt))
                {
                    onWritten(led[i]);
                }
                else
                {
                    refused.Add(led[i]);
                }
            }

            return refused;
        }
    }

    private bool IsWritten(ErrorCode error, in TransactionEnd end, TopicPartition partition, int attempt)
    {
        switch (error)
        {
            case ErrorCode.None:
                return true;
            case ErrorCode.InvalidProducerEpoch:
                // The partition has a later epoch, which the producer gets only after this transaction. So an administrator has ended it.
                LogAlreadyEnded(partition, end.ProducerId, end.ProducerEpoch);
                return true;
            default:
                if (attempt == 0)
                {
                    LogRefused(partition, end.ProducerId, error);
                }

                return false;
        }
    }

    private Task<ErrorCode[]> AppendAsync(TransactionEnd end, TopicPartition[] partitions, CancellationToken cancellation) =>
        Task.WhenAll(partitions.Select(partition => append(partition, end, cancellation)));

    private static async Task<IReadOnlyList<ErrorCode[]>> SendAsync(
        BrokerChannels brokers, TimeSpan requestTimeout, int brokerId, IReadOnlyList<(TransactionEnd End, TopicPartition[] Partitions)> markers)
    {
        using PeerResult<WriteTxnMarkersResponse> answer = await brokers.SendAsync(
            brokerId,
            PeerRequest.From(ApiKey.WriteTxnMarkers, 1, requestTimeout, version => new WriteTxnMarkersRequest
            {
                Markers = [.. markers.Select(marker => ToWire(marker.End, marker.Partitions, version))],
            })).ConfigureAwait(false);
        return [.. markers.Select(marker => answer.IsAnswered ? ErrorsOf(answer.Response, marker) : Failed(marker.Partitions))];
    }

    private static Marker ToWire(in TransactionEnd end, TopicPartition[] partitions, short version) => new()
    {
        ProducerId = end.ProducerId,
        ProducerEpoch = end.ProducerEpoch,
        TransactionResult = end.IsCommitted,
        CoordinatorEpoch = end.CoordinatorEpoch,
        TransactionVersion = version >= VersionWithTransactionVersion ? (sbyte)end.TransactionVersion : (sbyte)0,
        Topics =
        [
            .. partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                .Select(topic => new WriteTxnMarkersRequest.WritableTxnMarkerTopic { Name = topic.Key, PartitionIndexes = [.. topic] }),
        ],
    };

    private static ErrorCode[] Failed(TopicPartition[] partitions) => [.. partitions.Select(_ => ErrorCode.NetworkException)];

    private static ErrorCode[] ErrorsOf(WriteTxnMarkersResponse response, (TransactionEnd End, TopicPartition[] Partitions) marker)
    {
        // A request may contain a marker twice if its shard was reloaded in between. An error of either causes a retry.
        ILookup<TopicPartition, ErrorCode> errors = response.Markers
            .Where(result => result.ProducerId == marker.End.ProducerId)
            .SelectMany(result => result.Topics)
            .SelectMany(topic => topic.Partitions.Select(partition => (Partition: new TopicPartition(topic.Name, partition.PartitionIndex), partition.ErrorCode)))
            .ToLookup(result => result.Partition, result => result.ErrorCode);
        return [.. marker.Partitions.Select(partition => errors[partition].DefaultIfEmpty(ErrorCode.UnknownServerError).FirstOrDefault(error => error != ErrorCode.None))];
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The transaction of producer {ProducerId} has already ended in {Partition}; skipping the marker of epoch {ProducerEpoch}")]
    private partial void LogAlreadyEnded(TopicPartition partition, long producerId, short producerEpoch);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Retrying the transaction marker of producer {ProducerId} for {Partition} after {Error}")]
    private partial void LogRefused(TopicPartition partition, long producerId, ErrorCode error);
}
