using Compat.Brokers.Configuration;
using Compat.Brokers.Fetching;
using Compat.Client.Admin;
using Compat.Coordination.Connections;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>The cleanup between tests that share a cluster.</summary>
public sealed partial class TestKafka
{
    private bool _hadTrafficBeforeReset;
    private (TopicImage[] Topics, IReadOnlyDictionary<TopicPartition, long> Starts)? _lastReset;

    /// <summary>The consumers that assertions, resets and the clock wait for.</summary>
    internal ConsumerModel Consumers { get; } = new(HostMachine.RunningTime);

    /// <summary>The offsets that resets have removed. A restore replaces it while no broker runs.</summary>
    internal ResetGaps Gaps { get; private set; } = new();

    /// <summary>It holds from the start of a restore until the groups read again.</summary>
    internal ResetHold ResetHold { get; } = new(HostMachine.RunningTime);

    internal ProcessConnections Connections { get; } = new();

    /// <summary>Whether any client has used the brokers or the schema registry.</summary>
    internal bool HasHadClients => _hadTrafficBeforeReset || Traffic.Count > 0 || _registry.IsUsed;

    /// <summary>
    /// Prepares the cluster for the next test while the application keeps running. It removes all faults, repairs and starts all
    /// brokers, sets the clock back, empties the topics, removes dead group members, deletes groups without members, clears
    /// <see cref="Traffic"/> and reports the <see cref="Warnings"/>. Topics, schemas and live members stay, and offsets do not start again at 0.
    /// A consumer that is behind continues at the next record.
    /// </summary>
    /// <param name="keep">The topics that keep their records.</param>
    /// <exception cref="ArgumentException">One of these topics does not exist.</exception>
    /// <exception cref="KafkaAssertionException">The reset is complete, but the test fails, as in <see cref="ReportWarnings"/>.</exception>
    public async Task ResetAsync(params string[] keep)
    {
        string? earlier = await DescribeLastFailureAsync();
        await CleanUpAsync(keep);
        ReportWarningsAfter(earlier);
    }

    /// <summary>
    /// Deletes a topic's records, also if it is compacted. A transaction in it that stays open for 2 seconds is aborted.
    /// Unlike after a reset, a consumer that is behind gets OFFSET_OUT_OF_RANGE.
    /// </summary>
    /// <exception cref="ArgumentException">The topic does not exist, or is internal.</exception>
    public async Task EmptyTopicAsync(string name)
    {
        var emptier = new TopicEmptier(this, [FindUserTopic(name)], new RecordDiscarder(this, () => [FindUserTopic(name)], gaps: null));
        await emptier.EmptyAsync();
        await emptier.WaitForConsumersAsync(isReset: false);
    }

    /// <summary>Deletes a topic. A running client may create it again.</summary>
    /// <exception cref="ArgumentException">The topic does not exist, or is internal.</exception>
    /// <exception cref="InvalidOperationException">The brokers refuse, as with <c>delete.topic.enable=false</c>.</exception>
    public async Task DeleteTopicAsync(string name)
    {
        Uuid id = FindUserTopic(name).Id;
        if (await Client.Requests.DeleteTopicsAsync([name]) is [{ ErrorCode: not ErrorCode.None } refusal])
        {
            throw new InvalidOperationException($"Topic {name} cannot be deleted: {refusal.ErrorMessage ?? refusal.ErrorCode.Message()}");
        }

        StartOffsets.NoteDeletion(name);
        await Patience.RetryAsync(() => Task.FromResult(Brokers.Any(HasTopic) ? $"A broker still has topic {name}" : null));
        Memory.MakeRoom();

        bool HasTopic(KafkaBroker broker) => broker is { Awake: { } awake, IsIsolated: false } && awake.Parts.Image.Topics.TryGet(id, out _);
    }

