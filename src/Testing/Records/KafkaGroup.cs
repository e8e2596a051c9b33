using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>A consumer group as a test sees it. It need not exist yet.</summary>
public sealed class KafkaGroup
{
    private readonly TestKafka _kafka;
    private readonly Func<string, string> _topicOf;

    /// <summary>A group by its name.</summary>
    /// <param name="kafka">The cluster.</param>
    /// <param name="name">Its <c>group.id</c>.</param>
    /// <param name="topicOf">Maps a test's topic name to the full name.</param>
    internal KafkaGroup(TestKafka kafka, string name, Func<string, string> topicOf)
    {
        _kafka = kafka;
        _topicOf = topicOf;
        Name = name;
    }

    /// <summary>Its <c>group.id</c>.</summary>
    public string Name { get; }

    /// <summary>The group's committed offset for a partition, which is the next offset to read; null if there is none.</summary>
    public async Task<long?> CommittedAsync(string topic, int partition = 0) => (await ReadAsync()).Committed(_topicOf(topic), partition);

    /// <summary>Waits until the group has exactly this many members.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has another number of members.</exception>
    public Task ShouldHaveMembersAsync(int members, TimeSpan? within = null) =>
        WaitAsync(state => state.Members == members, () => $"Group {Name} should have {Report.Count(members, "member")}", within);

    /// <summary>
    /// Waits until the group has exactly this many members and all partitions are assigned. A consumer notices a new member at
    /// its next heartbeat, which takes up to 3 seconds with the default <c>heartbeat.interval.ms</c>.
    /// </summary>
    /// <param name="members">The number of members.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has another number of members, or is still rebalancing.</exception>
    public Task ShouldBeBalancedAsync(int members, TimeSpan? within = null) =>
        WaitAsync(
            async state => state.Members == members && state.Groups is [{ State: "Stable" } group]
                && (group is not { GroupType: "classic", ProtocolType: "consumer" } || await GroupBalance.IsCompleteAsync(_kafka, Name, members)),
            () => $"Group {Name} should be balanced among {Report.Count(members, "member")}",
            within);

    /// <summary>Waits until the group has committed an offset for a partition, or a higher one.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="offset">The offset, which is that of the next record to read.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has not committed it in time.</exception>
    public Task ShouldCommitAsync(string topic, long offset, int partition = 0, TimeSpan? within = null) =>
        WaitAsync(state => state.Committed(_topicOf(topic), partition) >= offset, () => $"Group {Name} should commit offset {offset} of {topic}-{partition}", within);

    /// <summary>Waits until the group has committed all of a topic's current records.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has not caught up in time, or the topic does not exist.</exception>
    public Task ShouldCatchUpAsync(string topic, TimeSpan? within = null)
    {
        TopicContent? content = null;
        return WaitAsync(
            state =>
            {
                content ??= new TopicContent(_kafka, _topicOf(topic));
                return content.IsReadAsync(partition => state.Committed(content.Topic, partition));
            },
            () => $"Group {Name} should commit all of {content?.ToString() ?? topic}",
            within);
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>A line about its members and offsets.</summary>
    internal async Task<string> DescribeAsync() => Describe(await TryReadAsync());

    private static string Describe(State? state) => state?.ToString() ?? "No running broker has loaded its offsets.\n";

    private Task WaitAsync(Func<State, bool> isOver, Func<string> wish, TimeSpan? within) => WaitAsync(state => Task.FromResult(isOver(state)), wish, within);

    private async Task WaitAsync(Func<State, Task<bool>> isOver, Func<string> wish, TimeSpan? within)
    {
        var patience = new Patience(within);
        State? state = null;
        if (!await patience.UntilAsync(async () => (state = await TryReadAsync()) is not null && await isOver(state)))
        {
            throw new KafkaAssertionException(
                $"{wish()} {patience}.\n{Describe(state)}{Report.Requests(_kafka.Traffic, request => request.Group == Name)}");
        }
    }

    private async Task<State> ReadAsync()
    {
        State? state = null;
        await Patience.RetryAsync(async () =>
        {
            // This throws at once if no broker is running.
            _ = _kafka.Client.Image;
            state = await TryReadAsync();
            return state is null ? $"The brokers are still reading the offsets of {Name}" : null;
        });
        return state!;
    }

    /// <summary>Queries every broker, because the group may have moved. Returns null while a coordinator is loading.</summary>
    private async Task<State?> TryReadAsync()
    {
        if (!IsLoaded())
        {
            return null;
        }

        List<GroupSummary> groups = [];
        Dictionary<TopicPartition, long> offsets = [];
        foreach (KafkaBroker broker in _kafka.Brokers)
        {
            if (await SnapshotAsync(broker) is { } snapshot)
            {
                groups.AddRange(snapshot.Groups.Where(group => group.GroupId == Name));
                foreach (CommittedOffsetSummary offset in snapshot.Offsets.Where(offset => offset.GroupId == Name))
                {
                    offsets[offset.TopicPartition] = offset.Offset;
                }
            }
        }

        return new State(Name, [.. groups], offsets);
    }

    /// <summary>Whether all available coordinators are ready. After a start or an election, a coordinator first loads its log.</summary>
    private bool IsLoaded()
    {
        if (_kafka.Client.LatestImage is not { } metadata)
        {
            return false;
        }

        bool isWaitedFor = metadata.Topics.TryGet(TopicName.ConsumerOffsets, out TopicImage? offsets)
            && offsets.Partitions.Any(partition => partition.Leader == PartitionRegistration.NoLeader && partition.Replicas.Any(replica => _kafka.Broker(replica).Awake is not null));
        return !isWaitedFor && _kafka.Brokers.All(broker => broker.Awake is not { } awake || awake.Parts.Groups.IsLoaded);
    }

    private static async Task<GroupCoordinatorSnapshot?> SnapshotAsync(KafkaBroker broker)
    {
        try
        {
            return broker.Awake is { } awake ? await awake.Parts.Groups.SnapshotAsync() : null;
        }
        catch (Exception e) when (e is InvalidOperationException or OperationCanceledException)
        {
            // The broker was stopped or killed meanwhile.
            return null;
        }
    }

    private sealed record State(string Name, GroupSummary[] Groups, Dictionary<TopicPartition, long> Offsets)
    {
        public int Members => Groups.Sum(group => group.MemberCount);

        public long? Committed(string topic, int partition) => Offsets.TryGetValue(new TopicPartition(topic, partition), out long offset) ? offset : null;

        public override string ToString() => Groups.Length == 0 && Offsets.Count == 0
            ? $"There is no group {Name}.\n"
            : $"It has {Report.Count(Members, "member")} and is {(Groups.Length == 0 ? "Empty" : Groups[0].State)}. It has committed "
                + (Offsets.Count == 0 ? "nothing.\n" : $"{string.Join(", ", Offsets.Select(offset => $"{offset.Key} {offset.Value}"))}.\n");
    }
}
