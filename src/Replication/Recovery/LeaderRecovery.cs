using Compat.Platform;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Recovery;

/// <summary>
/// Finds leaders for partitions of which no replica is known to be whole (the unclean recovery that KIP-966 plans), or whose eligible replicas
/// have crashed. The active controller asks the replicas and keeps the time, and <see cref="Succession"/> decides.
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
    private Dictionary<(ReplicaId Id, int BrokerId), long> _startOffsets = [];
    private int _rounds;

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
            _startOffsets.Clear();
            _waiting.End();
            return Timeout.InfiniteTimeSpan;
        }

        ReplicaSurvey survey = await ReplicaSurvey.RunAsync(partitions, image.Cluster, _startOffsets, send, stopping).ConfigureAwait(false);
        long now = time.GetTimestamp();
        List<Outcome> outcomes = partitions.ConvertAll(partition => Decide(partition, survey, image.Cluster, now));
        _electableSince = outcomes.Where(each => !each.Successor.IsBlocked).ToDictionary(each => KeyOf(each.Partition), each => each.Since);
        _startOffsets = outcomes.Where(each => each.StartOffset is not null)
            .ToDictionary(each => (each.Partition.Id, each.Successor.Leader!.Value), each => each.StartOffset!.Value);
        List<LeaderlessPartition> due = [.. outcomes.Where(each => each is { Successor.Leader: not null, StartOffset: null }).Select(each => each.Partition)];
        List<RecoveredLeader> elected = await controller.RecoverAsync(survey.Reports, due, image.Cluster, stopping).ConfigureAwait(false);
        foreach (RecoveredLeader leader in elected.Where(leader => !leader.WasExpected))
        {
            LogElected(leader.BrokerId, leader.Partition.Name);
        }

        WarnOfUnasked(elected, survey);
        WarnOfWaits(outcomes.FindAll(each => each.Successor.IsBlocked), survey, image.Cluster);
        int round = Interlocked.Increment(ref _rounds);
        return Pauses.After(_startOffsets.Count > 0 ? 1 : round);
    }

    private static (ReplicaId Id, int LeaderEpoch) KeyOf(LeaderlessPartition partition) => (partition.Id, partition.State.LeaderEpoch);

    private Outcome Decide(LeaderlessPartition partition, ReplicaSurvey survey, ClusterImage cluster, long now)
    {
        bool allowsUnclean = controller.AllowsUncleanElection(partition.Topic.Name);
        Vacancy vacancy = partition.ToVacancy(cluster, controller.Sessions) with
        {
            // The controller's periodic election gives up an absent whole replica.
            AcceptsLoss = !partition.HasWholeReplica && allowsUnclean,
            NeedsComparison = !allowsUnclean,
            Unable = [.. partition.State.Replicas.Where(survey.CannotAnswer)],
        };
        List<LogReport> reports = survey.Reports.Of(partition.Id, partition.State, cluster);
        long since = _electableSince.GetValueOrDefault(KeyOf(partition), now);
        Successor successor = Succession.Decide(vacancy, reports, time.GetElapsedTime(since, now));
        long? startOffset = successor.Leader is { } leader ? Succession.FindMissedDeletion(vacancy, reports, leader) : null;
        return new Outcome(partition, successor, since, startOffset);
    }

    private void WarnOfUnasked(List<RecoveredLeader> elected, ReplicaSurvey survey)
    {
        if (elected.Find(leader => leader.Partition.State.Replicas.Any(survey.HasFailed)) is { } first)
        {
            LogElectedUnasked(first.BrokerId, first.Partition.Name, string.Join(", and ", survey.DescribeFailures(first.Partition.State.Replicas)));
        }
    }

    private void WarnOfWaits(List<Outcome> waiting, ReplicaSurvey survey, ClusterImage cluster)
    {
        if (waiting.Count == 0)
        {
            _waiting.End();
            return;
        }

        var warning = WaitWarning.Of(waiting.ConvertAll(each => (each.Partition, each.Successor.Wait)), survey, cluster);
        if (_waiting.ShouldLog($"{warning.Partition} {warning.Reason}", Succession.Grace))
        {
            LogWaiting(warning.Partition, warning.Reason, warning.Remedy);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Broker {BrokerId} leads {Partition}: no replica was known to have all records, and it has the most")]
    private partial void LogElected(int brokerId, TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Broker {BrokerId} leads {Partition} without a comparison of all running replicas, because {Reason}")]
    private partial void LogElectedUnasked(int brokerId, TopicPartition partition, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Partition} waits without a leader: no running replica is known to have all records, and {Reason}. {Remedy}")]
    private partial void LogWaiting(TopicPartition partition, string reason, string remedy);

    // With a start offset, the successor must delete records before it leads.
    private sealed record Outcome(LeaderlessPartition Partition, Successor Successor, long Since, long? StartOffset);
}
