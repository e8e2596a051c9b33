using System.Runtime.CompilerServices;
using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Admin;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Traffic;

/// <summary>Passes what one broker's requests show to <see cref="PendingWrites"/>, <see cref="ReaderPositions"/> and <see cref="KeyHashes"/>.</summary>
internal sealed class ProgressWatch(TrafficLog log, Func<TopicsImage> topics)
{
    // The existing partitions that each open connection has fetched. Only the connection's receive loop uses its set.
    private readonly ConditionalWeakTable<ConnectionInfo, HashSet<TopicPartition>> _fetched = [];

    /// <summary>Wraps the faults, to see requests when they arrive.</summary>
    public IRequestInterceptor Watch(IRequestInterceptor faults) => new Arrivals(this, faults);

    public void OnAnswered(RequestContext context, object request)
    {
        if (request is ProduceRequest produce)
        {
            OnProduced(context, produce);
            return;
        }

        if (request is AddPartitionsToTxnRequest && context.Kind is FaultyRequest faulty)
        {
            OnTransactionHit(context, request, faulty.Fault);
            return;
        }

        switch (request, context.Kind is FaultyRequest { TakesAnswer: true } ? null : context.Response)
        {
            case (SyncGroupRequest sync, SyncGroupResponse { ErrorCode: ErrorCode.None } response):
                Assign(context, sync.GroupId, sync.MemberId, ConsumerProtocolBytes.Assigned(response.Assignment));
                break;
            case (ConsumerGroupHeartbeatRequest heartbeat, ConsumerGroupHeartbeatResponse { Assignment: { } assignment } response):
                IEnumerable<TopicPartition> partitions = assignment.TopicPartitions
                    .SelectMany(topic => topic.Partitions, (topic, index) => PartitionOf(null, topic.TopicId, index));
                Assign(context, heartbeat.GroupId, response.MemberId ?? heartbeat.MemberId, [.. partitions]);
                break;
            case (StreamsGroupHeartbeatRequest heartbeat, StreamsGroupHeartbeatResponse { ErrorCode: ErrorCode.None } response):
                OnStreamsHeartbeat(context, heartbeat, response);
                break;
            case (OffsetFetchRequest fetch, OffsetFetchResponse response):
                OnCommitsFetched(fetch, response);
                break;
            case (ListOffsetsRequest list, ListOffsetsResponse response):
                OnOffsetsListed(context, list, response);
                break;
        }
    }

    private void Assign(RequestContext context, string group, string member, HashSet<TopicPartition> partitions) =>
        log.Positions.Assign(new GroupReader(group, member, context.ClientId ?? "", context.ConnectionClosed), partitions);

    private void OnStreamsHeartbeat(RequestContext context, StreamsGroupHeartbeatRequest request, StreamsGroupHeartbeatResponse response)
    {
        HashSet<TopicPartition> partitions = log.Streams.Observe(request, response);
        if (response.ActiveTasks is not null)
        {
            Assign(context, request.GroupId, request.MemberId, partitions);
        }
    }

    private void OnCommitsFetched(OffsetFetchRequest request, OffsetFetchResponse response)
    {
        var ofOneGroup = GroupResponses.ToView(request.GroupId, response).Offsets.Select(offset => (request.GroupId, offset.Partition));
        var ofSeveralGroups =
            from each in response.Groups
            from topic in each.Topics
            from partition in topic.Partitions
            where partition.CommittedOffset >= 0
            select (each.GroupId, PartitionOf(topic.Name, topic.TopicId, partition.PartitionIndex));
        foreach ((string group, TopicPartition partition) in ofOneGroup.Concat(ofSeveralGroups))
        {
            log.Positions.OnCommitFound(group, partition);
        }
    }

    private void OnOffsetsListed(RequestContext context, ListOffsetsRequest request, ListOffsetsResponse response)
    {
        bool isOfEnd = request.Topics.SelectMany(topic => topic.Partitions).All(partition => partition.Timestamp == OffsetRequests.Latest);
        IEnumerable<TopicPartition> found =
            from topic in response.Topics
            from partition in topic.Partitions
            where partition.ErrorCode == ErrorCode.None
            select new TopicPartition(topic.Name, partition.PartitionIndex);
        foreach (TopicPartition partition in found)
        {
            log.Positions.OnLookup(context.Connection, context.ClientId ?? "", partition, isOfEnd);
        }
    }

