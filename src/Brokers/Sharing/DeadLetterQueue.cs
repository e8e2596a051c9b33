using System.Globalization;
using System.Text;
using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Client.Peers;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Sharing;

/// <summary>Writes the undeliverable records of share groups to their dead-letter topics (KIP-1191), with Kafka's headers.</summary>
internal sealed partial class DeadLetterQueue(
    PartitionLookup lookup,
    GroupConfigs configs,
    DynamicBrokerConfig broker,
    IControllerChannel controller,
    BrokerChannels brokers,
    TimeSpan timeout,
    TimeProvider time,
    ILogger<DeadLetterQueue> logger) : IDeadLetters
{
    private const short MinProduceVersion = 9;
    private const short AllInSync = -1;

    private long _failures;
    private long _written;

    // A repeated failure is logged only once, because writes are retried indefinitely.
    private volatile string? _lastFailure;

    /// <summary>Attempts that have failed.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    /// <summary>Records written.</summary>
    public long Written => Interlocked.Read(ref _written);

    /// <inheritdoc/>
    public async Task<bool> TryWriteAsync(SharePartitionId partition, long offset, int deliveryCount, bool isRejected, CancellationToken stopped)
    {
        ShareGroupConfig config = configs.Of(partition.GroupId).Share;
        if (config.DeadLetterTopic.Length == 0 || !lookup.Image.Topics.TryGet(partition.TopicId, out TopicImage? source))
        {
            // The group has disabled dead letters, or the source topic was deleted.
            return true;
        }

        string? problem = await FindProblemAsync(config.DeadLetterTopic, stopped).ConfigureAwait(false)
            ?? await TryWriteAsync(partition, source.Name, offset, deliveryCount, isRejected, config, stopped).ConfigureAwait(false);
        if (problem is null)
        {
            Interlocked.Increment(ref _written);
            _lastFailure = null;
            return true;
        }

        Interlocked.Increment(ref _failures);
        string failure = $"{partition.GroupId} {config.DeadLetterTopic} {problem}";
        if (failure != _lastFailure)
        {
            _lastFailure = failure;
            LogWriteFailed(partition.GroupId, new TopicPartition(source.Name, partition.Partition), offset, config.DeadLetterTopic, problem);
        }

        return false;
    }

    /// <summary>Writes the dead letter. Returns the problem, or null on success.</summary>
    private async Task<string?> TryWriteAsync(
        SharePartitionId partition, string topic, long offset, int deliveryCount, bool isRejected, ShareGroupConfig config, CancellationToken stopped)
    {
        // The copy needs the source partition. A retry or another leader may have it.
        ErrorCode unreadable = lookup.Find(partition.TopicId, partition.Partition, out Partition? led);
        if (config.CopiesDeadLetters && unreadable != ErrorCode.None)
        {
            return unreadable.Message();
        }

        Partition? source = config.CopiesDeadLetters ? led : null;
        long nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        long timestamp = led is null ? nowMs : ChooseTimestamp(led, offset, nowMs);
        byte[] batch;
        try
        {
            batch = Encode(partition, topic, source, offset, deliveryCount, isRejected, timestamp, config);
        }
        catch (Exception e) when (e is IOException or WireFormatException)
        {
            return $"the record cannot be read: {e.Message}";
        }

        ErrorCode error = await WriteAsync(config.DeadLetterTopic, partition.Partition, batch, stopped).ConfigureAwait(false);
        if (error == ErrorCode.InvalidTimestamp && timestamp != nowMs)
        {
            // The dead-letter topic has a stricter message.timestamp.after.max.ms than the source.
            timestamp = nowMs;
            batch = Encode(partition, topic, source, offset, deliveryCount, isRejected, timestamp, config);
            error = await WriteAsync(config.DeadLetterTopic, partition.Partition, batch, stopped).ConfigureAwait(false);
        }

        if (source is not null && error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge)
        {
            // The write could never succeed, and the group would stall once enough records follow it. The source topic still has the record.
            LogTooLarge(partition.GroupId, new TopicPartition(topic, partition.Partition), offset, config.DeadLetterTopic);
            batch = Encode(partition, topic, source: null, offset, deliveryCount, isRejected, timestamp, config);
            error = await WriteAsync(config.DeadLetterTopic, partition.Partition, batch, stopped).ConfigureAwait(false);
        }

        return error == ErrorCode.None ? null : error.Message();
    }

    /// <summary>
    /// The current time, or the time of the record's batch if that is slightly later. Redrive takes a record that is newer than its dead letter
    /// for one of a recreated topic.
    /// </summary>
    private static long ChooseTimestamp(Partition source, long offset, long nowMs)
    {
        try
        {
            using LogReadResult read = source.Log.Read(offset, 1, FetchIsolation.LogEnd, minOneBatch: true);
            if (read.Records.Source is not { Size: >= RecordBatch.HeaderSize } records)
            {
                return nowMs;
            }

            Span<byte> header = stackalloc byte[RecordBatch.HeaderSize];
            records.Read(0, header);
            long written = RecordBatchHeader.Read(header).MaxTimestamp;
            return written > nowMs && written <= nowMs + DeadLetterTimes.ClockSkewMs ? written : nowMs;
        }
        catch (IOException)
        {
            // A dead letter without a copy does not need the record.
            return nowMs;
        }
    }

    private static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));

    /// <summary>Why the topic cannot take dead letters, or null. It creates a missing topic if that is allowed.</summary>
    private async Task<string?> FindProblemAsync(string topic, CancellationToken stopped)
    {
        ShareGroupConfig shares = broker.Current.Groups.Share;
        if (!ShareGroupConfig.HasDeadLetterPrefix(topic, shares.DeadLetterPrefix))
        {
            return $"its name does not begin with '{shares.DeadLetterPrefix}'; choose another topic or change errors.deadletterqueue.topic.name.prefix";
        }

        if (!lookup.Image.Topics.TryGet(topic, out _))
        {
            if (!shares.CreatesDeadLetterTopics)
            {
                return "there is no such topic, and errors.deadletterqueue.auto.create.topics.enable is off";
            }

            using PeerResult<CreateTopicsResponse> created = await controller.SendAsync(
                PeerRequest.Of(
                    new CreateTopicsRequest
                    {
                        Topics =
                        [
                            new()
                            {
                                Name = topic,
                                NumPartitions = -1,
                                ReplicationFactor = -1,
                                Configs = [new() { Name = LogConfig.DeadLettersSetting, Value = "true" }],
                            },
                        ],
                    },
                    timeout),
                stopped).ConfigureAwait(false);
            return created.IsAnswered && created.Response.Topics[0] is { ErrorCode: not (ErrorCode.None or ErrorCode.TopicAlreadyExists) } refused
                ? $"the topic cannot be created: {refused.ErrorMessage ?? refused.ErrorCode.Message()}"
                : "it is being created";
        }

        return lookup.Image.Configs.Of(ConfigResource.Topic(topic)).TryGetValue(LogConfig.DeadLettersSetting, out string? isEnabled)
            && bool.TryParse(isEnabled, out bool enabled) && enabled
            ? null
            : $"the topic does not have {LogConfig.DeadLettersSetting}=true";
    }

    private static byte[] Encode(
        SharePartitionId partition, string topic, Partition? source, long offset, int deliveryCount, bool isRejected, long timestamp, ShareGroupConfig config)
    {
        List<RecordHeader> headers =
        [
            Header("__dlq.errors.topic", topic),
            Header("__dlq.errors.partition", partition.Partition.ToString(CultureInfo.InvariantCulture)),
            Header("__dlq.errors.offset", offset.ToString(CultureInfo.InvariantCulture)),
            Header("__dlq.errors.group", partition.GroupId),
            Header("__dlq.errors.delivery.count", deliveryCount.ToString(CultureInfo.InvariantCulture)),
            Header("__dlq.errors.message", isRejected ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."),
        ];
        return (source is null ? null : Copy(source, offset, timestamp, config, headers)) ?? Build(timestamp, null, null, headers, Compression.None);
    }

    private static byte[] Build(long timestamp, byte[]? key, byte[]? value, List<RecordHeader> headers, Compression compression)
    {
        using var builder = new RecordBatchBuilder { Compression = compression };
        builder.Append(timestamp, key, value, [.. headers]);
        return builder.Build();
    }

    /// <summary>A dead letter with a copy of the record; null if the log no longer has the record.</summary>
    /// <exception cref="IOException">The device fails, or the record is damaged and may still be healed.</exception>
    private static byte[]? Copy(Partition source, long offset, long timestamp, ShareGroupConfig config, List<RecordHeader> headers)
    {
        // The record was delivered, so it is committed even if a new leader's high watermark is still below it.
        using LogReadResult read = source.Log.Read(offset, 1, FetchIsolation.LogEnd, minOneBatch: true);
        if (read.ErrorCode == ErrorCode.KafkaStorageError || (read.DamagedOffsets is not null && !source.Log.Damage.IsFinal))
        {
            throw new IOException(read.ErrorCode.Message());
        }

        if (read.Records.Size == 0)
        {
            return null;
        }

        RecordBatch batch = new(read.Records.Memory);
        if (!batch.IsCrcValid())
        {
            // The copy would give the changed bytes a valid checksum. The next attempt gets the log's verdict.
            source.Log.Damage.Suspect(offset);
            throw new IOException(ErrorCode.CorruptMessage.Message());
        }

        foreach (Record record in batch.Records())
        {
            if (record.Offset != offset)
            {
                continue;
            }

            if (config.KeepsDeadLetters)
            {
                timestamp = record.Timestamp;
                var own = new List<RecordHeader>();
                foreach (RecordHeaderView header in record.Headers)
                {
                    own.Add(header.ToHeader());
                }

                headers.InsertRange(0, own);
            }

            // The source's codec is kept, because a topic's size limit applies to the compressed batch.
            return Build(
                timestamp, record.IsKeyNull ? null : record.Key.ToArray(), record.IsValueNull ? null : record.Value.ToArray(), headers, Compression.Of(batch.CompressionType));
        }

        return null;
    }

    private async Task<ErrorCode> WriteAsync(string topic, int sourcePartition, byte[] batch, CancellationToken stopped)
    {
        if (!lookup.Image.Topics.TryGet(topic, out TopicImage? target))
        {
            return ErrorCode.UnknownTopicOrPartition;
        }

        int index = sourcePartition % target.Partitions.Length;
        if (lookup.Find(topic, index, out Partition? here) == ErrorCode.None)
        {
            AppendResult result = here!.AppendAsLeader(batch, AllInSync, AppendOrigin.Client);
            return result.ErrorCode != ErrorCode.None ? result.ErrorCode
                : await here.WaitUntilCommittedAsync(result.LastOffset + 1, result.LeaderEpoch, timeout, stopped).ConfigureAwait(false);
        }

        using PeerResult<ProduceResponse> answer = await brokers.SendAsync(
            target.Partitions[index].Leader,
            PeerRequest.From(ApiKey.Produce, MinProduceVersion, timeout, _ => new ProduceRequest
            {
                Acks = AllInSync,
                TimeoutMs = (int)timeout.TotalMilliseconds,

                // From version 13, a topic is named by its id.
                TopicData = [new() { Name = topic, TopicId = target.Id, PartitionData = [new() { Index = index, Records = batch }] }],
            }),
            stopped).ConfigureAwait(false);
        return answer.IsAnswered ? answer.Response.Responses[0].PartitionResponses[0].ErrorCode : ErrorCode.NetworkException;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Share group {Group} cannot write the dead letter for {Partition} offset {Offset} to {Topic}: {Problem}. The write will be retried.")]
    private partial void LogWriteFailed(string group, TopicPartition partition, long offset, string topic, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Share group {Group} cannot copy {Partition} offset {Offset}, which is too large for {Topic}. Its dead letter has only the record's position.")]
    private partial void LogTooLarge(string group, TopicPartition partition, long offset, string topic);
}
