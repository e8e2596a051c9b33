using Compat.Log.Damage;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>
/// Decides whether a damaged replica serves. It does so only while no other replica can be whole. A leader finds that out, and its followers
/// adopt the result. Used by one thread at a time.
/// </summary>
/// <param name="brokerId">node.id.</param>
/// <param name="partitions">The replicas.</param>
/// <param name="losses">Their states.</param>
/// <param name="cluster">The current brokers.</param>
/// <param name="time">For repeated warnings.</param>
/// <param name="logger">Logs the decisions, and why a leader waits.</param>
internal sealed partial class DamageTolerance(
    int brokerId, PartitionRegistry partitions, ReplicaLosses losses, Func<ClusterImage> cluster, TimeProvider time, ILogger logger)
{
    private readonly RepeatedFailure _waits = new(time);
    private readonly Dictionary<Partition, Findings> _findings = [];

    /// <summary>Within this time, a damaged leader hands over if it can, and brokers that start together answer.</summary>
    public static TimeSpan Patience => TimeSpan.FromSeconds(5);

    /// <summary>Whether a replica has been tolerated since it was damaged. A log that looks whole may then be a copy of a damaged one.</summary>
    public bool WasTolerated(Partition partition) => _findings.GetValueOrDefault(partition)?.WasTolerated ?? false;

    /// <summary>Lets a damaged replica serve.</summary>
    public void Tolerate(Partition partition)
    {
        LogNoWholeCopy(partition.TopicPartition);
        FindingsOf(partition).WasTolerated = true;
        partitions.Release(partition);
        losses.Set(partition.Id, ReplicaState.Tolerated);
    }

    /// <summary>Forgets the replicas that are no longer damaged.</summary>
    public void DropHealed()
    {
        foreach (Partition partition in _findings.Keys.ToArray())
        {
            if (partition.IsDeleted || losses.StateOf(partition.Id) is not (ReplicaState.Damaged or ReplicaState.Tolerated))
            {
                _findings.Remove(partition);
            }
        }

        if (_findings.Count == 0)
        {
            _waits.End();
        }
    }

    /// <summary>The questions of a damaged leader that has nobody to hand over to.</summary>
    public List<PeerQuestion> AskAsDamagedLeader(Partition partition, PartitionRegistration state) =>
        [.. RunningPeers(state).Select(peer => new PeerQuestion(partition, state, peer, verify: false))];

    /// <summary>Tolerates a leader's damage if each other replica is damaged too, or would have to copy a corrupt batch.</summary>
    /// <exception cref="IOException">The process has no file handle left.</exception>
    public void DecideAsDamagedLeader(Partition partition, PartitionRegistration state, List<PeerQuestion> questions, CancellationToken cancellation)
    {
        Findings findings = FindingsOf(partition);
        int[] silent = [.. state.Replicas.Remove(brokerId).Except(questions.Where(each => each.Answer is not null).Select(each => each.BrokerId))];
        if (silent.Length > 0)
        {
            if (_waits.ShouldLog($"{partition.TopicPartition}", Patience))
            {
                LogWaiting(partition.TopicPartition, string.Join(", ", silent), brokerId);
            }

            return;
        }

        findings.ObserveProgress(questions.Sum(each => each.Answer!.EndOffset));

        // Any other replica will join the ISR, and then takes over.
        if (questions.TrueForAll(each => each.Answer is { IsDamaged: true } or { IsTolerated: true } || findings.HasDamageFrom(each.Answer!.EndOffset, cancellation)))
        {
            Tolerate(partition);
        }
    }

    /// <summary>The questions of a tolerated replica. A follower asks only its leader, which would hand over to a whole replica.</summary>
    public List<PeerQuestion> AskAsTolerated(Partition partition, PartitionRegistration state)
    {
        Findings findings = FindingsOf(partition);
        return
        [
            .. from peer in RunningPeers(state)
               where state.Leader == brokerId || state.Leader == peer
               where findings.NoBetter.GetValueOrDefault(peer) != StandingOf(peer, state)
               select new PeerQuestion(partition, state, peer, verify: true),
        ];
    }

    /// <summary>Ends the tolerance if the corrupt batches were deleted, or if another replica can be whole.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void DecideAsTolerated(Partition partition, PartitionRegistration state, List<PeerQuestion> questions, CancellationToken cancellation)
    {
        Findings findings = FindingsOf(partition);
        if (partition.Log.LoadReport.Loss != LogLoss.Middle && findings.IsDamageDeleted(cancellation))
        {
            LogDamageDeleted(partition.TopicPartition);
            losses.Set(partition.Id, ReplicaState.Whole);
            return;
        }

        foreach (PeerQuestion question in questions.Where(each => each.IsUnsupported || each.Answer is { IsVerified: true }))
        {
            if (CanBeWhole(question, findings, cancellation))
            {
                LogWholeCopy(partition.TopicPartition, question.BrokerId);
                losses.Set(partition.Id, ReplicaState.Damaged);
                return;
            }

            findings.NoBetter[question.BrokerId] = StandingOf(question.BrokerId, state);
        }

        bool awaitsVerdict = questions.Exists(each => each.Answer is { IsVerified: false, MayLackRecords: false } && state.Isr.Contains(each.BrokerId));
        if (state.Leader == brokerId && !awaitsVerdict)
        {
            losses.ConfirmTolerance(partition.Id, state.LeaderEpoch);
        }
    }

    private static bool CanBeWhole(PeerQuestion question, Findings findings, CancellationToken cancellation)
    {
        bool isInSync = question.State.Isr.Contains(question.BrokerId);
        return question.Answer is { } answer
            ? !question.LacksLocalRecords() && (isInSync || !findings.HasDamageFrom(answer.EndOffset, cancellation))
            : isInSync;
    }

    private IEnumerable<int> RunningPeers(PartitionRegistration state) => state.Replicas.Remove(brokerId).Where(cluster().IsActive);

    private Standing StandingOf(int peer, PartitionRegistration state) =>
        new(cluster().Brokers.GetValueOrDefault(peer)?.Epoch, state.LeaderEpoch, state.Isr.Contains(peer));

    private Findings FindingsOf(Partition partition) => _findings.TryGetValue(partition, out Findings? found) ? found : _findings[partition] = new Findings(partition, time);

    [LoggerMessage(Level = LogLevel.Error, Message = "Every replica of {Partition} is damaged or lacks the damaged records, so each keeps what it has. "
        + "Consumers get only the records that the leader can read")]
    private partial void LogNoWholeCopy(TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The damaged log of {Partition} waits for a whole copy, and its readers wait at the damage. These brokers may have one, "
        + "but have not described their logs: {Brokers}. Start them. To give up the damaged records instead, "
        + "make broker {BrokerId} the only replica with kafka-reassign-partitions")]
    private partial void LogWaiting(TopicPartition partition, string brokers, int brokerId);

    [LoggerMessage(Level = LogLevel.Information, Message = "Healing the damaged log of {Partition}, because broker {BrokerId} may have a whole copy now")]
    private partial void LogWholeCopy(TopicPartition partition, int brokerId);

    [LoggerMessage(Level = LogLevel.Information, Message = "The log of {Partition} is whole again, because its damaged records were deleted")]
    private partial void LogDamageDeleted(TopicPartition partition);

    /// <summary>A verified log can only become better through a restart, another leader or catching up.</summary>
    private sealed record Standing(long? BrokerEpoch, int LeaderEpoch, bool IsInSync);

    /// <summary>What is known of one damaged log, so that repeated questions cause no repeated reads.</summary>
    private sealed class Findings(Partition partition, TimeProvider time)
    {
        private long _lastDamage = -1;
        private long _intactFrom = long.MaxValue;
        private int _cuts = partition.Log.Cuts;
        private (long Progress, long Timestamp) _observed = (-1, time.GetTimestamp());

        public bool WasTolerated { get; set; }

        /// <summary>The other replicas whose verified logs were no better.</summary>
        public Dictionary<int, Standing> NoBetter { get; } = [];

        private static TimeSpan Standstill => TimeSpan.FromSeconds(30);

        /// <summary>Invalidates the verified part of the log when the followers stall, because they may have met newer damage.</summary>
        public void ObserveProgress(long progress)
        {
            if (progress != _observed.Progress)
            {
                _observed = (progress, time.GetTimestamp());
            }
            else if (time.GetElapsedTime(_observed.Timestamp) >= Standstill)
            {
                _observed = (progress, time.GetTimestamp());
                _intactFrom = long.MaxValue;
            }
        }

        /// <summary>Whether a follower at an offset would meet a corrupt batch.</summary>
        public bool HasDamageFrom(long offset, CancellationToken cancellation)
        {
            if (_cuts != partition.Log.Cuts)
            {
                (_cuts, _lastDamage, _intactFrom) = (partition.Log.Cuts, -1, long.MaxValue);
            }

            long from = Math.Max(offset, partition.Log.LogStartOffset);
            if (from <= _lastDamage || from >= _intactFrom)
            {
                return from <= _lastDamage;
            }

            if (partition.Log.Damage.FindFrom(from, cancellation) is { } damage)
            {
                _lastDamage = damage;
                return true;
            }

            _intactFrom = from;
            return false;
        }

        /// <summary>Whether the log had corrupt batches, and now starts after them.</summary>
        public bool IsDamageDeleted(CancellationToken cancellation) => !HasDamageFrom(0, cancellation) && _lastDamage >= 0;
    }
}
