using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Quorum.Core;
using Compat.Wire;

namespace Compat.Replication.Tests.Quorum.Simulation;

/// <summary>A node of the simulation: its disk, its clock, and the core of the process that runs upon them.</summary>
internal sealed class SimulatedReplica
{
    private readonly QuorumRules _rules;
    private readonly double _clockRate;
    private int _replacedDisks;
    private QuorumCore? _core;
    private List<byte>? _partialSnapshot;
    private readonly Queue<Action<QuorumCore>> _inputs = [];
    private readonly Queue<QuorumEffect> _effects = [];
    private bool _isWritingVote;
    private long _writingMs;
    private bool _isFlushing;
    private bool _flushAgain;

    public SimulatedReplica(QuorumSimulation simulation, int id, bool isController, double clockRate, QuorumRules rules)
    {
        Simulation = simulation;
        Id = id;
        IsController = isController;
        _clockRate = clockRate;
        _rules = rules;
    }

    public QuorumSimulation Simulation { get; }

    public int Id { get; }

    /// <summary>False for a node that can never vote.</summary>
    public bool IsController { get; }

    public SimulatedDisk Disk { get; private set; } = new();

    /// <summary>The node with the disk that it has now.</summary>
    public ReplicaKey Key => new(Id, Records.DirectoryId(Id, _replacedDisks));

    public int Incarnation { get; private set; }

    public bool IsUp => _core is not null;

    public bool HasSlowDisk { get; set; }

    public QuorumCore Core => _core ?? throw new InvalidOperationException($"Node {Id} is down.");

    private Moment Now => new((long)((Simulation.NowMs - _writingMs) * _clockRate), Simulation.NowMs);

    public void Start()
    {
        Incarnation++;
        _core = new QuorumCore(
            Simulation.OptionsOf(this), Disk.Index(), Disk.Voters(Simulation.VotersKnownTo(this)), new Random(Simulation.Random.Next()), _rules);
        Do(core => core.Start(Disk.Election, Now));
    }

    public void Crash(bool losesPower)
    {
        _core = null;
        _partialSnapshot = null;
        (_isFlushing, _flushAgain, _isWritingVote) = (false, false, false);
        _inputs.Clear();
        _effects.Clear();
        if (losesPower)
        {
            Disk.LosePower(Simulation.Random);
        }
        else
        {
            Disk.Kill();
        }
    }

    /// <summary>The node comes back with another disk, on which nothing is.</summary>
    public void ReplaceDisk()
    {
        _replacedDisks++;
        Disk = new SimulatedDisk();
        Start();
    }

    public void Receive(long token, QuorumRequest request) => Do(core => core.Receive(token, request, Now));

    public void Receive(int from, long correlationId, QuorumReply answer) => Do(core => core.Receive(from, correlationId, answer, Now));

    public void Fail(int nodeId, long correlationId, RequestFailure failure) => Do(core => core.Fail(nodeId, correlationId, failure, Now));

    public void Resign() => Do(core => core.Resign(core.Epoch, Now));

    /// <summary>Has the leader raise kraft.version, if it can.</summary>
    public void UpgradeKRaftVersion() => Do(core => core.UpgradeKRaftVersion(core.Epoch, 1, validateOnly: false, Now));

    public void Propose(Func<long, int, byte[]> batch) => Do(core =>
    {
        if (core.MayPropose(core.Epoch))
        {
            byte[] proposed = batch(core.Log.EndOffset, core.Epoch);
            Disk.Append(proposed);
            core.Propose(proposed, Now);
        }
    });

    /// <summary>Makes a snapshot of everything that is committed here.</summary>
    public void Snapshot()
    {
        long offset = Core.HighWatermark;
        int epoch = Core.Log.EpochBefore(offset);
        if (offset == 0 || (Disk.Snapshots.Count > 0 && Disk.Snapshots.Keys[^1].Offset >= offset))
        {
            return;
        }
        var id = new OffsetAndEpoch(offset, epoch);
        Disk.Add(StoredSnapshot.Of(id, Simulation.Committed.StateAt(offset), Simulation.Random.Next(3_000), Core.VoterHistory.Before(offset)), keep: 2);
        Core.SnapshotCreated(id, Disk.Snapshots.Keys[0], Disk.StartOffset);
    }

    private void Do(Action<QuorumCore> input)
    {
        if (_core is not { } core)
        {
            return;
        }
        if (_isWritingVote)
        {
            // As the driver does: one input after the other.
            _inputs.Enqueue(input);
            return;
        }
        input(core);
        CarryOut(core);
    }

    private void CarryOut(QuorumCore core)
    {
        do
        {
            core.TakeEffects().ForEach(_effects.Enqueue);
            while (_effects.TryDequeue(out QuorumEffect? effect))
            {
                if (Simulation.CrashesBetweenEffects(this))
                {
                    return;
                }
                Simulation.Trace?.Invoke($"{Simulation.NowMs} {Id} {core.State.GetType().Name} {effect}");
                if (effect is PersistElection persist && Simulation.VoteMs(this) is > 0 and var tookMs)
                {
                    WriteVote(core, persist.State, tookMs);
                    return;
                }
                CarryOut(core, effect);
            }
        }
        while (core.HasEffects);
        Simulation.Check(this);
        ScheduleTick(core);
    }

