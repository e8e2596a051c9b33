using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Traffic;

/// <summary>Tells <see cref="PendingWrites"/> and <see cref="KeyHashes"/> how a Produce or an AddPartitionsToTxn has ended.</summary>
internal sealed class WriteOutcomes(TrafficLog log)
{
    public void Note(ObservedRequest request, RequestContext context, List<ClientEvent> outcome)
    {
        ILookup<TopicPartition, ErrorCode> errors = outcome.OfType<ProduceFailed>().ToLookup(each => each.Partition, each => each.Error);
        foreach (ProducedBatch batch in request.Batches)
        {
            ErrorCode error = errors[batch.Partition].FirstOrDefault();
            if (request.Body is not ProduceRequest { Acks: 0 })
            {
                NoteBatch(context, batch, error);
            }

            if (error == ErrorCode.None && request.Topics.Image.TryGet(batch.Partition.Topic, out TopicImage? topic))
            {
                log.Hashes.Observe(topic, batch);
            }
        }

        if (context is { ApiKey: ApiKey.AddPartitionsToTxn, Kind: FaultyRequest faulty })
        {
            NoteTransactionHit(request, faulty.Fault);
        }

        log.Writes.End(request);
    }

    private void NoteBatch(RequestContext context, ProducedBatch batch, ErrorCode error)
    {
        var faulty = context.Kind as FaultyRequest;
        bool isLost = context.Response is null || faulty is { TakesAnswer: true } || context.ConnectionClosed.IsCancellationRequested;
        if (!isLost && !error.IsRetriable())
        {
            log.Writes.Finish(batch);
            return;
        }

        bool isProcessed = faulty is null || (context.Response is not null && faulty.Effect != FaultEffect.Answer);
        bool mayBeStored = isProcessed && error is ErrorCode.None or ErrorCode.RequestTimedOut or ErrorCode.NotEnoughReplicasAfterAppend;

        // Other errors, such as that of a full disk, last until the test ends their cause.
        if (mayBeStored || faulty is not null || error == ErrorCode.NotLeaderOrFollower)
        {
            log.Writes.Fail(batch, context.ClientId ?? "", mayBeStored, faulty?.Fault);
        }
    }

    // A transactional producer keeps its records until it has added their partitions.
    private void NoteTransactionHit(ObservedRequest request, Fault fault)
    {
        if (fault.Effect == FaultEffect.Answer && !fault.Error.IsRetriable())
        {
            return;
        }

        Fault? obstacle = fault.Effect == FaultEffect.Delay ? null : fault;
        foreach (string topic in request.Names.Topics)
        {
            log.Writes.Expect(new OwedRetry(topic, request.Client, Fingerprint: null, MayBeStored: false, obstacle));
        }
    }
}
