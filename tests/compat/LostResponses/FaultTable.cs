using Compat.Wire;
using static Compat.Clients.Tests.LostResponses.Fault;
using static Compat.Clients.Tests.LostResponses.GroupWorkloads;
using static Compat.Clients.Tests.LostResponses.ProducerWorkloads;
using static Compat.Clients.Tests.LostResponses.StorageWorkloads;
using static Compat.Clients.Tests.LostResponses.TableClient;
using static Compat.Clients.Tests.LostResponses.TransactionWorkloads;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>The rows of the test. A row has a cell for each client, request, fault and cluster size.</summary>
internal static class FaultTable
{
    private static readonly Fault[] ResponseFaults = [LostResponse, LateResponse];
    private static readonly Fault[] NetworkFaults = [.. ResponseFaults, ClosedConnection, LateRequest];

    private static readonly TableClient[] Libraries = [Dotnet, KafkaJs, Sarama];
    private static readonly TableClient[] Consumers = [.. Libraries, DotnetConsumer];
    private static readonly TableClient[] Members = [.. Consumers, DotnetShare];

    // Debian's sarama has no transactions, and sends no ApiVersions.
    private static readonly TableClient[] Transacting = [Dotnet, KafkaJs];

    /// <summary>Every request that the clients send. Each gets all network faults.</summary>
    private static readonly Row[] Requests =
    [
        new(Producing, [Dotnet, KafkaJs], [ApiKey.ApiVersions]),
        new(Producing, Libraries, [ApiKey.Metadata, ApiKey.InitProducerId, Target.LaterProduce]),
        new(Producing, Libraries, [ApiKey.Produce]) { Gate = [LostResponse, ClosedConnection, LateRequest] },
        new(ConcurrentSends, [KafkaJs], [Target.LaterProduce]),

        new(Transactions, Transacting, [ApiKey.ApiVersions, ApiKey.Metadata, ApiKey.FindCoordinator, Target.GroupLookup, ApiKey.TxnOffsetCommit]),
        new(Transactions, Transacting, [ApiKey.InitProducerId, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.EndTxn, Target.Abort]) { Gate = [LostResponse] },
        new(Transactions, Transacting, [ApiKey.Produce, Target.AbortedProduce]) { Gate = [LateRequest] },

        new(Rebalance, [Dotnet, KafkaJs, DotnetConsumer, DotnetShare], [ApiKey.ApiVersions]),
        new(Rebalance, Members, [ApiKey.Metadata, ApiKey.FindCoordinator]),
        new(Rebalance, Consumers, [ApiKey.OffsetFetch, ApiKey.ListOffsets, ApiKey.Fetch]),
        new(Rebalance, Consumers, [ApiKey.OffsetCommit]) { Gate = [LateRequest] },
        new(LeaderChange, [Dotnet, DotnetConsumer], [Target.EpochCheck]) { Brokers = [3] },

        new(Rebalance, Libraries, [ApiKey.JoinGroup, ApiKey.SyncGroup, ApiKey.Heartbeat, Target.RebalanceNotice, Target.Resync, Target.Leave]),
        new(Rebalance, Libraries, [Target.Rejoin]) { Gate = [LostResponse] },

        new(Rebalance, [DotnetConsumer], [Target.ConsumerIdle, Target.ConsumerLeave]),
        new(Rebalance, [DotnetConsumer], [Target.ConsumerJoin, Target.ConsumerConfirmation, Target.ConsumerRelease]) { Gate = [LostResponse, LateRequest] },
        new(Rebalance, [DotnetConsumer], [Target.ConsumerRevocation, Target.ConsumerGrant]) { Gate = [LateResponse] },

        new(Rebalance, [DotnetShare], [Target.ShareIdle, Target.ShareRevocation, Target.ShareLeave, ApiKey.ShareFetch, Target.ShareAcceptance, Target.ShareClose]),
        new(Rebalance, [DotnetShare], [Target.ShareJoin, Target.ShareDelivery]) { Gate = [LostResponse] },
        new(Rebalance, [DotnetShare], [Target.ShareGrant]) { Gate = [LateResponse] },
    ];

