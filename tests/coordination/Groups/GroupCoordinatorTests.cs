using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups;

public class GroupCoordinatorTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    public async Task A_member_of_any_version_joins_syncs_beats_and_leaves(short version)
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse joined = await fixture.JoinAndSync(version);
        Assert.Equal(("range", "consumer", 1), (joined.ProtocolName, joined.ProtocolType, joined.GenerationId));
        HeartbeatResponse beat = await fixture.Coordinator.HeartbeatAsync(
            new HeartbeatRequest { GroupId = "g", MemberId = joined.MemberId, GenerationId = 1 }, CoordinatorFixture.Context(4));
        Assert.Equal(ErrorCode.None, beat.ErrorCode);
        LeaveGroupResponse left = await Leave(fixture, Math.Min(version, (short)5), joined.MemberId);
        Assert.Equal(ErrorCode.None, left.ErrorCode);
        Assert.Equal(version >= 3 ? 1 : 0, left.Members.Count);
        Assert.Equal(
            version >= 3 ? ErrorCode.None : ErrorCode.UnknownMemberId,
            (await Leave(fixture, Math.Min(version, (short)5), joined.MemberId)).ErrorCode);
    }

    [Theory]
    [InlineData(6, "")]
    [InlineData(7, null)]
    public async Task A_join_that_fails_names_no_protocol_in_the_way_its_version_can(short version, string? expected)
    {
        using var fixture = new CoordinatorFixture();
        Assert.Equal(expected, (await fixture.Join(version, "stranger")).ProtocolName);
        Assert.Equal(expected, (await fixture.Join(version)).ProtocolName);
    }

    [Fact]
    public async Task In_version_0_the_session_timeout_is_the_rebalance_timeout_too()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse first = await fixture.JoinAndSync(0);
        Task<JoinGroupResponse> second = fixture.Join(0).AsTask();
        fixture.Time.Advance(TimeSpan.FromMilliseconds(9_000));
        await fixture.Coordinator.HeartbeatAsync(
            new HeartbeatRequest { GroupId = "g", MemberId = first.MemberId, GenerationId = 1 }, CoordinatorFixture.Context(0));
        Assert.False(second.IsCompleted);
        fixture.Time.Advance(TimeSpan.FromMilliseconds(1_000));
        Assert.Equal(2, (await second).GenerationId);
    }

    [Fact]
    public async Task An_empty_group_id_is_no_group_to_be_a_member_of()
    {
        using var fixture = new CoordinatorFixture();
        Assert.Equal(ErrorCode.InvalidGroupId, (await fixture.Join(9, groupId: "")).ErrorCode);
        Assert.Equal(ErrorCode.InvalidGroupId, (await fixture.Sync(5, new JoinGroupResponse(), "")).ErrorCode);
        Assert.Equal(ErrorCode.InvalidGroupId, (await fixture.Coordinator.HeartbeatAsync(new HeartbeatRequest(), CoordinatorFixture.Context(4))).ErrorCode);
        Assert.Equal(ErrorCode.InvalidGroupId, (await fixture.Coordinator.LeaveGroupAsync(new LeaveGroupRequest(), CoordinatorFixture.Context(5))).ErrorCode);
        Assert.Equal(ErrorCode.InvalidGroupId, (await fixture.Coordinator.DeleteOffsetsAsync(new OffsetDeleteRequest())).ErrorCode);
        Assert.Equal(ErrorCode.None, (await fixture.Commit("", 5, 0)).Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(5, await fixture.Fetch("", 0));
    }

    [Theory]
    [InlineData(5_999, ErrorCode.InvalidSessionTimeout)]
    [InlineData(6_000, ErrorCode.MemberIdRequired)]
    [InlineData(1_800_000, ErrorCode.MemberIdRequired)]
    [InlineData(1_800_001, ErrorCode.InvalidSessionTimeout)]
    public async Task Session_timeouts_have_bounds(int sessionTimeoutMs, ErrorCode expected)
    {
        using var fixture = new CoordinatorFixture();
        Assert.Equal(expected, (await fixture.Join(9, sessionTimeoutMs: sessionTimeoutMs)).ErrorCode);
    }

    [Fact]
    public async Task From_version_5_a_sync_names_its_protocol()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse joined = await fixture.JoinAndSync();
        var request = new SyncGroupRequest { GroupId = "g", MemberId = joined.MemberId, GenerationId = 1, ProtocolType = "consumer" };
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, (await fixture.Coordinator.SyncGroupAsync(request, CoordinatorFixture.Context(5))).ErrorCode);
        Assert.Equal(ErrorCode.None, (await fixture.Coordinator.SyncGroupAsync(request, CoordinatorFixture.Context(4))).ErrorCode);
    }

    [Fact]
    public async Task What_is_not_led_here_is_not_coordinated_here()
    {
        using var fixture = new CoordinatorFixture();
        await fixture.Commit("g", 5, 0);
        fixture.Coordinator.Runtime.StopServing(fixture.Coordinator.PartitionFor("g"));
        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Join(9)).ErrorCode);
        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Commit("g", 6, 0)).Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.NotCoordinator, (await Describe(fixture, "g"))[0].ErrorCode);
        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Coordinator.DeleteGroupsAsync(["g"]))[0].ErrorCode);
        Assert.Empty((await fixture.Coordinator.ListGroupsAsync(new ListGroupsRequest())).Groups);
    }

    [Fact]
    public async Task A_coordinator_that_may_have_been_replaced_does_not_say_what_is_committed()
    {
        using var fixture = new CoordinatorFixture();
        await fixture.Commit("g", 5, 0);
        var request = new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = "g", Topics = null };
        fixture.LogOf("g").IsSure = false;
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await fixture.Coordinator.FetchOffsetsAsync(request, requireStable: false)).ErrorCode);
        fixture.Time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Coordinator.FetchOffsetsAsync(request, requireStable: false)).ErrorCode);

        // A new leader is not sure at first, whatever was before.
        int partition = fixture.Coordinator.PartitionFor("g");
        fixture.Coordinator.Runtime.StopServing(partition);
        fixture.Coordinator.Runtime.StartServing(partition, fixture.LogOf("g"));
        await Eventually.True(() => fixture.Coordinator.IsLoaded);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await fixture.Coordinator.FetchOffsetsAsync(request, requireStable: false)).ErrorCode);

        fixture.LogOf("g").IsSure = true;
        Assert.Equal(5, (await fixture.Coordinator.FetchOffsetsAsync(request, requireStable: false)).Topics[0].Partitions[0].CommittedOffset);
    }

    [Fact]
    public async Task While_a_partition_is_loaded_its_groups_are_told_so_but_heartbeats_are_answered()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse joined = await fixture.JoinAndSync();
        int partition = fixture.Coordinator.PartitionFor("g");
        fixture.LogOf("g").Readable.Reset();
        fixture.Coordinator.Runtime.StartServing(partition, fixture.LogOf("g"));
        Assert.False(fixture.Coordinator.IsLoaded);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await fixture.Join(9)).ErrorCode);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await fixture.Coordinator.ListGroupsAsync(new ListGroupsRequest())).ErrorCode);
        var beat = new HeartbeatRequest { GroupId = "g", MemberId = joined.MemberId, GenerationId = 1 };
        Assert.Equal(ErrorCode.None, (await fixture.Coordinator.HeartbeatAsync(beat, CoordinatorFixture.Context(4))).ErrorCode);

        fixture.LogOf("g").Readable.Set();
        await Eventually.True(() => fixture.Coordinator.IsLoaded);
        Assert.Equal(ErrorCode.None, (await fixture.Coordinator.HeartbeatAsync(beat, CoordinatorFixture.Context(4))).ErrorCode);
        Assert.Equal("Stable", (await Describe(fixture, "g"))[0].GroupState);
    }

    [Fact]
    public async Task Who_waits_for_others_when_the_log_fails_looks_for_its_coordinator_again()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse first = await fixture.JoinAndSync();
        string second = (await fixture.Join(9)).MemberId;
        Task<JoinGroupResponse> waiting = fixture.Join(9, second).AsTask();
        fixture.LogOf("g").Refusal = ErrorCode.KafkaStorageError;
        Assert.Equal(ErrorCode.NotCoordinator, await CommitAs(fixture, first));
        Assert.Equal(ErrorCode.NotCoordinator, (await waiting).ErrorCode);

        fixture.LogOf("g").Refusal = ErrorCode.None;
        await Eventually.True(() => fixture.Coordinator.IsLoaded);
        Assert.Equal(ErrorCode.None, await CommitAs(fixture, first));
    }

    [Fact]
    public async Task Groups_of_many_partitions_are_answered_in_the_order_they_were_asked_for()
    {
        using var fixture = new CoordinatorFixture();
        string[] groups = [.. Enumerable.Range(0, 20).Select(index => $"group-{index}")];
        foreach (string group in groups)
        {
            await fixture.Commit(group, 1, 0);
        }

        string[] asked = [.. groups.Reverse(), "missing"];
        Assert.Equal(asked, (await Describe(fixture, asked)).Select(group => group.GroupId));
        Assert.Equal(groups.Order(), (await fixture.Coordinator.ListGroupsAsync(new ListGroupsRequest())).Groups.Select(group => group.GroupId).Order());
        List<DeleteGroupsResponse.DeletableGroupResult> deleted = await fixture.Coordinator.DeleteGroupsAsync([.. asked, "group-3"]);
        Assert.Equal(asked, deleted.Select(result => result.GroupId));
        Assert.Equal([.. groups.Select(_ => ErrorCode.None), ErrorCode.GroupIdNotFound], deleted.Select(result => result.ErrorCode));
    }

    [Fact]
    public async Task A_snapshot_shows_groups_and_offsets_to_those_who_measure()
    {
        using var fixture = new CoordinatorFixture();
        await fixture.JoinAndSync();
        await fixture.Commit("simple", 5, 0, 1);
        GroupCoordinatorSnapshot snapshot = await fixture.Coordinator.SnapshotAsync();
        Assert.Equal(
            [new GroupSummary("g", "classic", "Stable", "consumer", 1), new GroupSummary("simple", "classic", "Empty", "", 0)],
            snapshot.Groups.OrderBy(group => group.GroupId));
        Assert.Equal(
            [("simple", new TopicPartition("t", 0), 5), ("simple", new TopicPartition("t", 1), 5)],
            snapshot.Offsets.Select(offset => (offset.GroupId, offset.TopicPartition, offset.Offset)));
    }

    [Fact]
    public async Task Topics_that_are_deleted_take_their_offsets_along_in_all_partitions()
    {
        using var fixture = new CoordinatorFixture();
        for (int group = 0; group < 10; group++)
        {
            await fixture.Commit($"group-{group}", 1, 0);
        }

        await fixture.Coordinator.RemoveOffsetsAsync([new CommittedTopic("t", Uuid.Zero)]);
        Assert.Empty((await fixture.Coordinator.SnapshotAsync()).Offsets);
    }

    [Fact]
    public async Task A_new_leader_removes_the_offsets_of_topics_that_were_deleted_while_nobody_led()
    {
        using var fixture = new CoordinatorFixture();
        var successor = new Uuid(1, 2);
        await fixture.Commit("former", 5, CoordinatorFixture.TopicId);
        await fixture.Commit("newer", 6, successor);
        await fixture.Commit("unnamed", 7, 0);
        for (int partition = 0; partition < CoordinatorFixture.Partitions; partition++)
        {
            fixture.Coordinator.Runtime.StopServing(partition);
            fixture.Logs[partition].Leadership = new Leadership(CoordinatorFixture.OffsetsId, partition, 1);
            fixture.Coordinator.Runtime.StartServing(partition, fixture.Logs[partition]);
        }

        await Eventually.True(() => fixture.Coordinator.IsLoaded);

        // Only now the new leader sees what the one before it went by.
        fixture.Metadata.Delete(CoordinatorFixture.TopicId);
        fixture.Metadata.Set("t", successor, 1);
        fixture.Metadata.Set(TopicName.ConsumerOffsets, CoordinatorFixture.OffsetsId, CoordinatorFixture.Partitions, leaderEpoch: 1);
        await Eventually.True(() => fixture.Coordinator.Metrics.OffsetDeletions > 0);

        Assert.Equal(["newer", "unnamed"], (await fixture.Coordinator.SnapshotAsync()).Offsets.Select(offset => offset.GroupId).Order());
    }

    [Fact]
    public async Task A_commit_and_a_heartbeat_complete_in_the_call_that_asks_for_them()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse joined = await fixture.JoinAndSync();
        var beat = new HeartbeatRequest { GroupId = "g", MemberId = joined.MemberId, GenerationId = 1 };
        Assert.True(fixture.Coordinator.HeartbeatAsync(beat, CoordinatorFixture.Context(4)).IsCompletedSuccessfully);
        Assert.True(fixture.Commit("simple", 1, 0).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_heartbeat_allocates_its_answer_and_nothing_else()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse joined = await fixture.JoinAndSync();
        var beat = new HeartbeatRequest { GroupId = "g", MemberId = joined.MemberId, GenerationId = 1 };
        GroupRequestContext context = CoordinatorFixture.Context(4);
        const int Beats = 10_000;
        _ = fixture.Coordinator.HeartbeatAsync(beat, context);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int index = 0; index < Beats; index++)
        {
            _ = fixture.Coordinator.HeartbeatAsync(beat, context);
        }

        double bytes = (GC.GetAllocatedBytesForCurrentThread() - before) / (double)Beats;
        Assert.True(bytes < 100, $"{bytes} bytes a heartbeat");
    }

    [Fact]
    public async Task A_rebalance_waits_one_session_for_a_member_of_version_0()
    {
        using var fixture = new CoordinatorFixture();
        JoinGroupResponse first = await fixture.Join(0);
        Task<JoinGroupResponse> second = fixture.Join(0).AsTask();
        fixture.Time.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(first.MemberId, (await fixture.Coordinator.DescribeRebalanceAsync("g")).MemberId);

        Assert.Equal(2, (await fixture.Join(0, first.MemberId)).Members.Count);
        Assert.Equal(ErrorCode.None, (await second).ErrorCode);
    }

    [Fact]
    public async Task An_offset_fetch_waits_for_the_topic_that_another_broker_has_just_created()
    {
        using var fixture = new CoordinatorFixture();
        fixture.Metadata.Commit([new RegisterBrokerRecord { BrokerId = 1 }, new RegisterBrokerRecord { BrokerId = 2 }]);
        fixture.Metadata.Delete(CoordinatorFixture.OffsetsId);
        Task<long> fetch = fixture.Fetch("g", 0);
        Assert.False(fetch.IsCompleted);

        fixture.Metadata.Set("__consumer_offsets", CoordinatorFixture.OffsetsId, CoordinatorFixture.Partitions);

        Assert.Equal(-1, await fetch);
    }

    [Fact]
    public async Task The_first_response_has_the_topics_of_a_pattern()
    {
        using var fixture = new CoordinatorFixture();
        var join = new ConsumerGroupHeartbeatRequest { GroupId = "g", MemberId = "a", RebalanceTimeoutMs = 1_000, SubscribedTopicRegex = "t.*", TopicPartitions = [] };

        ConsumerGroupHeartbeatResponse response = await fixture.Coordinator.ConsumerHeartbeatAsync(join, CoordinatorFixture.Context(1));

        Assert.Equal(CoordinatorFixture.TopicId, Assert.Single(response.Assignment!.TopicPartitions).TopicId);
    }

    private static async Task<ErrorCode> CommitAs(CoordinatorFixture fixture, JoinGroupResponse joined)
    {
        var request = new OffsetCommitRequest
        {
            GroupId = "g",
            MemberId = joined.MemberId,
            GenerationIdOrMemberEpoch = joined.GenerationId,
            Topics = [new OffsetCommitRequest.OffsetCommitRequestTopic { Name = "t", Partitions = [new OffsetCommitRequest.OffsetCommitRequestPartition()] }],
        };
        return (await fixture.Coordinator.CommitOffsetsAsync(request, CoordinatorFixture.Context(9))).Topics[0].Partitions[0].ErrorCode;
    }

    private static ValueTask<LeaveGroupResponse> Leave(CoordinatorFixture fixture, short version, string memberId) =>
        fixture.Coordinator.LeaveGroupAsync(
            version >= 3
                ? new LeaveGroupRequest { GroupId = "g", Members = [new LeaveGroupRequest.MemberIdentity { MemberId = memberId }] }
                : new LeaveGroupRequest { GroupId = "g", MemberId = memberId },
            CoordinatorFixture.Context(version));

    private static ValueTask<List<DescribeGroupsResponse.DescribedGroup>> Describe(CoordinatorFixture fixture, params string[] groups) =>
        fixture.Coordinator.DescribeGroupsAsync([.. groups], CoordinatorFixture.Context(6));
}
