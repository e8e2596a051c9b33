using Compat.Brokers.Faults;
using Compat.Brokers.Fetching;
using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups.Common;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Clients;

/// <summary>Says why a request is not answered yet, from the broker's present state. Nothing is prepared for it while requests run.</summary>
internal sealed class WaitExplanations(ClientSources sources, RequestContext request, Moment now)
{
    private readonly long _waitedMs = now.Since(request.ReceivedAt);

    /// <summary>Whether a request that has taken long took longer than its client asked for.</summary>
    public static bool IsOverdue(RequestContext request, TimeSpan duration) => duration.TotalMilliseconds - RequestRecorder.LongWaitMs >= request.Request switch
    {
        FetchRequest fetch => fetch.MaxWaitMs,
        ShareFetchRequest fetch => fetch.MaxWaitMs,
        _ => 0,
    };

    /// <summary>Explains a request that has ended without an error after a long wait.</summary>
    public static void ExplainEnded(RequestReport report, RequestContext request)
    {
        string took = Wording.Duration((long)report.DurationMs);
        if (request.Work is ProduceAppend && request.Request is ProduceRequest { Acks: -1 })
        {
            (report.Reason, report.Setting, report.Message) = (Reasons.Replicas, "acks", $"The request waited {took} for the replicas in sync.");
        }
        else if (request.ApiKey is ApiKey.JoinGroup or ApiKey.SyncGroup)
        {
            (report.Reason, report.Message) = (Reasons.Join, $"The member waited {took} for the group's rebalance.");
        }
        else
        {
            (report.Reason, report.Message) = (Reasons.Broker, $"The request took {took}.");
        }
    }

    /// <summary>The group whose rebalance the request waits for; null if it waits for none.</summary>
    public string? RebalancingGroup => (request.Request as JoinGroupRequest)?.GroupId ?? (request.Request as SyncGroupRequest)?.GroupId;

    /// <param name="rebalance">The state of <see cref="RebalancingGroup"/>; null if it is not known.</param>
    public WaitReport Explain(RebalanceWait? rebalance)
    {
        WaitReport wait = request.Request switch
        {
            _ when request.Kind is LateFaultyRequest late => ExplainFault(late.Fault),
            null when request.Kind is FaultyRequest faulty => ExplainFault(faulty.Fault),
            _ when request.Work is IWaitingRead { Damaged: { } damaged } => ExplainDamage(damaged.First()),
            FetchRequest fetch when request.Work is WaitingFetch waiting => ExplainFetch(fetch, waiting.Describe()),
            ShareFetchRequest fetch => Wait(Reasons.Records, "Waits for records that no other member holds.", "fetch.max.wait.ms", fetch.MaxWaitMs - _waitedMs),
            ProduceRequest produce when request.Work is ProduceAppend append => ExplainProduce(produce, append),
            ProduceRequest { TransactionalId: not null } => Wait(Reasons.Broker, "Waits for the transaction coordinator to confirm the partitions."),
            _ when rebalance is { IsRebalancing: true } => ExplainRebalance(rebalance),
            OffsetCommitRequest or TxnOffsetCommitRequest or SyncGroupRequest or JoinGroupRequest or HeartbeatRequest or ConsumerGroupHeartbeatRequest =>
                Wait(Reasons.Broker, "Waits until the replicas of __consumer_offsets have the group's changes.", "offsets.commit.timeout.ms"),
            InitProducerIdRequest or EndTxnRequest or AddPartitionsToTxnRequest or AddOffsetsToTxnRequest => Wait(Reasons.Broker, "Waits for the transaction coordinator."),
            _ => Wait(Reasons.Broker, ApiCatalog.Get(request.ApiKey).IsForwarded || request.ApiKey is ApiKey.Metadata or ApiKey.FindCoordinator
                ? "Waits for the controller, which needs a majority of the quorum's voters."
                : "The broker is carrying out the request."),
        };
        RequestNames? names = sources.NamesOf(request);
        wait.Api = request.ApiKey.ToString();
        wait.WaitedMs = _waitedMs;
        wait.Topic = ClientIdentity.Clip(wait.Topic ?? (names is { Topics: [var topic] } ? topic : null));
        wait.Group = ClientIdentity.Clip(names is { Groups: [var group, ..] } ? group : null);
        return wait;
    }

    private static WaitReport Wait(string reason, string message, string? setting = null, long? leftMs = null, Partition? partition = null) => new()
    {
        Reason = reason,
        Message = message,
        Setting = setting,
        LeftMs = leftMs is { } left ? Math.Max(0, left) : null,
        Topic = partition?.TopicPartition.Topic,
    };

    private static string Name(Partition partition) => $"partition {partition.TopicPartition.Partition} of {partition.TopicPartition.Topic}";

    private static WaitReport ExplainDamage(Partition partition) =>
        Wait(Reasons.Broker, $"The next records in {Name(partition)} cannot be read. The client gets the error after a short pause.", partition: partition);

    private WaitReport ExplainFault(Fault fault) => new()
    {
        Reason = Reasons.Fault,
        Fault = fault.Id,
        Topic = fault.Topic,
        LeftMs = fault.Effect == FaultEffect.Delay ? Math.Max(0, (long)fault.Delay.TotalMilliseconds - _waitedMs) : null,
        Setting = fault.Effect == FaultEffect.Drop ? "request.timeout.ms" : null,
        Message = $"Injected fault {fault.Id} {FaultEffectText.Of(fault.Effect).Waiting(fault)}",
    };