    /// <summary>Every response is slow. The named request proves that.</summary>
    private static readonly Row[] SlowBrokers =
    [
        new(Rebalance, [DotnetConsumer], [Target.ConsumerJoin], [SlowResponses]) { Gate = [SlowResponses] },
        new(Rebalance, [DotnetShare], [Target.ShareJoin], [SlowResponses]),
        new(Rebalance, Libraries, [ApiKey.JoinGroup], [SlowResponses]),
        new(Transactions, Transacting, [ApiKey.EndTxn], [SlowResponses]),
        new(Producing, Libraries, [ApiKey.Produce], [SlowResponses]),
    ];

    /// <summary>The differences from Apache Kafka that the other rows do not reach. The README names the difference of each.</summary>
    private static readonly Row[] Differences =
    [
        new(ForgottenProducer, Libraries, [Target.LaterProduce], [None, .. NetworkFaults]) { Gate = [None] },
        new(Producing, Libraries, [ApiKey.Produce, Target.LaterProduce], [MovedLeaders]) { Brokers = [3] },
        new(Transactions, Transacting, [ApiKey.Produce], [MovedLeaders]) { Brokers = [3] },
        new(TimedOutTransaction, Transacting, [ApiKey.EndTxn], [None, LateRequest]),
        new(ReplacedProducer, Transacting, [ApiKey.EndTxn], [None, LateRequest]),
        new(OverlappingAborts, Libraries, [Target.FetchWithAborts], [LostResponse]) { Gate = [LostResponse] },
        new(ExceededQuota, Libraries, [Target.ThrottledFetch], [None, LostResponse]),
        new(LeaveDuringRebalance, [Dotnet], [Target.CanceledJoin], [None, LostResponse]),
        new(Rebalance, Consumers, [ApiKey.OffsetFetch], [MovedCoordinator]) { Brokers = [3] },
        new(ReloadedGroup, [DotnetConsumer], [Target.ConsumerReturn], [None, .. NetworkFaults]) { Brokers = [3] },
        new(DeletedGroup, [DotnetConsumer], [Target.ConsumerReturn], [None, LostResponse]),
        new(TopicPattern, [DotnetConsumer], [Target.ConsumerJoin]),
        new(StaticMember, [DotnetConsumer], [Target.ConsumerJoin]),
        new(ChangedTopics, [Dotnet], [Target.RestartJoin, Target.RestartSync], [None, .. NetworkFaults]),
        new(EmptyBatchAtEnd, Libraries, [Target.EmptyFetch], [None, LostResponse]),
        new(EmptyBatchBeforeRecords, Libraries, [ApiKey.Fetch], [None, LostResponse]),
        new(RecreatedTopic, [Dotnet, DotnetConsumer], [Target.LaterFetch], [None, LostResponse]),
        new(Rebalance, [DotnetShare], [Target.ShareAcceptance], [MovedLeaders]) { Brokers = [3] },
    ];

    /// <summary>All cells. The longest come first, so that they do not run alone at the end.</summary>
    public static IReadOnlyList<TableCell> Cells { get; } = [.. SlowBrokers.Concat(Differences).Concat(Enumerable.Reverse(Requests)).SelectMany(CellsOf)];

    /// <summary>The requests that have a row for a client in a role.</summary>
    public static IEnumerable<ApiKey> RequestsOf(TableClient client, Role role) =>
        Requests.Where(row => row.Workload.Role == role && row.Clients.Contains(client)).SelectMany(row => row.Targets).Select(target => target.Api);

    private static IEnumerable<TableCell> CellsOf(Row row) =>
        from target in row.Targets
        from client in row.Clients
        from fault in row.Faults ?? (target.NeedsResponse ? ResponseFaults : NetworkFaults)
        from brokers in row.Brokers
        select new TableCell(client, row.Workload, target, fault, brokers, row.Gate.Contains(fault) && brokers == row.GateBrokers);

    private sealed record Row(Workload Workload, TableClient[] Clients, Target[] Targets, Fault[]? Faults = null)
    {
        public int[] Brokers { get; init; } = [1, 3];

        /// <summary>The faults that the gate runs. Their results must not depend on the machine's speed.</summary>
        public Fault[] Gate { get; init; } = [];

        /// <summary>The gate uses one cluster size. The number of brokers matters most to producers.</summary>
        public int GateBrokers => Workload.Role == Role.Member ? 1 : 3;
    }
}
