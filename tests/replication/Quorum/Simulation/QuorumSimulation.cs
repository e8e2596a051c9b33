using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Tests.Quorum.Simulation;

/// <summary>
/// A quorum whose clocks, network, disks and crashes come from one seed. The same seed is the same run, to the last message.
/// </summary>
internal sealed class QuorumSimulation
{
    private const int RequestTimeoutMs = 2_000;
    private const int CheckEveryMs = 500;
    private const int MostBehind = 50;
    private const int NewBatches = 5;

    private readonly PriorityQueue<Action, (long DueMs, long Order)> _events = new();
    private readonly Dictionary<long, PendingRequest> _requests = [];
    private readonly HashSet<(int From, int To)> _cuts = [];
    private readonly List<IInvariant> _invariants;
    private readonly bool _joinByThemselves;
    private long _order;
    private long _lastToken;
    private int _lastValue;

    public QuorumSimulation(int seed, QuorumRules? rules = null)
    {
        Random = new Random(seed);
        int voters = Random.Next(5) switch { 0 => 1, 1 => 5, _ => 3 };
        int controllers = voters + Random.Next(3);
        int observers = Random.Next(2);
        bool isKeptInLog = Random.Next(2) == 0;
        _joinByThemselves = Random.Next(4) == 0;
        VoterSet = new VoterSet(isKeptInLog ? (short)1 : (short)0, [.. Enumerable.Range(1, voters).Select(id => FirstVoter(id, isKeptInLog))]);
        Committed = new CommittedEntriesNeverChange(VoterSet);
        _invariants = [new OneLeaderAnEpoch(), new MonotonicHighWatermark(), Committed];
        Replicas =
        [
            .. Enumerable.Range(1, controllers + observers).Select(id => new SimulatedReplica(
                this, id, id <= controllers, 0.95 + (0.1 * Random.NextDouble()), rules ?? new QuorumRules())),
        ];
        Administrator = new Administrator(this);
        Faults = new Faults(this);
    }

    public Random Random { get; }

    public long NowMs { get; private set; } = 1;

    /// <summary>How long each flush takes on every disk, more or less; 0 for disks that are slow now and then.</summary>
    public int SlowFlushMs { get; init; }

    /// <summary>Told of everything that a node does; null for nobody.</summary>
    public Action<string>? Trace { get; init; }

    /// <summary>The voters that the first start knows, by its settings or by its directory.</summary>
    public VoterSet VoterSet { get; }

    public IReadOnlyList<SimulatedReplica> Replicas { get; }

    public Administrator Administrator { get; }

    public CommittedEntriesNeverChange Committed { get; }

    public Faults Faults { get; }

    /// <summary>Runs with faults for a while, then without, and then everybody has to agree and to go on.</summary>
    public void Run(int faultyMs = 6_000, int calmMs = 15_000)
    {
        foreach (SimulatedReplica replica in Replicas)
        {
            After(Random.Next(300), replica.Start);
        }
        After(100, Propose);
        Faults.Start();
        Administrator.Start();
        RunUntil(NowMs + faultyMs);
        Faults.Stop();
        Administrator.Stop();
        long endMs = NowMs + calmMs;
        while (Disagreement() is { } disagreement)
        {
            if (NowMs >= endMs)
            {
                throw new InvariantViolation($"{disagreement}, long after everything was healed");
            }
            RunUntil(NowMs + CheckEveryMs);
        }
    }

    /// <summary>Starts all nodes at about the same time, without other faults than slow disks, and waits for a leader that has committed something and stays.</summary>
    /// <returns>After how long it led.</returns>
    public long RunUntilLed(int mostMs, int steadyMs)
    {
        foreach (SimulatedReplica replica in Replicas)
        {
            After(Random.Next(300), replica.Start);
        }
        int epoch = 0;
        long sinceMs = 0;
        while (epoch == 0 || NowMs - sinceMs < steadyMs)
        {
            RunUntil(NowMs + CheckEveryMs);
            int ledEpoch = Replicas.FirstOrDefault(replica => replica.Core.State is LeaderState { HighWatermark: >= 0 })?.Core.Epoch ?? 0;
            if (ledEpoch != epoch)
            {
                (epoch, sinceMs) = (ledEpoch, NowMs);
            }
            if (epoch == 0 && NowMs > mostMs)
            {
                throw new InvariantViolation($"there is no leader after {NowMs} ms; the epochs are {string.Join(", ", Replicas.Select(replica => replica.Core.Epoch))}");
            }
        }
        return sinceMs;
    }

    public void After(long delayMs, Action action) => _events.Enqueue(action, (NowMs + delayMs, ++_order));

    public MetadataQuorumOptions OptionsOf(SimulatedReplica replica) => new()
    {
        NodeId = replica.Id,
        DirectoryId = replica.Key.DirectoryId,
        LogDirectory = "",
        CanBeVoter = replica.IsController,
        AutoJoinEnable = _joinByThemselves,
        ControllerListener = EndpointOf(1).ListenerName,
        Endpoints = replica.IsController ? [EndpointOf(replica.Id)] : [],
        Voters = [.. Replicas.Where(each => each.IsController).Select(each => new Voter(each.Id, Uuid.Zero, [EndpointOf(each.Id)]))],
        FetchMaxBytes = 600,
        FetchSnapshotMaxBytes = 1_000,
        RequestTimeoutMs = RequestTimeoutMs,
    };

    /// <summary>The voters that a node knows without its log: of the settings, or of the directory if it was formatted with them.</summary>
    public VoterSet VotersKnownTo(SimulatedReplica replica) =>
        VoterSet.KRaftVersion == 0 || VoterSet.IsVoter(replica.Key) ? VoterSet : VoterSet.Empty;

