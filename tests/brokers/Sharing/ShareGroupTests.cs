using Compat.Brokers.Sharing;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Log.Tests.Faults;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>Share groups through the whole broker.</summary>
public class ShareGroupTests
{
    [Theory]
    [EveryVersion(ApiKey.ShareGroupHeartbeat)]
    public async Task Members_share_partitions_from_their_first_heartbeat_on(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        ShareMember[] members = [.. Enumerable.Range(0, 5).Select(index => new ShareMember(broker, client, $"m{index}"))];
        foreach (ShareMember member in members)
        {
            ShareGroupHeartbeatResponse joined = await member.HeartbeatAsync(0);
            Assert.Equal((ErrorCode.None, version), (joined.ErrorCode, (short)1));
            Assert.NotEmpty(joined.Assignment!.TopicPartitions);
        }

        Assert.Equal(ErrorCode.FencedMemberEpoch, (await members[0].HeartbeatAsync(99)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, (await members[0].HeartbeatAsync(-2)).ErrorCode);
        Assert.Equal(-1, (await members[0].HeartbeatAsync(-1)).MemberEpoch);
        Assert.Equal(ErrorCode.UnknownMemberId, (await members[0].HeartbeatAsync(1)).ErrorCode);
    }

    [Fact]
    public async Task A_group_has_settings_of_its_own()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();

        // It was quicker while the group changed.
        broker.Time.Advance(TimeSpan.FromSeconds(11));
        Assert.Equal(5_000, (await member.HeartbeatAsync()).HeartbeatIntervalMs);
        await member.ConfigureAsync(("share.heartbeat.interval.ms", "7000"));
        Assert.Equal(7_000, (await member.HeartbeatAsync()).HeartbeatIntervalMs);
    }

    [Theory]
    [EveryVersion(ApiKey.ShareGroupDescribe)]
    public async Task ShareGroupDescribe_shows_members(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await new ShareMember(broker, client, "m").JoinAsync();
        ShareGroupDescribeResponse response = await client.AskAsync<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(new() { GroupIds = ["g", "h"] }, version);
        Assert.Equal(("Stable", "simple", "m"), (response.Groups[0].GroupState, response.Groups[0].AssignorName, Assert.Single(response.Groups[0].Members).MemberId));
        Assert.Equal(MemoryBroker.Topic, Assert.Single(response.Groups[0].Members[0].Assignment.TopicPartitions).TopicName);
        Assert.Equal((ErrorCode.GroupIdNotFound, "Group h not found."), (response.Groups[1].ErrorCode, response.Groups[1].ErrorMessage));
    }

    [Theory]
    [EveryVersion(ApiKey.ShareFetch)]
    public async Task Two_members_never_have_the_same_record(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        using TestClient other = await broker.ConnectAsync();
        var first = new ShareMember(broker, client, "a");
        var second = new ShareMember(broker, other, "b");
        await first.JoinAsync();
        await second.JoinAsync();
        Assert.Empty(await first.ReadAsync(version));
        await ProduceAsync(client, "1", "2", "3");
        Assert.Equal([(0L, "1", 1), (1L, "2", 1), (2L, "3", 1)], await first.ReadAsync(version));
        Assert.Empty(await second.ReadAsync(version));

        // What one gives back the other has at once, and what is done nobody has again.
        ShareFetchResponse answer = await first.FetchAsync(version, acknowledgements: [new() { FirstOffset = 0, LastOffset = 2, AcknowledgeTypes = [1, 2, 1] }]);
        Assert.Equal(ErrorCode.None, answer.Responses[0].Partitions[0].AcknowledgeErrorCode);
        Assert.Equal([(1L, "2", 2)], (await first.ReadAsync(version)).Concat(ShareMember.Records(answer)).Concat(await second.ReadAsync(version)));
    }

