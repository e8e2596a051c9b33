using System.Net;
using System.Text;
using Compat.Brokers.Tests.Data;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Faults for single partitions of a request, whose others are carried out.</summary>
public class PartitionFaultTests
{
    [Theory]
    [InlineData(12)]
    [InlineData(13)]
    public async Task A_record_is_refused_and_those_for_other_partitions_are_stored(short version)
    {
        await using MonitoredBroker broker = await StartAsync("""{"api":"Produce","topic":"orders","partitions":[1],"answer":"NOT_ENOUGH_REPLICAS","times":1}""");

        Assert.Equal([(0, ErrorCode.None, 0), (2, ErrorCode.None, 0), (1, ErrorCode.NotEnoughReplicas, -1)], await ProduceAsync(broker, version, 0, 1, 2));
        Assert.Equal([(0, ErrorCode.None, 1), (1, ErrorCode.None, 0), (2, ErrorCode.None, 1)], await ProduceAsync(broker, version, 0, 1, 2));
    }

    [Fact]
    public async Task A_request_for_other_partitions_is_not_hit()
    {
        await using MonitoredBroker broker = await StartAsync("""{"api":"Produce","topic":"orders","partitions":[1],"answer":"NOT_ENOUGH_REPLICAS","times":1}""");

        Assert.Equal([(0, ErrorCode.None, 0)], await ProduceAsync(broker, 12, 0));
        Assert.Equal([(1, ErrorCode.NotEnoughReplicas, -1)], await ProduceAsync(broker, 12, 1));
    }

    /// <summary>A consumer that has a session names no partitions in most of its requests, and has to know again what the broker reads for it.</summary>
    [Theory]
    [InlineData(12)]
    [InlineData(13)]
    public async Task A_fetch_fails_in_a_session_as_well(short version)
    {
        await using MonitoredBroker broker = await StartAsync();
        await ProduceAsync(broker, version, 0, 1, 2);
        FetchResponse before = await FetchAsync(broker, version, new() { SessionEpoch = 0 }, 0, 1, 2);
        await AddAsync(broker, """{"api":"Fetch","topic":"orders","partitions":[1],"answer":"OFFSET_OUT_OF_RANGE","times":1}""");

        FetchResponse ended = await FetchAsync(broker, version, new() { SessionId = before.SessionId, SessionEpoch = 1 });
        FetchResponse failed = await FetchAsync(broker, version, new() { SessionEpoch = 0, MaxWaitMs = 60_000, MinBytes = 1_000_000 }, 0, 1, 2);
        FetchResponse after = await FetchAsync(broker, version, new() { SessionEpoch = 0 }, 0, 1, 2);

        Assert.Equal(ErrorCode.FetchSessionIdNotFound, ended.ErrorCode);
        Assert.Equal([(0, ErrorCode.None), (2, ErrorCode.None), (1, ErrorCode.OffsetOutOfRange)], PartitionsOf(failed));
        Assert.Equal(0, failed.SessionId);
        Assert.Equal([(0, ErrorCode.None), (1, ErrorCode.None), (2, ErrorCode.None)], PartitionsOf(after));
        Assert.NotEqual(0, after.SessionId);
    }

    [Fact]
    public async Task Offsets_are_found_for_the_other_partitions()
    {
        await using MonitoredBroker broker = await StartAsync("""{"api":"ListOffsets","partitions":[0,2],"answer":"LEADER_NOT_AVAILABLE"}""");

        ListOffsetsResponse response = await broker.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(
            new() { ReplicaId = -1, Topics = [new() { Name = "orders", Partitions = [.. Enumerable.Range(0, 3).Select(index => new ListOffsetsRequest.ListOffsetsPartition { PartitionIndex = index, Timestamp = -1 })] }] }, 5);

        Assert.Equal(
            [(1, ErrorCode.None), (0, ErrorCode.LeaderNotAvailable), (2, ErrorCode.LeaderNotAvailable)],
            response.Topics.Single().Partitions.Select(partition => (partition.PartitionIndex, partition.ErrorCode)));
    }