    public void Check(SimulatedReplica replica) => _invariants.ForEach(invariant => invariant.Check(replica));

    public bool CrashesBetweenEffects(SimulatedReplica replica) => Faults.CrashesNow(replica);

    public long FlushMs(SimulatedReplica replica) =>
        SlowFlushMs > 0 ? (SlowFlushMs * 3 / 4) + Random.Next(SlowFlushMs / 2)
        : replica.HasSlowDisk ? 20 + Random.Next(600)
        : Random.Next(4);

    /// <summary>How long a node takes to write its vote, during which it does nothing else: a flush of the file and one of its name.</summary>
    public long VoteMs(SimulatedReplica replica) => SlowFlushMs > 0 || replica.HasSlowDisk ? FlushMs(replica) + FlushMs(replica) : 0;

    public void Cut(int from, int to) => _cuts.Add((from, to));

    public void HealAll() => _cuts.Clear();

    public void Send(SimulatedReplica from, SendRequest send)
    {
        long token = ++_lastToken;
        _requests[token] = new PendingRequest(from, from.Incarnation, send.To.Id, send.CorrelationId);
        Deliver(from.Id, send.To.Id, () => Arrive(token, send));
        After(RequestTimeoutMs, () => Fail(token, RequestFailure.TimedOut));
    }

    public void Answer(SimulatedReplica from, long token, QuorumReply answer)
    {
        if (_requests.TryGetValue(token, out PendingRequest? request))
        {
            Deliver(from.Id, request.From.Id, () =>
            {
                if (request.From.IsUp && request.From.Incarnation == request.Incarnation)
                {
                    request.From.Receive(request.To, request.CorrelationId, answer);
                }
            });
        }
    }

    public static BrokerEndpoint EndpointOf(int id) => new("CONTROLLER", $"node{id}", 9093, 0);

    private static Voter FirstVoter(int id, bool isKeptInLog) => isKeptInLog
        ? new Voter(id, Records.DirectoryId(id, 0), [EndpointOf(id)])
        : new Voter(id, Uuid.Zero, [EndpointOf(id)]) { KRaftVersions = new VersionRange(0, 0) };

    private void Arrive(long token, SendRequest send)
    {
        SimulatedReplica to = Replicas[send.To.Id - 1];
        if (to.IsUp && send.Request is ProbeVoterRequest)
        {
            Answer(to, token, new ProbeVoterReply(ErrorCode.None, new VersionRange(0, 1)));
        }
        else if (to.IsUp)
        {
            to.Receive(token, send.Request);
        }
        else
        {
            // The machine answers that the process is gone, or nothing does.
            After(1, () => Fail(token, RequestFailure.Broken));
        }
    }

    private void Fail(long token, RequestFailure failure)
    {
        if (_requests.Remove(token, out PendingRequest? request) && request.From.IsUp && request.From.Incarnation == request.Incarnation)
        {
            request.From.Fail(request.To, request.CorrelationId, failure);
        }
    }

    private void Deliver(int from, int to, Action arrive)
    {
        if (_cuts.Contains((from, to)) || Faults.LosesMessage())
        {
            return;
        }
        After(Faults.DelayMs(), arrive);
        if (Faults.DoublesMessage())
        {
            After(Faults.DelayMs(), arrive);
        }
    }

    private void Propose()
    {
        foreach (SimulatedReplica replica in Replicas.Where(replica => replica.IsUp))
        {
            replica.Propose(NextBatch);
        }
        After(1 + Random.Next(150), Propose);
    }

    private byte[] NextBatch(long baseOffset, int epoch)
    {
        using var batch = new RecordBatchBuilder { BaseOffset = baseOffset, PartitionLeaderEpoch = epoch };
        int records = 1 + Random.Next(3);
        for (int i = 0; i < records; i++)
        {
            batch.Append(NowMs, default(ReadOnlyMemory<byte>?), BitConverter.GetBytes(++_lastValue));
        }
        return batch.Build();
    }

    private void RunUntil(long endMs)
    {
        while (_events.TryPeek(out _, out (long DueMs, long Order) next) && next.DueMs <= endMs)
        {
            NowMs = next.DueMs;
            _events.Dequeue()();
        }
        NowMs = endMs;
    }

    /// <summary>What is missing until all follow one leader that goes on to commit; null if nothing is.</summary>
    private string? Disagreement()
    {
        SimulatedReplica[] leaders = [.. Replicas.Where(replica => replica.Core.IsLeader)];
        if (leaders.Length != 1)
        {
            return $"{leaders.Length} nodes lead";
        }
        QuorumCore leader = leaders[0].Core;
        SimulatedReplica? behind = Replicas.FirstOrDefault(replica => replica.Core.Epoch != leader.Epoch || replica.Core.HighWatermark < leader.HighWatermark - MostBehind);
        if (behind is not null)
        {
            return $"{behind.Id} is at {behind.Core.HighWatermark} of epoch {behind.Core.Epoch}, the leader at {leader.HighWatermark} of {leader.Epoch}";
        }
        if (Replicas.FirstOrDefault(replica => !replica.Core.Voters.HasSameVoters(leader.Voters)) is { } other)
        {
            return $"{other.Id} counts {other.Core.Voters.DescribeKeys()}, the leader {leader.Voters.DescribeKeys()}";
        }
        return Committed.History.Count(batch => batch.Epoch == leader.Epoch) < NewBatches ? "hardly anything of the last epoch is committed" : null;
    }

    private sealed record PendingRequest(SimulatedReplica From, int Incarnation, int To, long CorrelationId);
}

/// <summary>Ids that are the same in every run.</summary>
internal static class Records
{
    public static Uuid DirectoryId(int node, int replaced) => Metadata.Records.Id(1_000 + node + (100 * replaced));
}