    private WaitReport ExplainFetch(FetchRequest fetch, FetchPlan plan)
    {
        long leftMs = fetch.MaxWaitMs - _waitedMs;
        Partition? only = null;
        bool hasOneTopic = true;
        bool hasRecords = false;
        foreach (FetchTarget target in plan.Targets)
        {
            if (sources.FindReplica(target.Key.Topic.Length > 0 ? target.Key.Topic : sources.TopicOf(target.Key.TopicId), target.Key.Partition) is not { } partition)
            {
                continue;
            }

            hasOneTopic &= (only ??= partition).TopicId == partition.TopicId;
            if (target.FetchOffset < partition.Log.EndFor(plan.Isolation))
            {
                hasRecords = true;
            }
            else if (ExplainHidden(partition, target.FetchOffset, plan.Isolation) is { } hidden)
            {
                return hidden;
            }
        }

        if (only is null)
        {
            return Wait(Reasons.UnknownTopic, "Waits for partitions that do not exist.", "fetch.max.wait.ms", leftMs);
        }

        Partition? named = hasOneTopic ? only : null;
        if (hasRecords && plan.MinBytes > 1)
        {
            string sentence = $"There are records, but the consumer waits for {Wording.Count(plan.MinBytes, "byte")}.";
            return Wait(Reasons.MinBytes, sentence, "fetch.min.bytes", leftMs, named);
        }

        return Wait(Reasons.Records, "Has fetched everything and waits for new records.", "fetch.max.wait.ms", leftMs, named);
    }

    /// <summary>Why a consumer does not get the record at an offset; null if the log has none, or is about to commit it.</summary>
    private static WaitReport? ExplainHidden(Partition partition, long offset, FetchIsolation isolation)
    {
        PartitionLog log = partition.Log;
        long highWatermark = log.HighWatermark;
        if (offset >= highWatermark)
        {
            return offset < log.LogEndOffset && partition is { IsLeader: true, HasEnoughInSync: false }
                ? new WaitReport
                {
                    Reason = Reasons.Uncommitted,
                    Message = $"The next records in {Name(partition)} stay hidden until {log.Config.MinInsyncReplicas} replicas are in sync.",
                    Setting = "min.insync.replicas",
                    Topic = partition.TopicPartition.Topic,
                }
                : null;
        }

        return isolation == FetchIsolation.TransactionCommitted && offset >= log.LastStableOffset
            ? Wait(Reasons.Transaction, $"An open transaction hides the records from offset {offset} on in {Name(partition)}.", "isolation.level", null, partition)
            : log.UntilNextIsDue is { } due
            ? Wait(Reasons.Delay, $"The record at offset {offset} in {Name(partition)} is not due yet.", "delivery.delay.ms", (long)due.TotalMilliseconds, partition)
            : null;
    }

    private WaitReport ExplainProduce(ProduceRequest produce, ProduceAppend append)
    {
        long leftMs = produce.TimeoutMs - _waitedMs;
        if (append.FindAwaited(out long offset) is not { } partition)
        {
            return Wait(Reasons.Broker, "The broker is carrying out the request.");
        }

        List<int> behind = produce.Acks == -1 ? partition.FindFollowersBelow(offset) : [];
        int inSync = partition.InSyncReplicas.Length;
        string brokers = behind.Count == 1 ? $"Broker {behind[0]} has" : $"Brokers {string.Join(", ", behind)} have";
        return behind.Count > 0
            ? Wait(Reasons.Replicas, $"Waits for the replicas in sync of {Name(partition)}: {inSync - behind.Count} of {inSync} have the records. {brokers} not copied them, "
                + "and a replica leaves the set after replica.lag.time.max.ms.", "acks", leftMs, partition)
            : produce.Acks == -1 && !partition.HasEnoughInSync
            ? Wait(Reasons.Replicas, $"Waits for replicas of {Name(partition)}: {inSync} of {partition.Log.Config.MinInsyncReplicas} are in sync.", "min.insync.replicas", leftMs, partition)
            : Wait(Reasons.Broker, $"Waits until the records in {Name(partition)} are flushed to disk.", "flush.messages", leftMs, partition);
    }

    private static WaitReport ExplainRebalance(RebalanceWait rebalance)
    {
        if (rebalance.IsInitialDelay)
        {
            return Wait(Reasons.InitialDelay, "The new group waits for more members before its first rebalance.", "group.initial.rebalance.delay.ms", rebalance.LeftMs);
        }

        string member = rebalance.MemberId is null ? "a new member that has asked for its id" : $"member {ClientIdentity.Clip(rebalance.MemberId)} at {rebalance.Host?.TrimStart('/')}";
        string others = rebalance.Awaited > 1 ? $" and {Wording.Count(rebalance.Awaited - 1, "other member")}" : "";
        string setting = rebalance.EndsWithSession ? "session.timeout.ms" : "max.poll.interval.ms";
        WaitReport wait = Wait(Reasons.Join, rebalance.AwaitsAssignment
            ? $"Waits for the group's leader, {member}, to send the assignment."
            : $"Waits for {member}{others} to join again. The group removes a member that sends no heartbeat within session.timeout.ms or does not poll within max.poll.interval.ms.",
            setting,
            rebalance.LeftMs);
        wait.AwaitedMember = ClientIdentity.Clip(rebalance.MemberId);
        return wait;
    }
}
