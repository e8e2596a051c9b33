using Compat.Client.Peers;
using Compat.Log.Damage;
using Compat.Platform;
using Compat.Replication.Brokers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>
/// Copies damaged logs again. A withdrawn replica first catches up, and has its leader verify its own log. Only then does it empty itself, and
/// it keeps the old records on its disk until it is in sync.
/// </summary>
/// <param name="brokerId">node.id.</param>
/// <param name="partitions">The replicas.</param>
/// <param name="losses">The replicas that lack records.</param>
/// <param name="checks">The checks of local logs, which this loop runs too.</param>
/// <param name="send">Asks a broker.</param>
/// <param name="time">For pauses.</param>
/// <param name="logger">Logs each step.</param>
internal sealed partial class ReplicaHealer(
    int brokerId, PartitionRegistry partitions, ReplicaLosses losses, LogChecks checks, ReplicaSurvey.Send send, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    private readonly RequestLoop _loop = new(time);
    private readonly RepeatedFailure _failures = new(time);
    private readonly List<(Partition Partition, DamagedFiles? Files)> _copying = [];
    private readonly Lock _lock = new();
    private readonly HashSet<Partition> _stuck = [];

    private static TimeSpan Pause => TimeSpan.FromMilliseconds(100);

    // A damaged leader hands over within this time if it can.
    private static TimeSpan Patience => TimeSpan.FromSeconds(5);

    /// <summary>Starts the loop.</summary>
    public void Start() => _loop.Start("replica healing", RunRoundAsync);

    /// <summary>Looks for work.</summary>
    public void Wake() => _loop.Wake();

    /// <summary>Makes the leader of a partition check its log, because this follower gets corrupt records from it.</summary>
    public void OnCorruptFetch(Partition partition)
    {
        lock (_lock)
        {
            _stuck.Add(partition);
        }

        Wake();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<TimeSpan> RunRoundAsync(CancellationToken stopping)
    {
        bool hasChecked = checks.Run(stopping);
        losses.Review();
        List<Partition> stuck = TakeStuck();
        List<Partition> damaged = [.. losses.FindDamaged().Select(FindFollowing).OfType<Partition>()];
        await Task.WhenAll(damaged.Union(stuck).GroupBy(partition => partition.LeaderId).Select(group => AskAsync(group.Key, group, damaged, stopping))).ConfigureAwait(false);
        foreach ((Partition Partition, DamagedFiles? Files) copy in _copying.FindAll(IsDone))
        {
            _copying.Remove(copy);
            losses.EndCopy(IdOf(copy.Partition));
        }

        if (!hasChecked && _copying.Count == 0 && !losses.HasWithdrawn)
        {
            return Timeout.InfiniteTimeSpan;
        }

        // No event ends this pause, so that reads that keep failing cause few checks.
        await Task.Delay(Pause, time, stopping).ConfigureAwait(false);
        return TimeSpan.Zero;
    }

    private List<Partition> TakeStuck()
    {
        lock (_lock)
        {
            List<Partition> stuck = [.. _stuck.Where(partition => partition.LeaderId >= 0 && !partition.IsLeader)];
            _stuck.Clear();
            return stuck;
        }
    }

    // The controller must know before the log is emptied, and the leader must have all that this replica has.
    private Partition? FindFollowing(ReplicaId id) =>
        partitions.TryGet(id.TopicId, id.Partition, out Partition? partition) && partition.HasReachedLeader && !partition.Log.IsFailed
        && partition.Registration is var state && state.DirectoryOf(brokerId) == DirectoryIds.Lost && !state.Isr.Contains(brokerId)
            ? partition
            : null;

    private async Task AskAsync(int leaderId, IEnumerable<Partition> all, List<Partition> damaged, CancellationToken stopping)
    {
        (Partition Partition, PartitionRegistration State)[] asked = [.. all.Take(ReplicaReporter.MaxPerRequest).Select(each => (each, each.Registration))];
        var request = new DescribeReplicasRequest { Verify = true };
        request.Partitions.AddRange(asked.Select(each => new DescribeReplicasRequest.ReplicaId { Topic = each.Partition.TopicId, Partition = each.Partition.TopicPartition.Partition }));
        using PeerResult<DescribeReplicasResponse> answer = await send(leaderId, request, stopping).ConfigureAwait(false);
        List<DescribeReplicasResponse.ReplicaLog> logs = answer.IsAnswered ? answer.Response.Replicas : [];
        for (int index = 0; index < asked.Length; index++)
        {
            (Partition partition, PartitionRegistration state) = asked[index];
            if (state.Leader != leaderId || !damaged.Contains(partition))
            {
                continue;
            }

            // Apache Kafka and earlier releases cannot verify their logs.
            DescribeReplicasResponse.ReplicaLog? leader = logs.ElementAtOrDefault(index);
            if (leader is { MayLackRecords: true })
            {
                OnDamagedLeader(partition, state, leader.IsTolerated);
            }
            else if (leader is { IsVerified: true } || answer.Failure == PeerFailure.UnsupportedVersion)
            {
                CopyAgain(partition, state, leader?.Gaps);
            }
        }
    }

    private void OnDamagedLeader(Partition partition, PartitionRegistration state, bool isTolerated)
    {
        if (isTolerated || state.Replicas.All(replica => replica == state.Leader || state.DirectoryOf(replica) == DirectoryIds.Lost))
        {
            Tolerate(partition);
        }
        else if (_failures.ShouldLog($"{partition.TopicPartition}", Patience))
        {
            LogLeaderDamaged(partition.TopicPartition, state.Leader);
        }
    }

    private void Tolerate(Partition partition)
    {
        LogNoWholeCopy(partition.TopicPartition);
        losses.Set(IdOf(partition), ReplicaState.Tolerated);
    }

    /// <param name="partition">The damaged replica.</param>
    /// <param name="state">Its partition when the leader was asked.</param>
    /// <param name="gaps">The gaps of the leader's verified log; null if the leader cannot verify it.</param>
    private void CopyAgain(Partition partition, PartitionRegistration state, List<DescribeReplicasResponse.OffsetGap>? gaps)
    {
        try
        {
            // The leader may have copied another replica's hole.
            if (gaps?.Exists(gap => partition.Log.HasBatchIn(gap.FromOffset, gap.ToOffset)) == true)
            {
                Tolerate(partition);
                return;
            }

            DamagedFiles files = partition.Log.KeepAll();
            if (!partitions.TryEmpty(partition, state.LeaderEpoch))
            {
                partition.Log.DeleteKept(files);
                return;
            }

            LogCopying(partition.TopicPartition, state.Leader, partition.Log.DirectoryPath, gaps is null ? "you delete them" : "it is in sync");
            lock (_lock)
            {
                _copying.Add((partition, gaps is null ? null : files));
            }

            _failures.End();
            losses.Set(IdOf(partition), ReplicaState.Copying);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            if (!partition.IsDeleted && _failures.ShouldLog(exception.Message))
            {
                LogNotEmptied(partition.TopicPartition, exception.Message);
            }
        }
    }

    private bool IsDone((Partition Partition, DamagedFiles? Files) copy)
    {
        Partition partition = copy.Partition;

        // If this replica was elected before it had caught up, the old files may have records that no log has.
        if (partition.IsDeleted || partition.Log.IsClosed || (partition.Registration.Isr is [var only] && only == brokerId))
        {
            return true;
        }

        if (!partition.Registration.Isr.Contains(brokerId))
        {
            return false;
        }

        if (copy.Files is not null)
        {
            partition.Log.DeleteKept(copy.Files);
        }

        LogHealed(partition.TopicPartition);
        return true;
    }

    private static ReplicaId IdOf(Partition partition) => new(partition.TopicId, partition.TopicPartition.Partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Copying the damaged log of {Partition} again from broker {LeaderId}. "
        + "Its old records are kept in .damaged files in {Directory} until {Condition}")]
    private partial void LogCopying(TopicPartition partition, int leaderId, string directory, string condition);

    [LoggerMessage(Level = LogLevel.Information, Message = "The log of {Partition} is whole again")]
    private partial void LogHealed(TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The damaged log of {Partition} stays out of sync, because that of its leader {LeaderId} is damaged too. "
        + "It is copied again once another replica leads: start or check the other replicas")]
    private partial void LogLeaderDamaged(TopicPartition partition, int leaderId);

    [LoggerMessage(Level = LogLevel.Error, Message = "Every replica of {Partition} is damaged, so each keeps what it has. Consumers get only the records that the leader can read")]
    private partial void LogNoWholeCopy(TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The damaged log of {Partition} cannot be copied again yet, because its old records must be kept first: {Reason}")]
    private partial void LogNotEmptied(TopicPartition partition, string reason);
}
