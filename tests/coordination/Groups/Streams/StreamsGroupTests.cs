using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Tests.Groups.Consumer;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Streams;

public sealed class StreamsGroupTests
{
    private static readonly StreamsGroupConfig Config = new() { InitialRebalanceDelayMs = 0 };

    [Fact]
    public void The_first_member_gets_all_tasks_once_the_internal_topics_exist()
    {
        ShardDriver shard = Shard(withInternalTopics: false);
        StreamsClient a = new StreamsClient(shard, "a").Join();
        Assert.Equal(("3", 2, 0), (a.Statuses, a.Epoch, a.Tasks.Length));
        Assert.Equal(["app-by-value-repartition", "app-counts-changelog"], a.Last.MissingTopics.Select(topic => topic.Name));
        Assert.Equal("NotReady", shard.Shard.Groups["g"].StateName);

        CreateInternalTopics(shard);
        a.Beat();
        Assert.Equal(("", 3), (a.Statuses, a.Epoch));
        Assert.Equal(["active 0_0", "active 0_1", "active 1_0", "active 1_1"], a.Tasks);
        Assert.Equal("Stable", shard.Shard.Groups["g"].StateName);
    }

    [Fact]
    public void Tasks_are_repeated_after_a_lost_response()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();

        foreach (StreamsClient member in (StreamsClient[])[a, b])
        {
            member.Ask(new() { MemberEpoch = member.Epoch });
            Assert.Equal(2, member.Beat().Tasks.Length);
            Assert.Null(member.Confirm().Beat().Last.Response.ActiveTasks);
        }
    }

    [Fact]
    public void A_second_member_gets_its_half_when_the_first_has_given_it_up()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Assert.Empty(b.Tasks);
        a.Beat();
        Assert.Equal(2, a.Tasks.Length);
        Assert.Empty(b.Beat().Tasks);
        a.Confirm();
        b.Beat();
        Assert.Equal(["0_0", "0_1", "1_0", "1_1"], a.Tasks.Concat(b.Tasks).Select(task => task.Split(' ')[1]).Order());

        b.Confirm();
        Assert.Equal(ErrorCode.None, a.Leave());
        Assert.Equal(4, b.Beat().Tasks.Length);
    }

    [Fact]
    public void Copies_become_active_in_one_step_when_a_member_dies()
    {
        ShardDriver shard = Shard(Config with { StandbyReplicas = 1 });
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Settle(shard, a, b);
        string active = Assert.Single(a.Tasks, task => task.StartsWith("active 1_", StringComparison.Ordinal));
        Assert.Contains(active.Replace("active", "standby"), b.Tasks);
        Assert.Equal(6, a.Tasks.Length + b.Tasks.Length);

        a.Leave();
        b.Beat();
        Assert.Equal(["active 0_0", "active 0_1", "active 1_0", "active 1_1"], b.Tasks.Order());
    }

    [Fact]
    public void A_copy_stays_open_until_its_task_is_free()
    {
        ShardDriver shard = Shard(Config with { StandbyReplicas = 1 });
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();

        // Both get their copies at once: the first keeps what it gives up as a copy, and the second begins with copies of what it will get.
        a.Beat();
        Assert.Equal(2, a.Tasks.Count(task => task.StartsWith("active", StringComparison.Ordinal)));
        Assert.Single(a.Tasks, task => task.StartsWith("standby", StringComparison.Ordinal));
        a.Confirm();
        b.Confirm();
        Settle(shard, a, b);
        Assert.Equal(2, b.Tasks.Count(task => task.StartsWith("active", StringComparison.Ordinal)));
        Assert.Single(b.Tasks, task => task.StartsWith("standby", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData(0, 1)]
    [InlineData(2, 0)]
    public void A_stateful_task_moves_at_once_without_warm_ups_and_to_a_client_that_reports_no_offsets(int? warmUps, short version)
    {
        ShardDriver shard = Shard(Config with { WarmUpReplicas = warmUps ?? Config.WarmUpReplicas });
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        a.Report(1_000_000, (0, 1_000_000), (1, 1_000_000));
        StreamsClient b = new StreamsClient(shard, "b") { Version = version }.Join();
        Settle(shard, a, b);
        Assert.Equal(["active 0", "active 1"], b.Tasks.Select(task => task.Split('_')[0]));
    }

    [Fact]
    public void Unconfirmed_tasks_of_a_deleted_source_topic_are_withdrawn_and_the_member_waits_at_the_configured_interval()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();
        Assert.Equal((4, 500), (a.Tasks.Length, a.Last.Response.HeartbeatIntervalMs));
        shard.Drop(a.Topology.Subtopologies[0].SourceTopics[0]);
        a.Beat();
        Assert.Equal(("1", 0, 5000), (a.Statuses, a.Tasks.Length, a.Last.Response.HeartbeatIntervalMs));
    }

    [Fact]
    public void A_large_state_is_built_up_before_its_task_moves()
    {
        ShardDriver shard = Shard(Config with { WarmUpReplicas = 2 });
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        a.Report(1_000_000, (0, 1_000_000), (1, 1_000_000));
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Settle(shard, a, b);
        string warming = Assert.Single(b.Tasks, task => task.StartsWith("warm", StringComparison.Ordinal));
        Assert.Contains(warming.Replace("warm", "active"), a.Tasks);

        b.Report(1_000_000, (int.Parse(warming.Split('_')[1]), 999_999));
        Settle(shard, a, b);
        Assert.Contains(warming.Replace("warm", "active"), b.Tasks);
        Assert.DoesNotContain(warming.Replace("warm", "active"), a.Tasks);
    }

    [Fact]
    public void Another_broker_goes_on_with_the_group()
    {
        ShardDriver shard = Shard(Config with { StandbyReplicas = 1 });
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Settle(shard, a, b);
        int records = shard.Log.Count;
        string[] before = [.. a.Tasks, .. b.Tasks];
        shard.Restart();
        Settle(shard, a, b);
        Assert.Equal(before, a.Tasks.Concat(b.Tasks));
        Assert.Equal(records, shard.Log.Count);
    }

    [Fact]
    public void A_static_member_that_comes_back_has_its_tasks_at_once()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a") { InstanceId = "i", ProcessId = "p" }.Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Settle(shard, a, b);
        int epoch = a.Epoch;
        Assert.Equal(ErrorCode.None, a.Leave(-2));
        shard.Advance(5000);
        StreamsClient back = new StreamsClient(shard, "a2") { InstanceId = "i", ProcessId = "p" }.Join();
        Assert.Equal(a.Tasks, back.Tasks);
        Assert.Equal(epoch, back.Epoch);
    }

    [Fact]
    public void Members_are_told_where_states_are()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a") { Endpoint = new() { Host = "here", Port = 80 } }.Join();
        StreamsGroupHeartbeatResponse.EndpointToPartitions endpoint = Assert.Single(a.Last.Response.PartitionsByUserEndpoint!);
        Assert.Equal(("here", (ushort)80), (endpoint.UserEndpoint.Host, (ushort)endpoint.UserEndpoint.Port));
        Assert.Equal(["in", "app-by-value-repartition"], endpoint.ActivePartitions.Select(topic => topic.Topic));
        Assert.Null(a.Beat().Last.Response.PartitionsByUserEndpoint);

        StreamsClient b = new StreamsClient(shard, "b").Join();
        Assert.Single(b.Last.Response.PartitionsByUserEndpoint!);
        a.Leave();
        Assert.Empty(b.Beat().Last.Response.PartitionsByUserEndpoint!);
    }

    [Fact]
    public void An_application_ends_when_one_of_its_members_asks_for_it()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Assert.Equal("4", a.Shutdown().Statuses);
        Assert.Equal("4", b.Beat().Statuses);
        a.Leave();
        b.Leave();
        Assert.Equal("", new StreamsClient(shard, "c").Join().Statuses);
    }

    [Fact]
    public void A_new_group_waits_for_more_members_if_it_is_to()
    {
        ShardDriver shard = Shard(Config with { InitialRebalanceDelayMs = 3000 });
        StreamsClient a = new StreamsClient(shard, "a").Join();
        shard.Advance(1000);
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Assert.Equal(("5", "5"), (a.Beat().Statuses, b.Statuses));
        shard.Advance(2000);
        Assert.Equal((2, 2), (a.Beat().Tasks.Length, b.Beat().Tasks.Length));
    }

    [Fact]
    public void A_deleted_group_leaves_nothing_behind()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();
        a.Leave();
        Assert.Equal(ErrorCode.None, shard.Decide(GroupShard.DeleteDecision, ["g"])[0].ErrorCode);
        Assert.Empty(shard.Shard.Groups);
        var left = new Dictionary<string, byte[]?>();
        foreach ((byte[] key, byte[]? value) in shard.Log)
        {
            left[Convert.ToHexString(key)] = value;
        }

        Assert.All(left.Values, Assert.Null);
        Assert.Empty(shard.Reload().Groups);
    }

    /// <summary>What <c>kafka-streams-groups</c> asks for when it shows, resets and deletes offsets.</summary>
    [Fact]
    public void Offsets_are_shown_always_and_changed_while_no_member_is_there()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();
        Assert.Equal(ErrorCode.None, shard.CommitAlone("g", "in", 0, 5, memberId: "a", generation: a.Epoch));
        Assert.Equal(5, shard.Fetch("g", "in", 0).CommittedOffset);
        Assert.Equal(ErrorCode.UnknownMemberId, shard.CommitAlone("g", "in", 0, 0));
        Assert.Equal(ErrorCode.GroupSubscribedToTopic, shard.DeleteOffsets("g", "in", 0).Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.NonEmptyGroup, shard.Decide(GroupShard.DeleteDecision, ["g"])[0].ErrorCode);

        a.Leave();
        Assert.Equal(ErrorCode.None, shard.CommitAlone("g", "in", 0, 2));
        Assert.Equal([("in", 0, 2L)], shard.FetchAll("g"));
        Assert.Equal(ErrorCode.None, shard.DeleteOffsets("g", "in", 0).Topics[0].Partitions[0].ErrorCode);
        Assert.Empty(shard.FetchAll("g"));
    }

    [Fact]
    public void A_classic_consumer_takes_over_a_group_that_is_empty_with_its_offsets()
    {
        ShardDriver shard = Shard();
        new StreamsClient(shard, "a").Join().Leave();
        shard.CommitAlone("g", "in", 0, 5);
        Member member = new Member(shard, "classic").Join();
        shard.Advance(2L * shard.Config.InitialRebalanceDelayMs);
        Scenario.Settle(shard, member);
        Assert.Equal("classic", shard.Shard.Groups["g"].TypeName);
        Assert.Equal(5, shard.Fetch("g", "in", 0).CommittedOffset);
        shard.Restart();
        Assert.Equal(1, shard.Shard.Groups["g"].MemberCount);
    }

    [Fact]
    public void Settings_that_change_call_for_another_assignment()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        Settle(shard, a, b);
        Assert.Equal(4, a.Tasks.Length + b.Tasks.Length);
        shard.Restart(shard.Config with { Streams = Config with { StandbyReplicas = 1 } });
        Settle(shard, a, b);
        Assert.Equal(6, a.Tasks.Length + b.Tasks.Length);
    }

    [Fact]
    public void A_wrong_epoch_task_or_member_is_refused()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();
        var unknownTask = new StreamsGroupHeartbeatRequest
        {
            MemberEpoch = a.Epoch,
            ActiveTasks = [new() { SubtopologyId = "0", Partitions = [2] }],
            StandbyTasks = [],
            WarmupTasks = [],
        };

        Assert.Equal(ErrorCode.InvalidRequest, a.Ask(unknownTask).Response.ErrorCode);
        Assert.Equal(ErrorCode.FencedMemberEpoch, a.Ask(new() { MemberEpoch = a.Epoch + 1 }).Response.ErrorCode);
        Assert.Equal(ErrorCode.UnknownMemberId, new StreamsClient(shard, "b").Leave());
    }

    [Fact]
    public void A_consumer_cannot_replace_a_running_application()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();

        new ConsumerClient(shard, "consumer").Join().Expect(ErrorCode.GroupIdNotFound);

        Assert.Equal(4, a.Beat().Tasks.Length);
    }

    [Fact]
    public void A_task_does_not_return_to_a_member_that_is_still_revoking_it()
    {
        ShardDriver shard = Shard(Config with { StandbyReplicas = 1 });
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        StreamsClient b = new StreamsClient(shard, "b").Join();
        string[] reduced = a.Beat().Tasks;
        b.Leave();

        Assert.Equal(reduced, a.Beat().Tasks);
        Assert.Equal(["active 0_0", "active 0_1", "active 1_0", "active 1_1"], a.Confirm().Tasks);
    }

    [Fact]
    public void Members_learn_the_endpoint_of_a_new_member()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join();
        new StreamsClient(shard, "b") { Endpoint = new() { Host = "there", Port = 80 } }.Join();

        Assert.Equal("there", Assert.Single(a.Beat().Last.Response.PartitionsByUserEndpoint!).UserEndpoint.Host);
    }

    [Fact]
    public void A_member_is_told_that_its_topology_is_stale()
    {
        ShardDriver shard = Shard();
        new StreamsClient(shard, "a") { Topology = TopologyBuilder.Counting(epoch: 1) }.Join();

        Assert.Equal($"{(int)StreamsStatus.StaleTopology}", new StreamsClient(shard, "b").Join().Statuses);
    }

    [Fact]
    public void New_rack_tags_cause_an_assignment_and_are_requested_from_members()
    {
        ShardDriver shard = Shard();
        StreamsClient a = new StreamsClient(shard, "a").Join().Confirm();
        int epoch = a.Epoch;

        shard.Restart(shard.Config with { Streams = Config with { RackAwareTags = ["zone"] } });

        Assert.Equal($"{(int)StreamsStatus.MissingClientTags}", a.Confirm().Statuses);
        Assert.Equal(epoch + 1, a.Epoch);
    }

    internal static ShardDriver Shard(StreamsGroupConfig? config = null, bool withInternalTopics = true)
    {
        var shard = new ShardDriver(new GroupCoordinatorConfig { Streams = config ?? Config });
        shard.Create("in", 2);
        if (withInternalTopics)
        {
            CreateInternalTopics(shard);
        }

        return shard;
    }

    private static void CreateInternalTopics(ShardDriver shard)
    {
        // Ids are made of the first characters of a name.
        shard.Metadata.Set("app-by-value-repartition", new Uuid(5, 1), 2);
        shard.Metadata.Set("app-counts-changelog", new Uuid(5, 2), 2);
    }

    private static void Settle(ShardDriver shard, params StreamsClient[] members)
    {
        for (int round = 0; round < 10; round++)
        {
            foreach (StreamsClient member in members)
            {
                member.Beat();
                member.Confirm();
            }

            shard.Advance(200);
        }

        Assert.Equal("Stable", shard.Shard.Groups["g"].StateName);
    }
}
