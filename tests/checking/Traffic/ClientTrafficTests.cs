using System.Text;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Checking.Tests.Traffic;

/// <summary>Sends the requests that librdkafka, and therefore the test worker, never sends.</summary>
[Trait("Needs", "Time")]
public sealed class ClientTrafficTests : IAsyncLifetime
{
    private const short VersionWithTopicNames = 9;

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));
    private Stage _stage = null!;
    private KafkaClient _client = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var samples = new Samples("orders.jsonl", """{"value": "{id}"}""");
        _stage = await Stage.StartAsync(Planted.Options with { Outputs = ["invoices", "seen"] }, samples, brokers: 1, Cancellation);
        await _stage.PrepareAsync();
        var address = new Uri($"kafka://{_stage.Kafka.BootstrapServers}");
        _client = new KafkaClient(
            new PeerNetwork(_dialer, new PeerOptions { ClientId = "a", Software = "librdkafka", SoftwareVersion = "1" }, TimeProvider.System),
            new ClientOptions { BootstrapServers = [(address.Host, address.Port)] },
            TimeProvider.System,
            new Random(1));
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _stage.DisposeAsync();
        _dialer.Dispose();
    }

    [Fact]
    public async Task Refusal_hits_one_topic_of_a_request_and_appends_the_others()
    {
        await _stage.Inputs.SendAsync(1);
        _stage.Traffic.Gate.RefusedPlace = "invoices";
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 60_000, TopicData = [OutputIn("invoices"), OutputIn("seen")] };

        ProduceResponse response = await SendAsync(Destination.Any, request, VersionWithTopicNames);

        Assert.Equal(
            ["invoices TopicAuthorizationFailed", "seen None"],
            response.Responses.Select(topic => $"{topic.Name} {topic.PartitionResponses[0].ErrorCode}"));
        Assert.Null(await _stage.Outputs.ReadAllAsync());
        Assert.Equal("seen", Assert.Single(_stage.Observe().Sightings).Place);
    }

    [Fact]
    public async Task Fetch_may_name_the_topic_once_for_each_partition()
    {
        var request = new FetchRequest();
        for (int partition = 0; partition < InputPlan.Partitions; partition++)
        {
            request.Topics.Add(new() { Topic = "orders", Partitions = [new() { Partition = partition }] });
        }

        await SendAsync(Destination.Any, request, VersionWithTopicNames);

        Assert.True(_stage.Inputs.IsReady);
    }

    [Fact]
    public async Task Join_behind_a_silent_member_counts_as_waiting_until_that_member_is_gone()
    {
        var join = new JoinGroupRequest
        {
            GroupId = "billing",
            SessionTimeoutMs = 600_000,
            RebalanceTimeoutMs = 600_000,
            ProtocolType = "test",
            Protocols = [new() { Name = "any" }],
        };
        Func<Task> leave = await _stage.Members.JoinLikeAsync("billing", join);

        Task joined = SendAsync(Destination.Group("billing"), join, version: 3);

        await Wait.UntilAsync(() => _stage.Traffic.IsWaitingForGroup, "the held join");
        await leave();
        await joined;
        await Wait.UntilAsync(() => !_stage.Traffic.IsWaitingForGroup, "the end of the wait");
    }

    [Fact]
    public async Task Offsets_are_unsent_only_between_an_accepted_announcement_and_their_commit()
    {
        var coordinator = Destination.Transaction("billing");
        var init = new InitProducerIdRequest { TransactionalId = "billing", TransactionTimeoutMs = 600_000 };
        InitProducerIdResponse producer = await SendAsync(coordinator, init, version: 1);

        await AnnounceAsync(producer.ProducerId + 1);
        Assert.False(_stage.Client.HasUnsentOffsets);
        await AnnounceAsync(producer.ProducerId);
        Assert.True(_stage.Client.HasUnsentOffsets);
        await SendAsync(Destination.Group("billing"), new TxnOffsetCommitRequest { TransactionalId = "billing", GroupId = "billing" }, version: 1);
        Assert.False(_stage.Client.HasUnsentOffsets);

        Task AnnounceAsync(long id) => SendAsync(
            coordinator,
            new AddOffsetsToTxnRequest { TransactionalId = "billing", GroupId = "billing", ProducerId = id, ProducerEpoch = producer.ProducerEpoch },
            version: 1);
    }

    private Task<TResponse> SendAsync<TResponse>(Destination to, IRequest<TResponse> request, short version)
        where TResponse : class, IResponse, IWireMessage<TResponse> =>
        _client.SendAsync(to, _client.Request(request, maxVersion: version), cancellation: Cancellation);

    private ProduceRequest.TopicProduceData OutputIn(string topic)
    {
        using var batch = new RecordBatchBuilder();
        batch.Append(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), null, Encoding.UTF8.GetBytes(_stage.Inputs.Sent[0].Value!));
        return new() { Name = topic, PartitionData = [new() { Records = batch.Build() }] };
    }
}