    [Fact]
    public async Task Offsets_are_committed_for_the_other_partitions()
    {
        await using MonitoredBroker broker = await StartAsync("""{"api":"OffsetCommit","topic":"orders","partitions":[0],"answer":"OFFSET_METADATA_TOO_LARGE"}""");
        await Eventually.True(async () => (await broker.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "app" }, 0)).ErrorCode == ErrorCode.None);

        OffsetCommitResponse response = await broker.AskAsync<OffsetCommitRequest, OffsetCommitResponse>(
            new()
            {
                GroupId = "app",
                MemberId = "",
                Topics = [new() { Name = "orders", Partitions = [new() { PartitionIndex = 0, CommittedOffset = 5 }, new() { PartitionIndex = 1, CommittedOffset = 6 }] }],
            },
            8);
        OffsetFetchResponse committed = await broker.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(
            new() { GroupId = "app", Topics = [new() { Name = "orders", PartitionIndexes = [0, 1] }] }, 5);

        Assert.Equal(
            [(1, ErrorCode.None), (0, ErrorCode.OffsetMetadataTooLarge)],
            response.Topics.Single().Partitions.Select(partition => (partition.PartitionIndex, partition.ErrorCode)));
        Assert.Equal([-1, 6], committed.Topics.Single().Partitions.Select(partition => partition.CommittedOffset));
    }

    [Theory]
    [InlineData("""{"api":"Heartbeat","partitions":[0],"answer":"UNKNOWN_MEMBER_ID"}""")]
    [InlineData("""{"api":"Produce","partitions":[0],"drop":true}""")]
    [InlineData("""{"api":"Produce","partitions":[],"answer":"NOT_ENOUGH_REPLICAS"}""")]
    [InlineData("""{"api":"Produce","partitions":[-1],"answer":"NOT_ENOUGH_REPLICAS"}""")]
    public async Task A_fault_that_cannot_apply_to_one_partition_is_refused(string fault)
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");

        Assert.Equal(HttpStatusCode.BadRequest, await SendAsync(broker, fault));
    }

    private static async Task<MonitoredBroker> StartAsync(string? fault = null)
    {
        MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        await broker.CreateTopicAsync("orders", partitions: 3);
        if (fault is not null)
        {
            await AddAsync(broker, fault);
        }

        return broker;
    }

    private static async Task AddAsync(MonitoredBroker broker, string fault) => Assert.Equal(HttpStatusCode.Created, await SendAsync(broker, fault));

    private static async Task<HttpStatusCode> SendAsync(MonitoredBroker broker, string fault)
    {
        using HttpClient client = new();
        using StringContent content = new(fault, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await client.PostAsync($"http://localhost:{broker.Broker.MetricsPort}/faults", content);
        return response.StatusCode;
    }

    private static async Task<IEnumerable<(int Partition, ErrorCode Error, long Offset)>> ProduceAsync(MonitoredBroker broker, short version, params int[] partitions)
    {
        ProduceResponse response = await broker.AskAsync<ProduceRequest, ProduceResponse>(
            new()
            {
                Acks = -1,
                TimeoutMs = 10_000,
                TopicData =
                [
                    new()
                    {
                        Name = "orders",
                        TopicId = IdOf(broker),
                        PartitionData = [.. partitions.Select(index => new ProduceRequest.PartitionProduceData { Index = index, Records = DataFixture.BatchAt(1, "hello") })],
                    },
                ],
            },
            version);
        return response.Responses.Single().PartitionResponses.Select(partition => (partition.Index, partition.ErrorCode, partition.BaseOffset));
    }

    private static Task<FetchResponse> FetchAsync(MonitoredBroker broker, short version, FetchRequest request, params int[] partitions)
    {
        request.Topics = partitions.Length == 0 ? []
            : [new() { Topic = "orders", TopicId = IdOf(broker), Partitions = [.. partitions.Select(index => new FetchRequest.FetchPartition { Partition = index, PartitionMaxBytes = 1000 })] }];
        return broker.AskAsync<FetchRequest, FetchResponse>(request, version);
    }

    private static IEnumerable<(int Partition, ErrorCode Error)> PartitionsOf(FetchResponse response) =>
        response.Responses.Single().Partitions.Select(partition => (partition.PartitionIndex, partition.ErrorCode));

    private static Uuid IdOf(MonitoredBroker broker) => broker.Broker.Parts.Image.Topics.ByName.GetValueOrDefault("orders")!.Id;
}
