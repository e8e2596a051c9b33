using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Coordination.Tests.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Share;

public sealed class ShareGroupTests : IDisposable
{
    private static readonly GroupRequestContext Context = new(1, "c", "/127.0.0.1");

    private readonly CoordinatorFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_member_has_its_share_with_the_first_answer_and_the_progress_is_begun()
    {
        ShareGroupHeartbeatResponse joined = await Heartbeat("a", 0);
        Assert.Equal([0, 1], Assert.Single(joined.Assignment!.TopicPartitions).Partitions);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 2);
        Assert.Null((await Heartbeat("a", joined.MemberEpoch)).Assignment);

        // Two partitions for three: one is shared.
        await Heartbeat("b", 0);
        await Heartbeat("c", 0);
        ShareGroupDescribeResponse.DescribedGroup group = Assert.Single(await _fixture.Coordinator.DescribeShareGroupsAsync(["g"]));
        Assert.Equal(3, group.Members.Count);
        Assert.Equal(ErrorCode.UnknownMemberId, (await Heartbeat("d", 7, "nobody")).ErrorCode);
    }

    [Fact]
    public async Task An_assignment_is_repeated_until_the_member_uses_its_epoch()
    {
        await Heartbeat("a", 0);
        int epoch = (await Heartbeat("b", 0)).MemberEpoch;
        await Heartbeat("a", -1);
        await Heartbeat("b", epoch);

        ShareGroupHeartbeatResponse repeated = await Heartbeat("b", epoch);

        Assert.Equal([0, 1], Assert.Single(repeated.Assignment!.TopicPartitions).Partitions);
        Assert.Null((await Heartbeat("b", repeated.MemberEpoch)).Assignment);
    }

    /// <summary>A member can read a partition before the group coordinator has the responses of all share coordinators.</summary>
    [Fact]
    public async Task A_partition_that_was_read_is_described_before_its_initialization_is_logged()
    {
        var responses = new TaskCompletionSource();
        _fixture.ShareStates.StartResponses = responses.Task;
        int epoch = (await Heartbeat("a", 0)).MemberEpoch;
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 2);
        Assert.Equal(0, await Described());

        var read = new SharePartitionId("g", CoordinatorFixture.TopicId, 1);
        await _fixture.ShareStates.WriteAsync(new ShareStateWrite(read, epoch, 0, 7, 0, []));
        (_, List<(SharePartitionId Id, ShareStateResult State)> partitions) = await _fixture.Coordinator.DescribeShareOffsetsAsync("g", null);
        Assert.Equal([(read, 7L)], partitions.Select(each => (each.Id, each.State.StartOffset)));

        responses.SetResult();
        await Eventually.True(async () => await Described() == 2);
    }

    /// <summary>A broker may hear of a new topic a moment later than the group.</summary>
    [Fact]
    public async Task Progress_is_begun_again_where_the_topic_was_not_known_yet()
    {
        _fixture.ShareStates.Refusal = ErrorCode.UnknownTopicOrPartition;
        await Heartbeat("a", 0);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Refused > 0);
        _fixture.ShareStates.Refusal = ErrorCode.None;
        await TransactionFixture.UntilAsync(() =>
        {
            _fixture.Time.Advance(TimeSpan.FromSeconds(1));
            return _fixture.ShareStates.Started.Count == 2;
        });
    }

    /// <summary>Producers write to a new partition before the group has heard of it.</summary>
    [Fact]
    public async Task Only_partitions_that_come_later_than_the_group_are_read_from_their_beginning()
    {
        // An administrator has chosen an offset of one partition only. The group's settings hold for the other.
        await _fixture.Coordinator.AlterShareOffsetsAsync("g", [(CoordinatorFixture.TopicId, 0, 5L)]);
        ShareGroupHeartbeatResponse joined = await Heartbeat("a", 0);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 2);
        _fixture.Metadata.Set("t", CoordinatorFixture.TopicId, 4);
        await Heartbeat("a", joined.MemberEpoch);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 4);
        Assert.Equal(
            [5L, -1L, 0L, 0L],
            Enumerable.Range(0, 4).Select(partition => _fixture.ShareStates.StateOf(new SharePartitionId("g", CoordinatorFixture.TopicId, partition)).StartOffset));
    }

    [Fact]
    public async Task A_deleted_group_takes_its_progress_with_it_and_may_come_again()
    {
        await Heartbeat("a", 0);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 2);
        await TransactionFixture.UntilAsync(() => Described().Result == 2);
        Assert.Equal(ErrorCode.NonEmptyGroup, (await _fixture.Coordinator.DeleteGroupsAsync(["g"]))[0].ErrorCode);
        await Heartbeat("a", -1);
        Assert.Equal(ErrorCode.None, (await _fixture.Coordinator.DeleteGroupsAsync(["g"]))[0].ErrorCode);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 0);
        ShareGroupHeartbeatResponse again = await Heartbeat("a", 0);
        while (again.ErrorCode == ErrorCode.CoordinatorLoadInProgress)
        {
            again = await Heartbeat("a", 0);
        }

        Assert.Equal(ErrorCode.None, again.ErrorCode);
        await TransactionFixture.UntilAsync(() => _fixture.ShareStates.Started.Count == 2);
    }

    [Fact]
    public async Task A_reset_fails_unless_the_leaders_confirm_it()
    {
        _fixture.NotifyShareLeaders = _ => Task.FromResult(false);
        Assert.Equal(ErrorCode.RequestTimedOut, (await _fixture.Coordinator.AlterShareOffsetsAsync("g", [(CoordinatorFixture.TopicId, 0, 5L)])).Error.Code);
    }

    [Fact]
    public async Task No_member_joins_a_deleted_group_until_the_leaders_confirm_the_deletion()
    {
        await _fixture.Coordinator.AlterShareOffsetsAsync("g", [(CoordinatorFixture.TopicId, 0, 5L)]);
        int attempts = 0;
        var retry = new TaskCompletionSource<bool>();
        _fixture.NotifyShareLeaders = _ => Interlocked.Increment(ref attempts) == 1 ? Task.FromResult(false) : retry.Task;

        Assert.Equal(ErrorCode.None, (await _fixture.Coordinator.DeleteGroupsAsync(["g"]))[0].ErrorCode);
        await Eventually.True(() => attempts > 1, _fixture.Time, TimeSpan.FromMilliseconds(100));
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await Heartbeat("a", 0)).ErrorCode);

        retry.SetResult(true);
        await Eventually.True(async () => (await Heartbeat("a", 0)).ErrorCode == ErrorCode.None);
    }

    /// <summary>A share coordinator may answer later than the group lives.</summary>
    [Fact]
    public async Task Progress_that_was_begun_for_a_deleted_group_is_begun_again_for_the_next()
    {
        var driver = new ShardDriver();
        driver.Metadata.Set("t", CoordinatorFixture.TopicId, 2);
        Beat(0);
        PostCommitWork begin = Assert.Single(driver.Work);
        await begin.RunAsync(CancellationToken.None);
        Beat(-1);
        Assert.Equal(ErrorCode.None, driver.Decide(GroupShard.DeleteDecision, ["g"])[0].ErrorCode);
        PostCommitWork forget = driver.Work[^1];
        await forget.RunAsync(CancellationToken.None);
        driver.Finish(begin);
        driver.Finish(forget);

        driver.Work.Clear();
        Beat(0);
        Assert.Equal(begin.Name, Assert.Single(driver.Work).Name);

        // Nor does it touch what has begun since.
        int logged = driver.Log.Count;
        driver.Finish(begin);
        Assert.Equal(logged, driver.Log.Count);

        void Beat(int epoch) => Assert.Equal(ErrorCode.None, driver.Decide(
            GroupShard.ShareHeartbeatDecision,
            new GroupCall<ShareGroupHeartbeatRequest>(
                new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "a", MemberEpoch = epoch, SubscribedTopicNames = epoch == 0 ? ["t"] : null }, Context)).ErrorCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_mixed_cluster_assigns_new_and_added_partitions_after_their_state_is_initialized(bool restarts)
    {
        var driver = new ShardDriver();
        int epoch = 0;
        for (int partitions = 1; partitions <= 2; partitions++)
        {
            driver.Metadata.Set("t", CoordinatorFixture.TopicId, partitions);
            Assert.Equal(partitions - 1, CountAssigned());
            if (restarts)
            {
                driver.Restart();
            }

            Assert.Equal(partitions - 1, CountAssigned());
            driver.Finish(driver.Work[^1]);
            Assert.Equal(partitions, CountAssigned());

            // The assignment is repeated for a client that has missed the response.
            Assert.Equal(partitions, CountAssigned());
            Assert.Empty(driver.Records);
        }

        int CountAssigned()
        {
            var request = new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "a", MemberEpoch = epoch, SubscribedTopicNames = ["t"] };
            var call = new GroupCall<ShareGroupHeartbeatRequest>(request, Context with { RequiresShareState = true });
            ShareGroupHeartbeatResponse response = driver.Decide(GroupShard.ShareHeartbeatDecision, call);
            epoch = response.MemberEpoch;
            return response.Assignment!.TopicPartitions.Sum(topic => topic.Partitions.Count);
        }
    }

    /// <summary>Kafka's coordinator logs an empty target first, and assigns with a later heartbeat.</summary>
    [Fact]
    public void Partitions_that_the_former_coordinator_left_out_are_assigned()
    {
        var driver = new ShardDriver();
        driver.Metadata.Set("t", CoordinatorFixture.TopicId, 2);
        int epoch = Beat(0).MemberEpoch;
        driver.Restart();
        Assert.Equal(epoch, Beat(epoch).MemberEpoch);

        driver.Write(new SchemaRecord<ShareGroupTargetAssignmentMemberKey, ShareGroupTargetAssignmentMemberValue>(
            GroupRecordKind.ShareGroupTargetAssignmentMember, new() { GroupId = "g", MemberId = "a" }, new()));
        driver.Write(new SchemaRecord<ShareGroupCurrentMemberAssignmentKey, ShareGroupCurrentMemberAssignmentValue>(
            GroupRecordKind.ShareGroupCurrentMemberAssignment, new() { GroupId = "g", MemberId = "a" }, new() { MemberEpoch = epoch }));
        driver.Restart();
        Assert.Equal([0, 1], Assert.Single(Beat(epoch).Assignment!.TopicPartitions).Partitions);

        ShareGroupHeartbeatResponse Beat(int memberEpoch) => driver.Decide(
            GroupShard.ShareHeartbeatDecision,
            new GroupCall<ShareGroupHeartbeatRequest>(
                new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "a", MemberEpoch = memberEpoch, SubscribedTopicNames = memberEpoch == 0 ? ["t"] : null }, Context));
    }

    [Fact]
    public async Task Offsets_are_committed_to_other_groups()
    {
        await Heartbeat("a", 0);
        OffsetCommitResponse response = await _fixture.Coordinator.CommitOffsetsAsync(
            new OffsetCommitRequest { GroupId = "g", GenerationIdOrMemberEpoch = -1, Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = 0, CommittedOffset = 1 }] }] },
            Context);
        Assert.Equal(ErrorCode.GroupIdNotFound, response.Topics[0].Partitions[0].ErrorCode);
    }

    /// <summary>Every partition has a member, every member a partition, and no partition has two members more than another.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Partitions_are_shared_evenly_and_members_keep_theirs(int seed)
    {
        var random = new Random(seed);
        for (int round = 0; round < 200; round++)
        {
            int partitions = random.Next(1, 12);
            int members = random.Next(1, 30);
            var topics = new Topics(partitions);
            IReadOnlyCollection<Uuid> read = [Topics.Id];
            IReadOnlyDictionary<string, PartitionSet<Uuid>> before = Assign([.. Enumerable.Range(0, members).Select(index => NewMember(index, read, PartitionSet<Uuid>.Empty))], topics);
            int[] loads = [.. Enumerable.Range(0, partitions).Select(partition => before.Values.Count(set => set.Contains(Topics.Id, partition)))];
            Assert.All(before.Values, set => Assert.False(set.IsEmpty && members <= partitions * members));
            Assert.True(loads.Min() >= 1 && (members < partitions || loads.Max() - loads.Min() <= 1), $"{members} members, loads {string.Join(' ', loads)}");
            IReadOnlyDictionary<string, PartitionSet<Uuid>> after = Assign([.. before.Select(member => new MemberSpec(member.Key, null, null, read, member.Value))], topics);
            Assert.Equal(before.OrderBy(member => member.Key), after.OrderBy(member => member.Key));
        }
    }

    private static IReadOnlyDictionary<string, PartitionSet<Uuid>> Assign(MemberSpec[] members, Topics topics) =>
        SharedAssignor.Assign(members, topics);

    private static MemberSpec NewMember(int index, IReadOnlyCollection<Uuid> read, PartitionSet<Uuid> assigned) => new($"m{index:00}", null, null, read, assigned);

    private async Task<int> Described()
    {
        (_, List<(SharePartitionId Id, ShareStateResult State)> partitions) = await _fixture.Coordinator.DescribeShareOffsetsAsync("g", null);
        return partitions.Count;
    }

    private async Task<ShareGroupHeartbeatResponse> Heartbeat(string member, int epoch, string group = "g") => await _fixture.Coordinator.ShareHeartbeatAsync(
        new ShareGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = epoch, SubscribedTopicNames = epoch == 0 ? ["t"] : null }, Context);

    private sealed class Topics(int partitions) : ITopicDescriptions
    {
        public static readonly Uuid Id = new(1, 1);

        public int PartitionCount(Uuid topicId) => partitions;

        public IReadOnlyList<string> Racks(Uuid topicId, int partition) => [];
    }
}
