using Compat.Client.Admin;
using Compat.Coordination.Groups;
using Compat.Operations.Findings;
using Compat.Replication.Metadata;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>A consumer group as a test sees it. It need not exist yet.</summary>
public sealed class KafkaGroup
{
    private static readonly TimeSpan PositionLimit = TimeSpan.FromSeconds(10);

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
    public async Task<long?> CommittedAsync(string topic, int partition = 0)
    {
        string name = _topicOf(topic);
        State state = await ReadAsync(name);
        long? offset = state.Committed(name, partition);
        if (!state.Exists)
        {
            _kafka.CheckName("group", Name, _kafka.UsedGroups);
        }

        if (offset is null && _kafka.Client.LatestImage?.Topics is { } topics && topics.Partition(new TopicPartition(name, partition)) is null)
        {
            IEnumerable<string> others = topics.ByName.ContainsKey(name) ? [] : topics.ByName.Keys;
            _kafka.ReportMissing(name, others, $"The missing commit of group {Name} may prove nothing. {Report.NoPartition(topics, name, partition)}");
        }

        return offset;
    }

    /// <summary>Waits until the group has exactly this many members.</summary>
    /// <param name="members">The number of members.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has another number of members.</exception>
    public async Task ShouldHaveMembersAsync(int members, TimeSpan? within = null)
    {
        // A held heartbeat is not yet in the traffic, and a jump of the clock can delete the group together with its member.
        bool hadMember = _kafka.Consumers.ListMembers().Exists(member => member.Group == Name);
        await WaitAsync(state => state.Members == members, () => $"Group {Name} should have {Report.Count(members, "member")}", within);
        if (members == 0 && !hadMember && await TryReadAsync() is { Exists: false } && !_kafka.Traffic.Any(request => request.Group == Name))
        {
            _kafka.ReportMissing(Name, _kafka.UsedGroups, $"The check that group {Name} has no members may prove nothing, because there is no such group.");
        }
    }

    /// <summary>
    /// Waits until the group has exactly this many members and they will get the next record of each partition. A consumer notices a
    /// new member at its next heartbeat, which takes up to 3 seconds with the default <c>heartbeat.interval.ms</c>.
    /// </summary>
    /// <remarks>A member that has partitions but looks up no position for 10 seconds adds a warning.</remarks>
    /// <param name="members">The number of members.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has another number of members, is still rebalancing, or subscribes to no existing topic.</exception>
    public async Task ShouldBeBalancedAsync(int members, TimeSpan? within = null)
    {
        var balance = new GroupBalance(_kafka);
        await WaitAsync(IsReadyAsync, () => $"Group {Name} should be balanced among {Report.Count(members, "member")}", within, () => balance.MissingTopic);

        // These are no failures: a test may poll its consumer only later, and an application may never need one of its topics.
        if (balance.Unread.Count > 0)
        {
            _kafka.Warn($"Group {Name} is balanced, but has no position in {string.Join(", ", balance.Unread)}, so it may miss the next record. "
                + "Keep its consumers polling during this wait.");
        }

        if (balance.MissingTopic is { } missing)
        {
            _kafka.Warn($"Group {Name} is balanced without one of its topics. {missing}");
        }

        async Task<bool> IsReadyAsync(State state)
        {
            bool isBalanced = await IsBalancedAsync(state);
            if (isBalanced && balance.Unread.Count > 0)
            {
                await new Patience(PositionLimit).UntilAsync(async () =>
                {
                    isBalanced = await IsBalancedAsync(await TryReadAsync());
                    return !isBalanced || balance.Unread.Count == 0;
                });
            }

            return isBalanced;
        }

        async Task<bool> IsBalancedAsync(State? state) =>
            state is { Groups: [{ State: "Stable" } group] } && state.Members == members && await balance.IsCompleteAsync(group, state.Coordinator);
    }

