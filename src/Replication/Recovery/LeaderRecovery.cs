using Compat.Platform;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>
/// Finds leaders for partitions of which no replica is known to be whole (the unclean recovery that KIP-966 plans), or whose eligible replicas
/// have crashed. The active controller asks the replicas, and elects the best log once it has the answers that matter.
/// </summary>
/// <param name="controller">This node's controller.</param>
/// <param name="loader">Supplies the committed metadata.</param>
/// <param name="send">Asks a broker.</param>
/// <param name="time">For pauses.</param>
/// <param name="logger">Logs elections, and why partitions wait.</param>
internal sealed partial class LeaderRecovery(QuorumController controller, MetadataLoader loader, ReplicaSurvey.Send send, TimeProvider time, ILogger logger)
    : IMetadataPublisher, IAsyncDisposable
{
    private readonly RequestLoop _loop = new(time);
    private readonly RepeatedFailure _waiting = new(time);
    private Dictionary<(ReplicaId Id, int LeaderEpoch), long> _electableSince = [];
    private int _rounds;

    /// <summary>
    /// How long an eligible replica or a last leader without known damage waits for the others. Its directory may be an older copy that looks like
    /// one after a crash. Brokers that start together answer within this time.
    /// </summary>
    private static TimeSpan Grace => TimeSpan.FromSeconds(3);

    /// <summary>How long it waits for a broker that has registered and still recovers its logs.</summary>
    private static TimeSpan StartGrace => TimeSpan.FromSeconds(30);

    // A broker opens its port a moment after it is unfenced.
    private static Backoff Pauses => Backoff.FromMilliseconds(5, 500);

    /// <summary>Starts the loop.</summary>
    public void Start() => _loop.Start("leader recovery", RunRoundAsync);

    /// <summary>Looks for such partitions again, for example after this node has become the active controller.</summary>
    public void Wake()
    {
        Volatile.Write(ref _rounds, 0);
        _loop.Wake();
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
    }

    /// <inheritdoc/>
    public void OnMetadataVisible(MetadataDelta delta)
    {
        bool haveBrokersChanged = !ReferenceEquals(delta.Before.Cluster, loader.Image.Cluster);
        if (haveBrokersChanged || HasLostLeader(delta))
        {
            Wake();
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private static bool HasLostLeader(MetadataDelta delta) =>
        delta.Topics?.Changed.Any(topic => topic.ChangedPartitions.Any(each => each.Value.Leader == PartitionRegistration.NoLeader)) == true;

    private async Task<TimeSpan> RunRoundAsync(CancellationToken stopping)
    {
        MetadataImage image = loader.Image;
        List<LeaderlessPartition> partitions = controller.IsActive ? LeaderlessPartition.FindAll(image) : [];
        if (partitions.Count == 0)
        {
            _electableSince.Clear();
            _waiting.End();
            return Timeout.InfiniteTimeSpan;
        }

        ReplicaSurvey survey = await ReplicaSurvey.RunAsync(partitions, image.Cluster, send, stopping).ConfigureAwait(false);
        Dictionary<(ReplicaId, int), long> earlier = _electableSince;
        _electableSince = [];
        ILookup<bool, LeaderlessPartition> byDue = partitions.ToLookup(partition => IsDue(partition, survey, image, earlier));
        List<RecoveredLeader> elected = await controller.RecoverAsync(survey.Reports, [.. byDue[true]], image.Cluster, stopping).ConfigureAwait(false);
        foreach (RecoveredLeader leader in elected.Where(leader => !leader.WasExpected))
        {
            LogElected(leader.BrokerId, leader.Partition.Name);
        }

        WarnOfWaits([.. byDue[false]], survey, image.Cluster);
        return Pauses.After(Interlocked.Increment(ref _rounds));
    }

    private bool IsDue(LeaderlessPartition partition, ReplicaSurvey survey, MetadataImage image, Dictionary<(ReplicaId, int), long> earlier)
    {
        List<LogReport> reports = survey.Reports.Of(partition.Id, partition.State, image.Cluster);
        int[] silent = [.. partition.State.Replicas.Except(reports.Select(report => report.BrokerId))];
        BrokerSessions sessions = controller.Sessions;
        bool hasLog = reports.Exists(report => report.HasLog);
        int? leader = partition.FindUndamagedLeader(reports);
        bool isElectable;
        if (partition.HasWholeReplica)
        {
            isElectable = image.Cluster.FindRunningEligible(partition.State).Except(sessions.SilentSinceOutage).Any();
        }
        else if (silent.Length == 0)
        {
            return hasLog;
        }
        else
        {
            isElectable = (leader is { } last && image.Cluster.MayJoinIsr(partition.State, last, brokerEpoch: -1))
                || (hasLog && controller.AllowsUncleanElection(partition.Topic.Name));
        }

        if (!isElectable)
        {
            return false;
        }

        (ReplicaId, int) key = (partition.Id, partition.State.LeaderEpoch);
        long since = _electableSince[key] = earlier.GetValueOrDefault(key, time.GetTimestamp());
        bool isNothingToLearn = silent.All(survey.CannotAnswer) || (leader is { } unable && survey.CannotAnswer(unable));
        return isNothingToLearn || time.GetElapsedTime(since) >= (silent.Any(IsStarting) ? StartGrace : Grace);

        bool IsStarting(int brokerId) => image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) && broker.Fenced && sessions.Of(brokerId, broker.Epoch) is not null;
    }

    private void WarnOfWaits(List<LeaderlessPartition> waiting, ReplicaSurvey survey, ClusterImage cluster)
    {
        // A partition that is about to be elected needs no operator.
        waiting.RemoveAll(partition => _electableSince.ContainsKey((partition.Id, partition.State.LeaderEpoch)));
        if (waiting.Count == 0)
        {
            _waiting.End();
            return;
        }

        LeaderlessPartition first = waiting.MinBy(partition => (TopicName.IsInternal(partition.Topic.Name), partition.Topic.Name.Length, partition.Index))!;
        string reason = DescribeWait(first, survey, cluster);
        if (_waiting.ShouldLog($"{first.Name} {reason}", Grace))
        {
            string others = waiting.Count > 1 ? $". {waiting.Count - 1} more partitions wait too, and --all-topic-partitions selects them all" : "";
            LogWaiting(first.Name, reason, UncleanElectionCommand.For(first.Name), others);
        }
    }

    private static string DescribeWait(LeaderlessPartition partition, ReplicaSurvey survey, ClusterImage cluster)
    {
        IEnumerable<int> answered = survey.Reports.Of(partition.Id, partition.State, cluster).Select(report => report.BrokerId);
        string[] reasons = [.. partition.State.Replicas.Except(answered).Select(Describe)];
        return reasons.Length > 0 ? string.Join(", and ", reasons)
            : partition.HasWholeReplica ? "the controller has had no heartbeat from the eligible ones" : "no replica has a log";

        string Describe(int broker)
        {
            if (!cluster.IsActive(broker))
            {
                return $"broker {broker} does not run";
            }

            return survey.CannotAnswer(broker) ? $"broker {broker} is Apache Kafka or an earlier release, which cannot describe its log" : $"broker {broker} has not described its log";
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Broker {BrokerId} leads {Partition}: no replica was known to have all records, and it has the most")]
    private partial void LogElected(int brokerId, TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Partition} waits without a leader: no running replica is known to have all records, and {Reason}. "
        + "To elect a running replica and accept the loss of what it lacks, run: {Command}{Others}")]
    private partial void LogWaiting(TopicPartition partition, string reason, string command, string others);
}