    private void OnProduced(RequestContext context, ProduceRequest request)
    {
        var errors = (
            from topic in (context.Response as ProduceResponse)?.Responses ?? []
            from partition in topic.PartitionResponses
            where partition.ErrorCode != ErrorCode.None
            select (Place: PartitionOf(topic.Name, topic.TopicId, partition.Index), partition.ErrorCode))
            .ToLookup(each => each.Place, each => each.ErrorCode);
        IEnumerable<ProducedBatch> batches =
            from topic in request.TopicData
            from partition in topic.PartitionData
            select new ProducedBatch(PartitionOf(topic.Name, topic.TopicId, partition.Index), partition.Records.Memory);
        foreach (ProducedBatch batch in batches)
        {
            ErrorCode error = errors[batch.Partition].FirstOrDefault();
            if (request.Acks != 0)
            {
                NoteOutcome(context, batch, error);
            }

            if (error == ErrorCode.None && topics().TryGet(batch.Partition.Topic, out TopicImage? topic))
            {
                log.Hashes.Observe(topic, batch);
            }
        }

        log.Writes.End(context.Connection, context.CorrelationId);
    }

    private void NoteOutcome(RequestContext context, ProducedBatch batch, ErrorCode error)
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
    private void OnTransactionHit(RequestContext context, object request, Fault fault)
    {
        if (fault.Effect != FaultEffect.Answer || fault.Error.IsRetriable())
        {
            Fault? obstacle = fault.Effect == FaultEffect.Delay ? null : fault;
            foreach (string topic in WrittenTopics(request))
            {
                log.Writes.Expect(new OwedRetry(topic, context.ClientId ?? "", Fingerprint: null, MayBeStored: false, obstacle));
            }
        }

        log.Writes.End(context.Connection, context.CorrelationId);
    }

    private string[] WrittenTopics(object request) => request switch
    {
        ProduceRequest produce => [.. produce.TopicData.Select(topic => NameOf(topic.Name, topic.TopicId))],
        AddPartitionsToTxnRequest add => [.. add.V3AndBelowTopics.Select(topic => topic.Name)],
        _ => [],
    };

    private InterceptedRequest? InterceptWrite(
        IRequestInterceptor faults, ConnectionInfo connection, RequestHeader header, ApiHandler handler, ReadOnlyMemory<byte> body)
    {
        InterceptedRequest? hit = null;
        log.Writes.Begin(connection, header.CorrelationId, () =>
        {
            hit = faults.Intercept(connection, header, handler, body);
            return hit is FaultyRequest faulty ? new HeldWrite(WrittenTopics(faulty.Request), header.ClientId ?? "", faulty.Fault) : null;
        });
        return hit;
    }

    private void OnArrived(ConnectionInfo connection, string client, object request)
    {
        switch (request)
        {
            case JoinGroupRequest { ProtocolType: GroupView.Consumer, Protocols: [var protocol, ..] } join:
                log.Positions.Keep(join.GroupId, join.MemberId, ConsumerProtocolBytes.Owned(protocol.Metadata));
                break;
            case ConsumerGroupHeartbeatRequest { MemberEpoch: <= 0 } joinOrLeave:
                log.Positions.Keep(joinOrLeave.GroupId, joinOrLeave.MemberId, []);
                break;
            case StreamsGroupHeartbeatRequest { MemberEpoch: <= 0 } joinOrLeave:
                log.Positions.Keep(joinOrLeave.GroupId, joinOrLeave.MemberId, []);
                break;
            case FetchRequest fetch:
                OnFetch(connection, client, fetch);
                break;
        }
    }

    private void OnFetch(ConnectionInfo connection, string client, FetchRequest fetch)
    {
        HashSet<TopicPartition> known = _fetched.GetValue(connection, static _ => []);
        IEnumerable<TopicPartition> named =
            fetch.Topics.SelectMany(topic => topic.Partitions, (topic, each) => PartitionOf(topic.Topic, topic.TopicId, each.Partition));
        foreach (TopicPartition partition in named)
        {
            if (topics().Partition(partition) is not null)
            {
                log.Positions.OnFetch(client, partition, isFirst: known.Add(partition));
            }
        }
    }

    private TopicPartition PartitionOf(string? name, Uuid id, int index) => new(NameOf(name, id), index);

    private string NameOf(string? name, Uuid id) => string.IsNullOrEmpty(name) && topics().TryGet(id, out TopicImage? topic) ? topic.Name : name ?? "";

    private sealed class Arrivals(ProgressWatch watch, IRequestInterceptor faults) : IRequestInterceptor
    {
        public InterceptedRequest? Intercept(ConnectionInfo connection, in RequestHeader header, ApiHandler handler, ReadOnlyMemory<byte> body)
        {
            bool isOfClient = connection.SoftwareName != PeerOptions.SoftwareName && !connection.IsFromConsole;
            if (isOfClient && header.Key is ApiKey.Produce or ApiKey.AddPartitionsToTxn)
            {
                return watch.InterceptWrite(faults, connection, header, handler, body);
            }

            if (isOfClient && header.Key is ApiKey.JoinGroup or ApiKey.ConsumerGroupHeartbeat or ApiKey.StreamsGroupHeartbeat or ApiKey.Fetch)
            {
                watch.OnArrived(connection, header.ClientId ?? "", handler.Decode(body, header.Version));
            }

            return faults.Intercept(connection, header, handler, body);
        }
    }
}