    /// <summary>Waits until the group has committed an offset for a partition, or a higher one.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="offset">The offset, which is that of the next record to read.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has not committed it in time.</exception>
    public async Task ShouldCommitAsync(string topic, long offset, int partition = 0, TimeSpan? within = null)
    {
        _kafka.ThrowIfBeforeReset(new TopicPartition(_topicOf(topic), partition), offset);
        State committed = await WaitAsync(
            state => Task.FromResult(state.Committed(_topicOf(topic), partition) >= offset),
            () => $"Group {Name} should commit offset {offset} of {topic}-{partition}",
            within,
            ofTopic: _topicOf(topic));
        CheckCommits(committed, _topicOf(topic), partition);
        _kafka.Consumers.Inputs.NoteWait();
    }

    /// <summary>Waits until the group has committed all of a topic's current records.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <exception cref="KafkaAssertionException">The group has not caught up in time, or the topic does not exist.</exception>
    public async Task ShouldCatchUpAsync(string topic, TimeSpan? within = null)
    {
        var content = new TopicContent(_kafka, _topicOf(topic));

        // The group's time starts when the records are there.
        await content.AwaitWritesAsync();
        State caughtUp = await WaitAsync(
            state => content.IsReadAsync(partition => state.Committed(content.Topic, partition)),
            () => $"Group {Name} should commit all of {content}",
            within,
            ofTopic: content.Topic);
        CheckCommits(caughtUp, content.Topic, partition: null);
        content.ReportDoubts(Name, caughtUp.Exists, _kafka.UsedGroups);
        _kafka.Consumers.Inputs.NoteWait();
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    /// <summary>Whether the group has committed a record; null while its coordinator is unavailable.</summary>
    internal async Task<bool?> HasCommittedAsync(TopicPartition partition, long offset) =>
        await TryReadAsync(partition.Topic) is { } state ? state.Committed(partition.Topic, partition.Partition) > offset : null;

    /// <summary>A sentence about its commit in relation to one record. It does not wait for the coordinator.</summary>
    internal async Task<string> DescribeProgressAsync(TopicPartition partition, long offset)
    {
        if (await TryReadAsync(partition.Topic) is not { } state)
        {
            return $"Group {Name} reads {partition.Topic}, but its coordinator is unavailable.";
        }

        string group = $"Group {Name} has {Report.Count(state.Members, "member")}, and has committed";
        return state.Committed(partition.Topic, partition.Partition) switch
        {
            null => $"{group} nothing in {partition}.",
            { } committed when committed > offset => $"{group} offset {committed} of {partition}, so it is past this record.",
            { } committed => $"{group} only offset {committed} of {partition}, so it has not finished this record.",
        };
    }

    /// <summary>A line about its members and offsets.</summary>
    internal async Task<string> DescribeAsync() => Describe(await TryReadAsync());

    private static string Describe(State? state) => state?.ToString() ?? "Its coordinator is stopped, paused or still loading, so its state is unknown.\n";

    // A similar name reveals a typo.
    private string OtherGroups(State? state)
    {
        string[] others = [.. _kafka.UsedGroups.Except([Name]).Take(Report.MaxLines)];
        return state is { Exists: false } && others.Length > 0 ? $"Clients use these groups: {string.Join(", ", others)}.\n" : "";
    }

    private void CheckCommits(State state, string topic, int? partition)
    {
        // An administrator may start a share group beyond the end.
        IEnumerable<Commit> commits = state.Offsets
            .Where(each => each.Key.Topic == topic && (partition ?? each.Key.Partition) == each.Key.Partition && state.Groups is not [{ GroupType: GroupView.Share }])
            .Select(each => new Commit(Name, each.Key, each.Value));
        if (_kafka.RequestWarnings.FindImpossible(commits) is [var impossible, ..])
        {
            _kafka.Found(FindingKind.CommitBeyondEnd, impossible.ToString());
        }
    }

    private Task<State> WaitAsync(Func<State, bool> isOver, Func<string> wish, TimeSpan? within) => WaitAsync(state => Task.FromResult(isOver(state)), wish, within);

    private async Task<State> WaitAsync(
        Func<State, Task<bool>> isOver, Func<string> wish, TimeSpan? within, Func<string?>? cause = null, string? ofTopic = null)
    {
        var patience = new Patience(within);
        State? state = null;
        if (!await patience.UntilAsync(async () => (state = await TryReadAsync(ofTopic)) is not null && await isOver(state)))
        {
            string headline = $"{wish()} {patience}. {cause?.Invoke()}".TrimEnd();
            throw _kafka.Fail(
                $"{headline}\n{Describe(state)}{OtherGroups(state)}{Report.Requests(_kafka, request => request.Group == Name)}");
        }

        return state!;
    }

    private async Task<State> ReadAsync(string ofTopic)
    {
        State? state = null;
        await Patience.RetryAsync(async () =>
        {
            // This throws at once if no broker is running.
            _ = _kafka.Client.Image;
            state = await TryReadAsync(ofTopic);
            return state is null ? $"The coordinator of group {Name} is stopped, paused or still loading" : null;
        });
        return state!;
    }

    /// <summary>Asks the group's coordinator. Returns null while it is unavailable or loading.</summary>
    /// <param name="ofTopic">The topic whose offsets are needed. The coordinator lacks those of a share group.</param>
    private async Task<State?> TryReadAsync(string? ofTopic = null)
    {
        if (_kafka.Client.LatestImage is not { } metadata)
        {
            return null;
        }

        if (!metadata.Topics.TryGet(TopicName.ConsumerOffsets, out TopicImage? topic))
        {
            return new State(Name, PartitionRegistration.NoLeader, [], []);
        }

        if (_kafka.Brokers.Select(broker => broker.Awake?.Parts).FirstOrDefault(parts => parts?.Image.Topics.TryGet(topic.Id, out _) == true) is not { } informed)
        {
            return null;
        }

        int partition = informed.Groups.PartitionFor(Name);
        int coordinator = topic.Partitions[partition].Leader;
        if (!IsLoaded() || await SnapshotAsync(_kafka.Broker(coordinator)) is not { } snapshot || !IsLoaded())
        {
            return null;
        }

        GroupSummary[] groups = [.. snapshot.Groups.Where(group => group.GroupId == Name)];
        Dictionary<TopicPartition, long>? offsets =
            groups is [{ GroupType: GroupView.Share }] && ofTopic is not null && metadata.Topics.TryGet(ofTopic, out TopicImage? shared)
                ? await ShareProgress.FindAsync(_kafka, Name, shared)
                : snapshot.Offsets.Where(each => each.GroupId == Name).ToDictionary(each => each.TopicPartition, each => each.Offset);
        return offsets is null ? null : new State(Name, coordinator, groups, offsets);

        // After a start or an election, a coordinator first loads its log.
        bool IsLoaded() => _kafka.LeaderReplicaOf(topic, partition) is { IsLeader: true }
            && _kafka.Broker(coordinator).Awake is { Parts.Groups.IsLoaded: true } awake
            && awake.Parts.Image.Topics.Partition(new TopicPartition(topic.Name, partition))?.Leader == coordinator;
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

    private sealed record State(string Name, int Coordinator, GroupSummary[] Groups, Dictionary<TopicPartition, long> Offsets)
    {
        public bool Exists => Groups.Length > 0 || Offsets.Count > 0;

        public int Members => Groups.Sum(group => group.MemberCount);

        public long? Committed(string topic, int partition) => Offsets.TryGetValue(new TopicPartition(topic, partition), out long offset) ? offset : null;

        public override string ToString() => !Exists
            ? $"There is no group {Name}.\n"
            : $"It has {Report.Count(Members, "member")} and is {(Groups.Length == 0 ? "Empty" : Groups[0].State)}. It has committed "
                + (Offsets.Count == 0 ? "nothing.\n" : $"{string.Join(", ", Offsets.Select(offset => $"{offset.Key} {offset.Value}"))}.\n");
    }
}
