using Compat.Platform;
using Compat.Replication.Brokers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>
/// Moves the local replicas through the states of healing. A damaged replica first catches up, and has its leader verify its own log. Only
/// then does it empty itself. Each round asks the other replicas, and then acts on their answers.
/// </summary>
internal sealed partial class ReplicaHealer : IAsyncDisposable
{
    private readonly int _brokerId;
    private readonly PartitionRegistry _partitions;
    private readonly ReplicaLosses _losses;
    private readonly ReplicaSurvey.Send _send;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RequestLoop _loop;
    private readonly RepeatedFailure _failures;
    private readonly RepeatedFailure _waits;
    private readonly HealingPauses _pauses;
    private readonly ReplicaCopies _copies;
    private readonly DamageTolerance _tolerance;
    private readonly Lock _lock = new();
    private readonly HashSet<Partition> _stuck = [];
    private readonly HashSet<Partition> _outdated = [];

    /// <param name="brokerId">node.id.</param>
    /// <param name="partitions">The replicas.</param>
    /// <param name="losses">Their states.</param>
    /// <param name="cluster">The current brokers.</param>
    /// <param name="send">Asks a broker.</param>
    /// <param name="time">For pauses.</param>
    /// <param name="logger">Logs each step.</param>
    public ReplicaHealer(
        int brokerId, PartitionRegistry partitions, ReplicaLosses losses, Func<ClusterImage> cluster, ReplicaSurvey.Send send, TimeProvider time, ILogger logger)
    {
        _brokerId = brokerId;
        _partitions = partitions;
        _losses = losses;
        _send = send;
        _time = time;
        _logger = logger;
        _loop = new RequestLoop(time);
        _failures = new RepeatedFailure(time);
        _waits = new RepeatedFailure(time);
        _pauses = new HealingPauses(time);
        _copies = new ReplicaCopies(partitions, time, logger);
        _tolerance = new DamageTolerance(brokerId, partitions, losses, cluster, time, logger);
    }

    private static TimeSpan Pause => TimeSpan.FromMilliseconds(100);

    // A replica can stay tolerated for good.
    private static TimeSpan ToleratedPause => TimeSpan.FromSeconds(1);

    /// <summary>Starts the loop.</summary>
    public void Start() => _loop.Start("replica healing", RunRoundAsync);

    /// <summary>Looks for work.</summary>
    public void Wake() => _loop.Wake();

    /// <summary>Makes the leader of a partition check its log, because this follower gets corrupt records from it.</summary>
    public void OnCorruptFetch(Partition partition) => Note(_stuck, partition);