    [Theory]
    [EveryVersion(ApiKey.ShareAcknowledge)]
    public async Task A_member_says_what_has_become_of_its_records(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();
        await member.ReadAsync();
        await ProduceAsync(client, "1", "2", "3");
        await member.ReadAsync();
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(version, 0, 1, 1, 2));
        Assert.Equal(ErrorCode.InvalidRecordState, await member.AcknowledgeAsync(version, 1, 1, 1));
        Assert.Equal(version >= 2 ? ErrorCode.None : ErrorCode.InvalidRequest, version >= 2 ? await member.AcknowledgeAsync(version, 2, 2, 4) : await member.AcknowledgeAsync(version, 2, 3, 1));
        Assert.Equal([(1L, "2", 2)], await member.ReadAsync());
    }

    [Fact]
    public async Task A_member_that_waits_gets_a_record_as_soon_as_it_is_there_or_given_back()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        using TestClient waiting = await broker.ConnectAsync();
        var holder = new ShareMember(broker, client, "a");
        var waiter = new ShareMember(broker, waiting, "b");
        await holder.JoinAsync();
        await waiter.JoinAsync();
        await holder.ReadAsync();
        Task<List<(long Offset, string Value, int Delivery)>> read = waiter.ReadAsync(maxWaitMs: 10_000);
        await ProduceAsync(client, "1");
        Assert.Equal([(0L, "1", 1)], await read);

        // Its connection is gone, and the record is the other's.
        read = holder.ReadAsync(maxWaitMs: 10_000);
        waiting.Dispose();
        Assert.Equal([(0L, "1", 2)], await read);
    }

    [Fact]
    public async Task A_group_that_nobody_has_joined_is_forgotten_with_its_last_reader()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using (TestClient client = await broker.ConnectAsync())
        {
            await client.FindAsync("g");
            Assert.Empty(await new ShareMember(broker, client, "m").ReadAsync());
            Assert.NotEmpty(broker.Parts.Sharing.Partitions.All);
        }

        await Eventually.True(() => broker.Parts.Sharing.Partitions.All.Count == 0);
    }

    [Theory]
    [InlineData("by_duration:P1000000D")]
    [InlineData("by_duration:P99999999999999D")]
    public async Task A_group_may_begin_before_the_calendar_does(string reset)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await ProduceAsync(client, "1");
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", reset));
        await member.JoinAsync();
        Assert.Equal([(0L, "1", 1)], await member.ReadSomeAsync());
    }

    [Fact]
    public async Task A_dead_letter_waits_until_its_record_can_be_read()
    {
        // The clock runs during the waits below. Neither the connection nor the record, which is from 1970, may expire.
        await using MemoryBroker broker = await MemoryBroker.StartAsync(new ConnectionLimits { MaxIdle = null }, "log.retention.ms=-1");
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.KeepDeadLettersAsync("dlq");
        await member.JoinAsync();
        await member.ReadAsync();
        await ProduceAsync(client, "1");
        await member.ReadAsync();
        broker.Faults.Fault = (operation, path) =>
            operation == StorageOperation.Read && path.Contains($"{MemoryBroker.Topic}-0", StringComparison.Ordinal) ? new IOException("The device is away.") : null;
        Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 0, 3));
        DeadLetterQueue letters = broker.Parts.Sharing.DeadLetters;
        await Eventually.True(() => letters.Failures >= 3, broker.Time, TimeSpan.FromSeconds(1));
        Assert.Equal(0, letters.Written);
        Assert.Single(broker.Loggers.Lines, line => line.Text.Contains("The write will be retried", StringComparison.Ordinal));
        broker.Faults.Heal();
        await Eventually.True(() => letters.Written > 0, broker.Time, TimeSpan.FromSeconds(1));
        FetchResponse written = await client.AskAsync<FetchRequest, FetchResponse>(
            new() { MaxBytes = 1 << 20, Topics = [new() { Topic = "dlq", Partitions = [new() { PartitionMaxBytes = 1 << 20 }] }] }, 4);
        Assert.Equal([(0L, "1")], DataFixture.Values(written.Responses[0].Partitions[0].Records.Memory));
    }

    [Fact]
    public async Task A_restarted_broker_goes_on_where_the_group_was()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        using (TestClient client = await broker.ConnectAsync())
        {
            var member = new ShareMember(broker, client, "m");
            await member.JoinAsync();
            await member.ReadAsync();
            await ProduceAsync(client, "1", "2", "3");
            await member.ReadAsync();
            Assert.Equal(ErrorCode.None, await member.AcknowledgeAsync(2, 0, 1, 1));
        }

        await broker.DisposeAsync();
        await using MemoryBroker again = await broker.RestartAsync();
        using TestClient next = await again.ConnectAsync();
        var successor = new ShareMember(again, next, "n");
        await successor.JoinAsync();
        List<(long Offset, string Value, int Delivery)> read = await successor.ReadSomeAsync();
        Assert.Equal((2L, "3"), (Assert.Single(read).Offset, read[0].Value));
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeShareGroupOffsets)]
    public async Task Administrators_see_how_far_a_group_is(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();
        await member.ReadAsync();
        await ProduceAsync(client, "1", "2", "3");
        await member.ReadAsync();
        await member.AcknowledgeAsync(2, 0, 1, 1);
        await member.AcknowledgeAsync(2, 2, 2, 2);
        DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition partition =
            (await member.DescribeOffsetsAsync(version)).Topics[0].Partitions.Single(each => each.PartitionIndex == 0);
        Assert.Equal((ErrorCode.None, 2, version >= 1 ? 1 : -1), (partition.ErrorCode, partition.StartOffset, partition.Lag));
    }

    [Theory]
    [EveryVersion(ApiKey.AlterShareGroupOffsets)]
    public async Task An_empty_group_can_be_sent_elsewhere(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await ProduceAsync(client, "1", "2", "3");
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition], await AlterAsync(client, version, 1));
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();
        List<(long Offset, string Value, int Delivery)> read = await member.ReadAsync();
        Assert.Equal([(1L, "2", 1), (2L, "3", 1)], read.Count > 0 ? read : await member.ReadAsync());
        Assert.Equal([ErrorCode.NonEmptyGroup], await AlterAsync(client, version, 0));
        Assert.Equal(ErrorCode.None, (await member.HeartbeatAsync(-1)).ErrorCode);
        await AlterAsync(client, version, 99);
        Assert.Equal(3, (await member.DescribeOffsetsAsync(1)).Topics[0].Partitions.Single(partition => partition.PartitionIndex == 0).StartOffset);
    }

    [Theory]
    [EveryVersion(ApiKey.DeleteShareGroupOffsets)]
    public async Task An_empty_group_can_forget_a_topic(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await AlterAsync(client, 0, 1);
        DeleteShareGroupOffsetsResponse deleted = await client.AskAsync<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(
            new() { GroupId = "g", Topics = [new() { TopicName = MemoryBroker.Topic }, new() { TopicName = "nowhere" }] }, version);
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition], deleted.Responses.Select(topic => topic.ErrorCode));
        Assert.Empty((await new ShareMember(broker, client, "m").DescribeOffsetsAsync(1)).Topics);
        Assert.Equal(ErrorCode.GroupIdNotFound, (await client.AskAsync<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(new() { GroupId = "h" }, version)).ErrorCode);
    }

    [Theory]
    [EveryVersion(ApiKey.InitializeShareGroupState)]
    [EveryVersion(ApiKey.ReadShareGroupState)]
    [EveryVersion(ApiKey.DeleteShareGroupState)]
    public async Task Brokers_keep_the_progress_of_share_groups_for_each_other(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await StartAsync(broker, client, version);
        ReadShareGroupStateResponse.PartitionResult state = await ReadAsync(broker, client, version);
        Assert.Equal((ErrorCode.None, 3, 7), (state.ErrorCode, state.StateEpoch, state.StartOffset));
        DeleteShareGroupStateResponse deleted = await client.AskAsync<DeleteShareGroupStateRequest, DeleteShareGroupStateResponse>(
            new() { GroupId = "g", Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { Partition = 0 }] }] }, version);
        Assert.Equal(ErrorCode.None, deleted.Results[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, (await ReadAsync(broker, client, version)).ErrorCode);
    }

    [Theory]
    [EveryVersion(ApiKey.WriteShareGroupState)]
    [EveryVersion(ApiKey.ReadShareGroupStateSummary)]
    public async Task Written_share_group_state_is_read_back(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await StartAsync(broker, client, 0);
        WriteShareGroupStateResponse written = await client.AskAsync<WriteShareGroupStateRequest, WriteShareGroupStateResponse>(
            new()
            {
                GroupId = "g",
                Topics =
                [
                    new()
                    {
                        TopicId = broker.TopicId,
                        Partitions = [new() { Partition = 0, StateEpoch = 3, StartOffset = 9, DeliveryCompleteCount = version >= 1 ? 1 : -1, StateBatches = [new() { FirstOffset = 10, LastOffset = 10, DeliveryState = 2, DeliveryCount = 1 }] }],
                    },
                ],
            },
            version);
        Assert.Equal(ErrorCode.None, written.Results[0].Partitions[0].ErrorCode);
        Assert.Equal((10L, (sbyte)2), ((await ReadAsync(broker, client, 0)).StateBatches[0].FirstOffset, (await ReadAsync(broker, client, 0)).StateBatches[0].DeliveryState));
        ReadShareGroupStateSummaryResponse summary = await client.AskAsync<ReadShareGroupStateSummaryRequest, ReadShareGroupStateSummaryResponse>(
            new() { GroupId = "g", Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { Partition = 0 }] }] }, version);
        Assert.Equal((9L, version >= 1 ? 1 : -1), (summary.Results[0].Partitions[0].StartOffset, summary.Results[0].Partitions[0].DeliveryCompleteCount));
    }

    private static async Task StartAsync(MemoryBroker broker, TestClient client, short version)
    {
        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(
            new() { KeyType = 2, CoordinatorKeys = [$"g:{broker.TopicId}:0"] }, 6);
        InitializeShareGroupStateResponse started = await client.AskAsync<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(
            new() { GroupId = "g", Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { Partition = 0, StateEpoch = 3, StartOffset = 7 }] }] }, version);
        Assert.Equal(ErrorCode.None, started.Results[0].Partitions[0].ErrorCode);
    }

    private static async Task<ReadShareGroupStateResponse.PartitionResult> ReadAsync(MemoryBroker broker, TestClient client, short version) =>
        (await client.AskAsync<ReadShareGroupStateRequest, ReadShareGroupStateResponse>(
            new() { GroupId = "g", Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { Partition = 0 }] }] }, version)).Results[0].Partitions[0];

    internal static async Task<List<ErrorCode>> AlterAsync(TestClient client, short version, long offset)
    {
        await client.FindAsync("g");
        AlterShareGroupOffsetsResponse altered = await client.AskAsync<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
            new()
            {
                GroupId = "g",
                Topics = [new() { TopicName = MemoryBroker.Topic, Partitions = [new() { PartitionIndex = 0, StartOffset = offset }, new() { PartitionIndex = 99, StartOffset = 0 }] }],
            },
            version);
        return altered.ErrorCode != ErrorCode.None ? [altered.ErrorCode] : altered.Responses[0].Partitions.ConvertAll(partition => partition.ErrorCode);
    }

    internal static Task ProduceAsync(TestClient client, params string[] values) => ProduceAtAsync(client, 0, values);

    internal static async Task ProduceAtAsync(TestClient client, long timestamp, params string[] values)
    {
        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(
            new()
            {
                Acks = -1,
                TimeoutMs = 1_000,
                TopicData = [new() { Name = MemoryBroker.Topic, PartitionData = [new() { Index = 0, Records = DataFixture.BatchAt(timestamp, values) }] }],
            },
            9);
        Assert.Equal(ErrorCode.None, response.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
