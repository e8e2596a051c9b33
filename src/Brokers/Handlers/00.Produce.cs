using System.Runtime.InteropServices;
using Compat.Brokers.Clients;
using Compat.Brokers.Cluster;
using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Log;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Handlers;

/// <summary>
/// Produce: appends one record batch to each partition. acks 0: no response, and an error closes the connection; 1: responds once the batch
/// is written, and flushed if flush.messages requires it; -1: once it is committed. Before v3, messages of magic 0 and 1 are
/// converted to a batch. v7 allows zstd, v8 adds the errors of single records (KIP-467), v10 the new leader (KIP-951),
/// v11 knows TRANSACTION_ABORTABLE, v12 adds a partition to the transaction by writing to it (KIP-890), v13 names topics by id (KIP-516).
/// </summary>
internal sealed class ProduceHandler(PartitionLookup partitions, TransactionGate transactions, BurstWork deferredWork, TimestampWarnings timestamps)
    : ApiHandler<ProduceRequest, ProduceResponse>(ProduceRequest.UpToV13)
{
    /// <summary>Kafka's own admin client may write to internal topics.</summary>
    private const string AdminClientId = "__admin_client";

    private const short FirstWithOnlyBatches = 3;
    private const short FirstWithTopicIds = 13;

    private readonly TransactionalProduce _transactions = new(partitions, transactions);

    /// <summary>
    /// Producers have several requests in flight. Records are appended in arrival order before any wait, and a response covers
    /// only its own records. So only the waits for replication and flushes overlap.
    /// </summary>
    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => earlier is ProduceHandler;

    public override ValueTask<ProduceResponse?> HandleAsync(ProduceRequest request, RequestContext context)
    {
        Task before = context.Connection.LastProduce;
        return request.TransactionalId is null && before.IsCompleted ? Append(request, context, null) : EnterAsync(request, context, before);
    }

    internal override void OnRefused(object request, ErrorCode error)
    {
        foreach (ProduceRequest.TopicProduceData topic in ((ProduceRequest)request).TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                partitions.NoteRefused(topic.Name, topic.TopicId, data.Index, data.Records.Memory.Span, error);
            }
        }
    }

    /// <summary>Appends after the connection's earlier requests have appended and the transaction coordinator has confirmed the partitions.</summary>
    private async ValueTask<ProduceResponse?> EnterAsync(ProduceRequest request, RequestContext context, Task before)
    {
        var appended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        context.Connection.LastProduce = appended.Task;
        ValueTask<ProduceResponse?> answer;
        try
        {
            await before;
            answer = Append(
                request, context, request.TransactionalId is null ? null : await _transactions.EnterAsync(request, context));
        }
        finally
        {
            appended.SetResult();
        }

        return await answer;
    }

    private ValueTask<ProduceResponse?> Append(
        ProduceRequest request, RequestContext context, Dictionary<Partition, ErrorCode>? entered)
    {
        var append = new ProduceAppend(request.Acks, partitions, context);
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            var results = new ProduceResponse.TopicProduceResponse
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
                PartitionResponses = new(topic.PartitionData.Count),
            };
            append.Response.Responses.Add(results);
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                ProduceResponse.PartitionProduceResponse result = Append(request, topic, data, context, append, entered);
                result.ErrorCode = append.ForClient(result.ErrorCode);
                results.PartitionResponses.Add(result);
            }
        }

        // The records are in their logs. While the response waits for followers, the next request reuses this buffer from the processor's cache.
        if (context.Observer is not { ReadsFrame: true })
        {
            context.ReleaseFrame();
        }

        return request.Acks switch
        {
            0 => CompleteWithoutResponse(append.Response, context),
            _ => append.WaitAsync(TimeSpan.FromMilliseconds(Math.Max(request.TimeoutMs, 0)), deferredWork, context.ConnectionClosed),
        };
    }

    private ProduceResponse.PartitionProduceResponse Append(
        ProduceRequest request,
        ProduceRequest.TopicProduceData topic,
        ProduceRequest.PartitionProduceData data,
        RequestContext context,
        ProduceAppend append,
        Dictionary<Partition, ErrorCode>? entered)
    {
        ErrorCode found = context.ApiVersion >= FirstWithTopicIds
            ? partitions.Find(topic.TopicId, data.Index, out Partition? partition)
            : partitions.Find(topic.Name, data.Index, out partition);
        if (found is not (ErrorCode.None or ErrorCode.NotLeaderOrFollower))
        {
            return Refuse(found);
        }

        ReadOnlyMemory<byte> records = data.Records.Memory;
        if (context.ApiVersion < FirstWithOnlyBatches && LegacyMessages.IsLegacy(records.Span))
        {
            string? problem = null;
            ErrorCode converted = partition is null
                ? ErrorCode.NotLeaderOrFollower
                : LegacyMessages.ConvertProduced(records, partition.Log.Config.MaxMessageBytes, out records, out problem);
            if (converted != ErrorCode.None)
            {
                partition?.Counters.CountFailedAppend(converted);
                return Refuse(converted, problem);
            }
        }

        ErrorCode code = ProduceChecks.Check(records, context.ApiVersion, request.TransactionalId, out ReadOnlyMemory<byte> batch, out string? message);
        if (code != ErrorCode.None)
        {
            return Refuse(code, message);
        }

        if (request.Acks is not (0 or 1 or -1))
        {
            return Refuse(ErrorCode.InvalidRequiredAcks);
        }

        if (partition is null)
        {
            return Refuse(ErrorCode.NotLeaderOrFollower);
        }

        if (TopicName.IsInternal(partition.TopicPartition.Topic) && context.ClientId != AdminClientId)
        {
            return Refuse(ErrorCode.InvalidTopicException, $"{partition.TopicPartition.Topic} is an internal topic");
        }

        if (entered is not null && RecordBatchHeader.Read(batch.Span).IsTransactional)
        {
            // The coordinator was not asked about a partition that this broker began to lead during the request.
            ErrorCode refusal = entered.GetValueOrDefault(partition, ErrorCode.NotLeaderOrFollower);
            if (refusal != ErrorCode.None)
            {
                return Refuse(refusal);
            }
        }

        // The request owns its frame, so offsets and epoch are written into it in place.
        AppendResult result = partition.AppendFromClient(MemoryMarshal.AsMemory(batch), request.Acks, context.ClientGets(Departures.RefuseUnknownProducer));
        ProduceResponse.PartitionProduceResponse response = Describe(data.Index, result);
        if (result.ErrorCode == ErrorCode.NotLeaderOrFollower)
        {
            return append.NotLeader(topic.Name, topic.TopicId, data.Index);
        }

        if (result.ErrorCode == ErrorCode.InvalidTimestamp)
        {
            timestamps.Log(context, partition.TopicPartition.Topic, result.ErrorMessage);
        }

        if (result.ErrorCode == ErrorCode.None)
        {
            ConnectionActivity.Of(context).CountWritten(partition.TopicPartition.Topic, result.LastOffset - result.FirstOffset + 1, context.ReceivedAt);
        }

        if (result.ErrorCode == ErrorCode.None && request.Acks != 0)
        {
            append.Add(partition, result, response);
        }

        return response;

        ProduceResponse.PartitionProduceResponse Refuse(ErrorCode error, string? reason = null)
        {
            partitions.NoteRefused(topic.Name, topic.TopicId, data.Index, data.Records.Memory.Span, error);
            return error == ErrorCode.NotLeaderOrFollower ? append.NotLeader(topic.Name, topic.TopicId, data.Index) : Failed(data.Index, error, reason);
        }
    }

    private ValueTask<ProduceResponse?> CompleteWithoutResponse(ProduceResponse response, RequestContext context)
    {
        foreach (ProduceResponse.TopicProduceResponse topic in response.Responses)
        {
            foreach (ProduceResponse.PartitionProduceResponse partition in topic.PartitionResponses)
            {
                if (partition.ErrorCode != ErrorCode.None)
                {
                    // Closing is the only way to signal an error with acks=0. The client refreshes its metadata when it reconnects.
                    context.Work = response;
                    context.CloseConnection($"it produced with acks=0 to {NameOf(topic)}-{partition.Index}, which failed with {partition.ErrorCode}");
                    return default;
                }
            }
        }

        return default;
    }

    private string NameOf(ProduceResponse.TopicProduceResponse topic) =>
        topic.TopicId == Uuid.Zero ? topic.Name
            : partitions.Image.Topics.TryGet(topic.TopicId, out TopicImage? known) ? known.Name
            : topic.TopicId.ToString();

    private static ProduceResponse.PartitionProduceResponse Describe(int index, in AppendResult result)
    {
        var response = new ProduceResponse.PartitionProduceResponse
        {
            Index = index,
            ErrorCode = result.ErrorCode,
            ErrorMessage = result.ErrorMessage,
            BaseOffset = result.FirstOffset,
            LogAppendTimeMs = result.LogAppendTimeMs,
            LogStartOffset = result.LogStartOffset,
        };
        foreach (RecordError error in result.RecordErrors ?? [])
        {
            response.RecordErrors.Add(new() { BatchIndex = error.BatchIndex, BatchIndexErrorMessage = error.Message });
        }

        return response;
    }

    private static ProduceResponse.PartitionProduceResponse Failed(int index, ErrorCode code, string? message) =>
        new() { Index = index, ErrorCode = code, ErrorMessage = message ?? ErrorCodes.Message(code), BaseOffset = -1 };
}
