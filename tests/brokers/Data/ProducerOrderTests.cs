using System.Net;
using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Coordination.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Brokers.Tests.Data;

/// <summary>No batch overtakes an earlier one that its producer must retry.</summary>
public sealed class ProducerOrderTests
{
    private const short Version = 13;

    private static readonly Uuid OtherTopicId = new(5, 5);

    private readonly MemoryChannelListener _listener = new(new IPEndPoint(IPAddress.Loopback, 9092));

    [Fact]
    public Task A_retried_batch_is_stored_once_and_in_order() => TestSeeds.RunAsync(quick: 60, all: 600, async seed =>
    {
        await using var model = new ProducerOrderModel(seed);
        await model.RunAsync();
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_first_batch_that_gets_an_injected_error_is_not_overtaken(bool isForOnePartition)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        var faults = new FaultList();
        faults.Add(new Fault
        {
            Api = ApiKey.Produce,
            Effect = FaultEffect.Answer,
            Error = ErrorCode.RequestTimedOut,
            Partitions = isForOnePartition ? [0] : null,
            Times = 1,
        });
        await using ConnectionServer server = Serve(broker, new FaultInterceptor(faults, broker: 1, _ => MemoryBroker.Topic, _ => [], broker.Time));
        using var client = new TestClient(await _listener.ConnectAsync(null));

        Assert.Contains(ErrorCode.RequestTimedOut, await ProduceAsync(client, Write(broker.TopicId, 0), Write(broker.TopicId, 0, partition: 1)));

        await AssertSecondWaitsAsync(client, broker.TopicId);
    }

    [Fact]
    public async Task A_first_batch_that_a_hook_refuses_is_not_overtaken()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        var hook = new HookInterceptor(request => request.Respond(request.Refuse(request.Body, ErrorCode.RequestTimedOut)), broker: 1);
        await using ConnectionServer server = Serve(broker, hook);
        using var hooked = new TestClient(await _listener.ConnectAsync(null));
        using TestClient client = await broker.ConnectAsync();

        Assert.Equal([ErrorCode.RequestTimedOut], await ProduceAsync(hooked, Write(broker.TopicId, 0)));

        await AssertSecondWaitsAsync(client, broker.TopicId);
    }

    [Fact]
    public async Task A_running_producer_continues_at_once_in_a_recreated_topic_of_a_single_broker()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        fixture.RemoveTopic(DataFixture.TopicId);
        Assert.Equal([ErrorCode.UnknownTopicId], await ProduceAsync(client, Write(DataFixture.TopicId, 40)));

        fixture.AddTopic(DataFixture.Topic, OtherTopicId);

        Assert.Equal([ErrorCode.None], await ProduceAsync(client, Write(OtherTopicId, 40)));
        Assert.Equal([ErrorCode.None], await ProduceAsync(client, Write(OtherTopicId, 41)));
    }

    [Fact]
    public async Task A_first_batch_whose_topic_id_the_authorizer_does_not_know_is_not_overtaken()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true");
        using TestClient client = await broker.ConnectAsync();

        Assert.Equal([ErrorCode.UnknownTopicId], await ProduceAsync(client, Write(OtherTopicId, 0)));

        await AssertSecondWaitsAsync(client, broker.TopicId);
    }

    [Fact]
    public async Task A_transactional_batch_is_retried_if_its_partition_appears_while_the_coordinator_is_asked()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        fixture.Participation.Answer = _ =>
        {
            fixture.AddTopic("late", OtherTopicId);
            return Task.FromResult(new AddPartitionsResult(ErrorCode.None));
        };

        List<ErrorCode> errors = await ProduceAsync(
            client, Write(DataFixture.TopicId, 0, isTransactional: true), Write(OtherTopicId, 0, isTransactional: true));

        Assert.Equal([ErrorCode.None, ErrorCode.NotLeaderOrFollower], errors);
    }

    [Fact]
    public async Task A_transactional_request_with_batches_of_two_producers_appends_nothing()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();

        List<ErrorCode> errors = await ProduceAsync(
            client, Write(DataFixture.TopicId, 0, isTransactional: true), Write(DataFixture.TopicId, 0, isTransactional: true, producer: 8));

        Assert.Equal([ErrorCode.InvalidProducerIdMapping, ErrorCode.InvalidProducerIdMapping], errors);
        Assert.Equal(0, fixture.Partition(0).Log.LogEndOffset);
    }

    private ConnectionServer Serve(MemoryBroker broker, IRequestInterceptor interceptor)
    {
        var dispatcher = new RequestDispatcher(broker.Handlers, broker.Time, broker.Parts.DeferredWork, interceptor: interceptor);
        var server = new ConnectionServer(new ConnectionLimits(), dispatcher, broker.Time, NullLogger.Instance);
        server.Start("PLAINTEXT", _listener);
        return server;
    }

    private static async Task AssertSecondWaitsAsync(TestClient client, Uuid topicId)
    {
        Assert.Equal([ErrorCode.NotLeaderOrFollower], await ProduceAsync(client, Write(topicId, 1)));
        Assert.Equal([ErrorCode.None], await ProduceAsync(client, Write(topicId, 0)));
        Assert.Equal([ErrorCode.None], await ProduceAsync(client, Write(topicId, 1)));
    }

    private static ProduceRequest.TopicProduceData Write(Uuid topicId, int sequence, int partition = 0, bool isTransactional = false, long producer = 7)
    {
        using var builder = new RecordBatchBuilder { ProducerId = producer, ProducerEpoch = 0, BaseSequence = sequence, IsTransactional = isTransactional };
        return new() { TopicId = topicId, PartitionData = [new() { Index = partition, Records = DataFixture.BatchOf(builder, "value") }] };
    }

    private static async Task<List<ErrorCode>> ProduceAsync(TestClient client, params ProduceRequest.TopicProduceData[] writes)
    {
        bool isTransactional = new RecordBatch(writes[0].PartitionData[0].Records.Memory).IsTransactional;
        var request = new ProduceRequest { TransactionalId = isTransactional ? "t" : null, Acks = -1, TimeoutMs = 1000, TopicData = [.. writes] };
        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(request, Version);
        return [.. response.Responses.SelectMany(topic => topic.PartitionResponses).Select(partition => partition.ErrorCode)];
    }
}