    /// <summary>Makes a follower a damaged replica, because it has less than it had confirmed.</summary>
    public void OnOutdated(Partition partition)
    {
        if (!partition.IsKnownDamaged)
        {
            Note(_outdated, partition);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<TimeSpan> RunRoundAsync(CancellationToken stopping)
    {
        MarkOutdated();
        _losses.Review();
        List<(Partition Partition, ReplicaState State)> replicas = _losses.FindHealing();
        CleanUp();
        List<Step> steps = [.. Take(_stuck).Select(PlanStuck).OfType<Step>()];
        foreach ((Partition partition, ReplicaState state) in replicas)
        {
            Try(partition, () => steps.AddRange(Plan(partition, state, stopping) is { } step ? [step] : []));
        }

        await PeerQuestion.AskAsync(steps.SelectMany(step => step.Questions), _send, stopping).ConfigureAwait(false);
        foreach (Step step in steps.Where(each => each.Partition.LeaderEpoch == each.LeaderEpoch))
        {
            Try(step.Partition, step.Act);
        }

        if (!_losses.HasWithdrawn && replicas.TrueForAll(each => each.State == ReplicaState.Tolerated || !each.Partition.Log.HasOtherReplicas))
        {
            _waits.End();
            return replicas.Exists(each => each.State == ReplicaState.Tolerated) ? ToleratedPause : Timeout.InfiniteTimeSpan;
        }

        // No event ends this pause, so that a busy controller causes few requests.
        await Task.Delay(Pause, _time, stopping).ConfigureAwait(false);
        return TimeSpan.Zero;
    }

    // It runs after the states were read, so that the end of an earlier copy cannot follow the start of the next one.
    private void CleanUp()
    {
        foreach ((Partition partition, bool isInSync) in _losses.TakeEndedCopies())
        {
            Try(partition, () => _copies.End(partition, isInSync));
        }

        _copies.DropDeleted();
        _tolerance.DropHealed();
        _pauses.Expire();
    }

    private void Note(HashSet<Partition> notices, Partition partition)
    {
        lock (_lock)
        {
            notices.Add(partition);
        }

        Wake();
    }

    private List<Partition> Take(HashSet<Partition> notices)
    {
        lock (_lock)
        {
            List<Partition> taken = [.. notices];
            notices.Clear();
            return taken;
        }
    }

    private void MarkOutdated()
    {
        foreach (Partition partition in Take(_outdated).Where(each => each is { IsKnownDamaged: false, IsDeleted: false }))
        {
            LogOutdated(partition.TopicPartition, partition.Log.LogEndOffset);
            _losses.Set(partition.Id, ReplicaState.Damaged);
        }
    }

    // The question makes the leader find its damage.
    private Step? PlanStuck(Partition partition) => AskLeader(partition, partition.Registration, _ => { });

    private Step? Plan(Partition partition, ReplicaState own, CancellationToken stopping)
    {
        PartitionRegistration state = partition.Registration;
        if (partition.Log.IsFailed || partition.Log.IsClosed)
        {
            return null;
        }

        if (own == ReplicaState.Copying)
        {
            return _copies.LacksRoom(partition) ? AskLeader(partition, state, MakeRoom) : null;
        }

        if (own == ReplicaState.Tolerated)
        {
            List<PeerQuestion> questions = _tolerance.AskAsTolerated(partition, state);
            return new Step(partition, state.LeaderEpoch, questions, () => _tolerance.DecideAsTolerated(partition, state, questions, stopping));
        }

        if (partition.IsLeader && state is { Isr.Length: 1, Replicas.Length: > 1 })
        {
            List<PeerQuestion> questions = _tolerance.AskAsDamagedLeader(partition, state);
            return new Step(partition, state.LeaderEpoch, questions, () => _tolerance.DecideAsDamagedLeader(partition, state, questions, stopping));
        }

        return PlanDamagedFollower(partition, state);
    }

    private Step? PlanDamagedFollower(Partition partition, PartitionRegistration state)
    {
        // The controller must know before the log is emptied, and the leader must have all that this replica has.
        if (!partition.HasReachedLeader || state.DirectoryOf(_brokerId) != DirectoryIds.Lost)
        {
            return null;
        }

        // Kafka's leader adds a lost replica to the ISR at each fetch from its end. The repeated report removes it for good only without fetches.
        if (state.Isr.Contains(_brokerId))
        {
            _partitions.Hold(partition, state.LeaderEpoch);
            return null;
        }

        return AskLeader(partition, state, Heal);
    }

    private Step? AskLeader(Partition partition, PartitionRegistration state, Action<PeerQuestion> act)
    {
        if (state.Leader == PartitionRegistration.NoLeader || state.Leader == _brokerId || !_pauses.IsOver(partition))
        {
            return null;
        }

        var question = new PeerQuestion(partition, state, state.Leader, verify: true);
        return new Step(partition, state.LeaderEpoch, [question], () =>
        {
            if (question.Answer is { IsVerified: true })
            {
                _pauses.Add(partition);
            }

            act(question);
        });
    }

    private void Heal(PeerQuestion leader)
    {
        Partition partition = leader.Partition;
        if (leader.Answer is { IsTolerated: true } || leader.LacksLocalRecords())
        {
            _tolerance.Tolerate(partition);
        }
        else if (leader.Answer is { MayLackRecords: true })
        {
            WarnOfDamagedLeader(leader);
        }
        else if (leader.Answer is { IsVerified: true })
        {
            // A compacted log reports no gaps, so it can hide a hole that it has copied from a tolerated one.
            CopyAgain(leader, isLeaderVerified: !(partition.Log.Config.CleanupCompact && _tolerance.WasTolerated(partition)));
        }
        else if (leader.IsUnsupported && !partition.IsHeld)
        {
            // The last fetch may still bring this replica into the ISR, which a later round shows.
            _partitions.Hold(partition, leader.State.LeaderEpoch);
        }
        else if (leader.IsUnsupported)
        {
            _pauses.Add(partition);
            CopyAgain(leader, isLeaderVerified: false);
        }
    }

    private void WarnOfDamagedLeader(PeerQuestion leader)
    {
        if (_waits.ShouldLog($"{leader.Partition.TopicPartition}", DamageTolerance.Patience))
        {
            LogLeaderDamaged(leader.Partition.TopicPartition, leader.BrokerId);
        }
    }

    private void CopyAgain(PeerQuestion leader, bool isLeaderVerified)
    {
        Partition partition = leader.Partition;
        if (!partition.Registration.Isr.Contains(_brokerId) && _copies.TryStart(partition, leader.State.LeaderEpoch, isLeaderVerified))
        {
            _losses.Set(partition.Id, ReplicaState.Copying);
        }
    }

    // The old log is no longer open, so nothing tells whether it has records in a gap.
    private void MakeRoom(PeerQuestion leader)
    {
        if (leader.Answer is { IsVerified: true, MayLackRecords: false, Gaps: [] } && _losses.StateOf(leader.Partition.Id) == ReplicaState.Copying)
        {
            _copies.MakeRoom(leader.Partition);
        }
    }

    private void Try(Partition partition, Action action)
    {
        try
        {
            action();
        }
        catch (ObjectDisposedException)
        {
            // The log or a segment was deleted meanwhile.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (!partition.IsDeleted && _failures.ShouldLog(exception.Message))
            {
                LogFailed(partition.TopicPartition, exception.Message);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The damaged log of {Partition} stays out of sync, because that of its leader {LeaderId} is damaged too. "
        + "It is copied again once another replica leads: start or check the other replicas")]
    private partial void LogLeaderDamaged(TopicPartition partition, int leaderId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log of {Partition} ends at offset {EndOffset}, below what every replica had confirmed, as after a restore from a backup. "
        + "It may have keys that were deleted since, so it is copied again")]
    private partial void LogOutdated(TopicPartition partition, long endOffset);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Healing the log of {Partition} failed: {Reason}")]
    private partial void LogFailed(TopicPartition partition, string reason);

    /// <summary>What a replica asks in one round, and what it then does unless its leader has changed.</summary>
    private sealed record Step(Partition Partition, int LeaderEpoch, List<PeerQuestion> Questions, Action Act);
}
