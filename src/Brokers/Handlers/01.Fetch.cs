using Compat.Brokers.Clients;
using Compat.Brokers.Cluster;
using Compat.Brokers.Fetching;
using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Log.Timing;
using Compat.Platform.Processes;
using Compat.Replication.Partitions;
using Compat.Replication.Quorum;
using Compat.Replication.Throttling;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// Fetch: reads record batches. Waits up to MaxWaitMs until there are MinBytes. v5 has log start offsets, v7 sessions (KIP-227), v9 leader
/// epochs (KIP-320), v11 the rack and the preferred replica (KIP-392), v12 divergence (KIP-595), v13 topic ids (KIP-516), v15 the replica's
/// state (KIP-903), v16 the new leader (KIP-951), v17 and v18 fields between brokers. A follower sends its broker id and must be a replica
/// of the partition. It reads up to the log end offset, and its fetch offset confirms that it has all earlier records.
/// </summary>
internal sealed class FetchHandler(
    PartitionLookup partitions,
    PreferredReplicas? preferred,
    FetchSessionCache sessions,
    DeadlineQueue deadlines,
    BurstWork deferredWork,
    int fetchMaxBytes,
    ReplicationThrottle? throttle = null,
    ResetGaps? gaps = null,
    ResetHold? hold = null)
    : ApiHandler<FetchRequest, FetchResponse>(FetchRequest.UpToV18)
{
    private const short FirstWithTopicIds = 13;
    private const short FirstWithReplicaState = 15;
    private const int FutureReplicaId = -3;

    private readonly FetchReader _reader = new(partitions, preferred, throttle, gaps, hold);

    internal override bool WaitsForOthers => true;

    public override ValueTask<FetchResponse?> HandleAsync(FetchRequest request, RequestContext context)
    {
        FetchingReplica? replica = ReplicaOf(request, context.ApiVersion, context.Connection.Id);
        if (replica is { BrokerId: < 0 })
        {
            // No replica moves between log directories over the network. Before topic ids, each partition also gets the error (CVE-2018-1288).
            var refusal = new FetchResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };
            return new(context.ApiVersion >= FirstWithTopicIds ? refusal : request.AddErrors(refusal, refusal.ErrorCode));
        }

        var conditions = new FetchConditions(context.Connection.Id, context.ApiVersion, request.IsolationLevel, replica, request.RackId, partitions.Image.Cluster);
        FetchContext session = FetchContext.Create(sessions, request, context.ApiVersion >= FirstWithTopicIds, context.Grant, conditions);
        FetchPlan plan = Plan(request, session.Targets, replica, context.ApiVersion);
        FetchRead read = _reader.Read(plan, isArrival: true);
        int maxWaitMs = request.MaxWaitMs;
        if (read.Damaged is not null)
        {
            // As in Kafka, a response with an error does not wait for more records.
            plan = plan with { MinBytes = Math.Min(plan.MinBytes, 1) };
            maxWaitMs = Math.Min(maxWaitMs, LastingDamage.MaxWaitMs);
        }

        bool hasPartitions = read.HasRead || session.HasIdlePartitions;
        bool isDue = maxWaitMs <= 0 || read.IsUrgent || !hasPartitions || read.Bytes >= plan.MinBytes;
        if (isDue)
        {
            return ValueTask.FromResult<FetchResponse?>(Answer(session, plan, read, context));
        }

        read.Dispose();
        return WaitAsync(session, plan, maxWaitMs, read.Damaged, context);
    }

    /// <summary>Keeps a consumer that is starting from waiting for its first partitions before it fetches the others. Returns the wait, ms.</summary>
    private int ShortenFirstWaits(WaitingFetch waiting, IEnumerable<TopicPartition> fetched, int maxWaitMs, RequestContext context)
    {
        context.OnNext = next =>
        {
            if (next is ApiHandler { Key: ApiKey.ListOffsets })
            {
                waiting.End();
            }
        };
        if (context.Connection.Listed!.LimitWait(fetched) is { } limitMs)
        {
            return Math.Min(maxWaitMs, limitMs);
        }

        context.Connection.Listed = null;
        return maxWaitMs;
    }

    private IEnumerable<TopicPartition> FindPartitions(FetchContext session, FetchPlan plan)
    {
        foreach (FetchTarget target in session.ListAllTargets())
        {
            if (_reader.Find(plan, target, out Partition? partition) == ErrorCode.None)
            {
                yield return partition!.TopicPartition;
            }
        }
    }

    private async ValueTask<FetchResponse?> WaitAsync(FetchContext session, FetchPlan plan, int maxWaitMs, HashSet<Partition>? damaged, RequestContext context)
    {
        var waiting = new WaitingFetch(_reader, session, plan, deadlines, deferredWork) { Damaged = damaged };
        context.Work = waiting;
        if (plan.Replica is not null)
        {
            // A follower sends another request only if something has changed, such as a new partition to follow. That request
            // must not wait for this fetch's timeout.
            context.OnNext = _ => waiting.End();
        }
        else if (context.Connection.Listed is not null && plan.MinBytes <= 1)
        {
            // With a higher minimum, an early response could have fewer bytes than that.
            maxWaitMs = ShortenFirstWaits(waiting, FindPartitions(session, plan), maxWaitMs, context);
        }

        ValueTask<FetchRead> reading = waiting.WaitAsync(TimeSpan.FromMilliseconds(maxWaitMs), context.ConnectionClosed);
        context.Watch?.OnWaiting(context, waiting.End);
        FetchRead read = await reading;
        return Answer(session, plan, read, context);
    }

    private FetchPlan Plan(FetchRequest request, IReadOnlyList<FetchTarget> targets, FetchingReplica? replica, short version)
    {
        FetchIsolation isolation = replica is not null ? FetchIsolation.LogEnd
            : request.IsolationLevel == 1 ? FetchIsolation.TransactionCommitted
            : FetchIsolation.HighWatermark;
        int maxBytes = Math.Min(request.MaxBytes, fetchMaxBytes);
        return new FetchPlan(targets, isolation, Math.Min(request.MinBytes, maxBytes), maxBytes, version)
        {
            Replica = replica,
            ClientRack = request.RackId,
        };
    }

    private FetchResponse Answer(FetchContext session, FetchPlan plan, FetchRead read, RequestContext context)
    {
        context.Resources = read;
        if (plan.Replica is null)
        {
            read.CountBytesOut();
            ConnectionActivity.Of(context).CountFetched(plan, read, partitions.Image.Topics, context.ReceivedAt);
        }
        else
        {
            read.CountReplicationBytesOut(throttle);
        }

        FetchResponse response = session.Answer(read.Results, (_reader, plan));
        foreach (int leader in read.NewLeaders ?? [])
        {
            if (partitions.FindNode(leader, context.Connection) is { } node)
            {
                response.NodeEndpoints.Add(new() { NodeId = leader, Host = node.Host, Port = node.Port, Rack = node.Rack });
            }
        }

        return response;
    }

    /// <summary>The follower that sent the request; null for clients and for debugging tools, which read like clients.</summary>
    private static FetchingReplica? ReplicaOf(FetchRequest request, short version, long connectionId)
    {
        FetchingReplica replica = version >= FirstWithReplicaState
            ? new FetchingReplica(request.ReplicaState.ReplicaId, request.ReplicaState.ReplicaEpoch, connectionId)
            : new FetchingReplica(request.ReplicaId, -1, connectionId);
        return replica.BrokerId is >= 0 or FutureReplicaId ? replica : null;
    }
}

/// <summary>
/// Fetch of <c>__cluster_metadata</c> on a controller listener, v12-18, for voters and observers. Older versions lack the epochs
/// that the quorum needs. v18 includes the fetcher's high watermark (KIP-1166).
/// </summary>
internal sealed class ControllerFetchHandler(KRaftQuorum quorum) : ApiHandler<FetchRequest, FetchResponse>(FetchRequest.UpToV18.From(FirstWithEpochs))
{
    private const short FirstWithEpochs = 12;

    public override async ValueTask<FetchResponse?> HandleAsync(FetchRequest request, RequestContext context) =>
        await quorum.FetchAsync(request, context.ApiVersion);
}