    /// <summary>Nothing else happens on the node until the vote is on the disk; a crash before that leaves the old one or the new one.</summary>
    private void WriteVote(QuorumCore core, QuorumState state, long tookMs)
    {
        _isWritingVote = true;
        if (Simulation.Random.Next(2) == 0)
        {
            Disk.Election = state;
        }
        Simulation.After(tookMs, () =>
        {
            if (!ReferenceEquals(core, _core))
            {
                return;
            }
            Disk.Election = state;
            _isWritingVote = false;
            _writingMs += tookMs;
            core.ElectionPersisted(tookMs);
            CarryOut(core);
            while (!_isWritingVote && _inputs.TryDequeue(out Action<QuorumCore>? input))
            {
                Do(input);
            }
        });
    }

    private void CarryOut(QuorumCore core, QuorumEffect effect)
    {
        switch (effect)
        {
            case PersistElection persist:
                Disk.Election = persist.State;
                break;
            case AppendToLog append:
                Disk.Append(append.Batches);
                break;
            case TruncateLog truncate:
                Disk.TruncateTo(truncate.Offset);
                break;
            case FlushLog:
                Flush();
                break;
            case SendRequest send:
                Simulation.Send(this, send);
                break;
            case SendReply answer:
                Simulation.Answer(this, answer.Token, Fill(answer.Answer));
                break;
            case StoreSnapshotPiece piece:
                Store(core, piece);
                break;
        }
    }

    private QuorumReply Fill(QuorumReply answer) => answer switch
    {
        FetchLogReply { ReadFrom: { } from } fetch => fetch with { Records = Disk.Read(from, fetch.MaxBytes) },
        FetchSnapshotReply { Error: ErrorCode.None } piece => Fill(piece),
        _ => answer,
    };

    private FetchSnapshotReply Fill(FetchSnapshotReply answer)
    {
        if (!Disk.Snapshots.TryGetValue(answer.SnapshotId, out StoredSnapshot? snapshot))
        {
            return answer with { Error = ErrorCode.SnapshotNotFound };
        }
        int length = (int)Math.Min(answer.MaxBytes, snapshot.Bytes.Length - answer.Position);
        return answer with { Size = snapshot.Bytes.Length, Bytes = snapshot.Bytes.AsMemory((int)answer.Position, length) };
    }

    private void Store(QuorumCore core, StoreSnapshotPiece piece)
    {
        if (piece.Position == 0)
        {
            _partialSnapshot = [];
        }
        if (_partialSnapshot!.Count != piece.Position)
        {
            throw new InvariantViolation($"a piece of a snapshot came for {piece.Position} and not for {_partialSnapshot.Count}");
        }
        _partialSnapshot.AddRange(piece.Bytes.Span);
        if (!piece.IsLast)
        {
            return;
        }
        // The invariant knows which voters the file has, since all snapshots of an offset say the same.
        var snapshot = new StoredSnapshot(piece.Id, [.. _partialSnapshot], Simulation.Committed.VotersAt(piece.Id.Offset));
        if (snapshot.State != Simulation.Committed.StateAt(piece.Id.Offset))
        {
            throw new InvariantViolation($"the snapshot {piece.Id} that {Id} has fetched is not what was committed");
        }
        Disk.Install(snapshot);
        core.SnapshotInstalled(piece.Id, snapshot.Voters, Now);
    }

    private void Flush()
    {
        _flushAgain = _isFlushing;
        if (_isFlushing)
        {
            return;
        }
        _isFlushing = true;
        OffsetAndEpoch end = Disk.End;
        List<StoredBatch> content = Disk.Content();
        int incarnation = Incarnation;
        Simulation.After(Simulation.FlushMs(this), () =>
        {
            if (!IsUp || Incarnation != incarnation)
            {
                return;
            }
            Disk.MakeDurable(content);
            _isFlushing = false;
            if (_flushAgain)
            {
                Flush();
            }
            Do(core => core.Flushed(end, Now));
        });
    }

    private void ScheduleTick(QuorumCore core)
    {
        if (core.NextTickMs == long.MaxValue)
        {
            return;
        }
        long delayMs = Math.Max(1, (long)Math.Ceiling((core.NextTickMs - Now.ElapsedMs) / _clockRate));
        long dueMs = Simulation.NowMs + delayMs;
        if (_tickDueMs > Simulation.NowMs && _tickDueMs <= dueMs && _tickIncarnation == Incarnation)
        {
            return;
        }
        (_tickDueMs, _tickIncarnation) = (dueMs, Incarnation);
        int incarnation = Incarnation;
        Simulation.After(delayMs, () =>
        {
            if (IsUp && Incarnation == incarnation && _tickDueMs == dueMs)
            {
                _tickDueMs = 0;
                Do(each => each.Tick(Now));
            }
        });
    }

    private long _tickDueMs;
    private int _tickIncarnation;
}