    /// <summary><see cref="ResetAsync"/> without the report of the warnings.</summary>
    internal async Task CleanUpAsync(IReadOnlyCollection<string> keep)
    {
        foreach (string name in keep.Except(UsedGroups))
        {
            CheckTopicName(name);
        }

        Memory.MakeRoom();
        CollectWarnings();

        // Faults of fetches end later, so that the application never gets the records that they have kept from it.
        Faults.List.Abort(forFetches: false);
        var discarder = new RecordDiscarder(this, () => FindUserTopicsExcept(keep), Gaps);
        await RepairBrokersAsync(discarder);
        TopicImage[] emptied = FindUserTopicsExcept(keep);
        await Patience.RetryAsync(() =>
        {
            bool isHeld = emptied.Any(topic => TrafficLog.Writes.Of(topic.Name).Held.Length > 0);
            return Task.FromResult(isHeld ? "A Produce request that a fault has hit does not end" : null);
        });
        var emptier = new TopicEmptier(this, emptied, discarder);
        await emptier.EmptyAsync();
        Gaps.ForgetDeletedTopics(Client.Image.Topics);
        _lastReset = (emptied, emptier.Ends);
        Faults.List.Abort(forFetches: true);
        await RunningGroups.RemoveDeadMembersAsync(this);
        await RunningGroups.DeleteEmptyAsync(this, keep);
        RunningGroups groups = await RunningGroups.FindAsync(this, onlyRebalancing: true);
        await groups.WaitUntilReadingAsync();
        await emptier.WaitForConsumersAsync(isReset: true);
        Consumers.ExpectHeartbeats();
        _hadTrafficBeforeReset = HasHadClients;
        TrafficLog.Clear();
    }

    /// <summary>Fails the wait for a commit that an earlier test may have made.</summary>
    internal void ThrowIfBeforeReset(TopicPartition partition, long offset)
    {
        if (_lastReset is not var (topics, starts) || starts.GetValueOrDefault(partition) is not (> 0 and var start) || offset > start)
        {
            return;
        }

        // A topic that was created again starts at 0.
        Uuid id = topics.First(topic => topic.Name == partition.Topic).Id;
        if (Client.LatestImage?.Topics.TryGet(id, out _) != false)
        {
            throw Fail($"A commit of offset {offset} proves nothing, because {partition} starts at {start} since the reset. "
                + "Wait until the group has caught up, or add 1 to the offset of a new record.");
        }
    }

    /// <summary>Whether a consumer cannot continue from an offset, because records there were deleted without a gap.</summary>
    internal bool IsDeleted(TopicImage topic, int partition, long offset)
    {
        long next = Gaps.FindEnd(topic.Id, partition, offset) ?? offset;
        return Brokers.Any(broker => broker.Process?.AwakeParts is { } parts
            && parts.Partitions.TryGet(topic.Id, partition, out Partition? replica) && next < replica.Log.LogStartOffset);
    }

    private static bool IsOfUser(TopicImage topic) => !topic.IsInternal && topic.Name != SchemasTopic.Name;

    private TopicImage FindUserTopic(string name)
    {
        TopicsImage topics = Client.Image.Topics;
        if (!topics.TryGet(name, out TopicImage? topic))
        {
            throw new ArgumentException(Report.NoPartition(topics, name, partition: 0), nameof(name));
        }

        return IsOfUser(topic) ? topic : throw new ArgumentException($"{name} is an internal topic.", nameof(name));
    }

    private TopicImage[] FindUserTopicsExcept(IEnumerable<string> names)
    {
        TopicImage[] kept = [.. names.Select(FindUserTopic)];
        return [.. Client.Image.Topics.ById.Values.Where(IsOfUser).ExceptBy(kept.Select(topic => topic.Id), topic => topic.Id)];
    }

    private async Task RepairBrokersAsync(RecordDiscarder discarder)
    {
        foreach (KafkaBroker broker in Brokers)
        {
            broker.RepairDisk();
            broker.Rejoin();
            broker.Process?.Resume();
        }

        await Task.WhenAll(Brokers.Where(broker => broker.HasOfflineDisk).Select(broker => broker.KillAsync()));
        Clock.Ahead = TimeSpan.Zero;
        foreach (KafkaBroker broker in Brokers)
        {
            broker.Process?.AwakeParts?.Logs.ResetDate();
        }

        await Task.WhenAll(Brokers.Where(broker => !broker.IsRunning).Select(broker => broker.StartAsync(Disposing)));
        await Patience.RetryAsync(() =>
        {
            discarder.DiscardIfFull();
            return Task.FromResult(Brokers.All(SeesHealthyCluster) ? null : "A broker has not caught up");
        });

        static bool SeesHealthyCluster(KafkaBroker broker)
        {
            MetadataImage image = broker.Broker.Parts.Image;
            return image.Cluster.Brokers.Values.All(other => !other.Fenced)
                && image.Topics.ById.Values.SelectMany(topic => topic.Partitions).All(each => each.Isr.Length == each.Replicas.Length);
        }
    }
}
