using Compat.Wire;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>The timeouts of a cell. A client's timeout is short only if the fault must exceed it, so that a busy machine adds no faults.</summary>
internal sealed class CellTimeouts(TableCell cell)
{
    public const int FetchWaitMs = 1_000;

    /// <summary>A transaction timeout that is longer than a step, so that it hides no hanging transaction.</summary>
    public const int LongTransactionMs = 300_000;

    /// <summary>The limit of each step. It is far below the rebalance timeout, which would end a stall.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromSeconds(90);

    public static readonly TimeSpan SlowResponse = TimeSpan.FromSeconds(2);

    private const int DefaultRebalanceMs = 300_000;
    private const int KafkaJsJoinAllowanceMs = 5_000;
    private const int MarginMs = 2_000;

    public int RequestMs => cell.Fault == Fault.LateResponse ? 6_000 : 30_000;

    /// <summary>The session of a classic member. A throttle also holds back the heartbeats of clients that fetch on the same connection.</summary>
    public int SessionMs => cell.Fault == Fault.SlowResponses || cell.Workload == GroupWorkloads.ExceededQuota ? 45_000 : 10_000;

    public int HeartbeatIntervalMs => cell.Fault == Fault.SlowResponses ? 3_000 : 1_000;

    /// <summary>The rebalance timeout, which is also the timeout of JoinGroup.</summary>
    public int RebalanceMs => DelaysJoin ? SessionMs : DefaultRebalanceMs;

    /// <summary>The delay of a late response. Only kafkajs keeps its connection after a timeout; the others end the delay by closing theirs.</summary>
    public TimeSpan LateResponse => cell.Client == TableClient.KafkaJs
        ? TimeSpan.FromMilliseconds((DelaysJoin ? RebalanceMs + KafkaJsJoinAllowanceMs : RequestMs) + MarginMs)
        : Timeout.InfiniteTimeSpan;

    private bool DelaysJoin => cell is { Fault: Fault.LateResponse, Target.Api: ApiKey.JoinGroup };
}
