using System.Net;
using Compat.Brokers.Quotas;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Change = Compat.Wire.Messages.AlterClientQuotasRequest.OpData;
using Entry = Compat.Wire.Messages.AlterClientQuotasRequest.EntryData;

namespace Compat.Brokers.Tests.Quotas;

/// <summary>What clients may write and read a second. The numbers are those that Apache Kafka 4.4 was seen to answer.</summary>
public class ClientQuotaTests
{
    private static readonly QuotaWindows Windows = new(11, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(11));
    private static readonly Entry Anonymous = Of(QuotaNames.Writing, 10_000, ("user", "ANONYMOUS"));

    [Theory]
    [EveryVersion(ApiKey.AlterClientQuotas)]
    public async Task Quotas_are_set_and_removed_and_wrong_ones_refused(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        Entry removal = Of(QuotaNames.Reading, 0, ("user", "bob"));
        removal.Ops[0].Remove = true;
        (Entry Entry, ErrorCode Expected)[] asked =
        [
            (Of(QuotaNames.Writing, 10, ("user", "alice"), ("client-id", null)), ErrorCode.None),
            (removal, ErrorCode.None),
            (Of(QuotaNames.ThreadTime, 1.5, ("user", "carol")), ErrorCode.None),
            (Of(QuotaNames.TopicChanges, 0.5, ("client-id", "app")), ErrorCode.None),
            (Of(QuotaNames.Connections, 10, ("ip", "10.0.0.1")), ErrorCode.None),
            (Of(QuotaNames.Connections, 10, ("ip", null)), ErrorCode.None),
            (Of(QuotaNames.Connections, 1.5, ("ip", null)), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Connections, 3e9, ("ip", null)), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Connections, 1, ("ip", "not an address")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Connections, 1, ("ip", "10.0.0.1"), ("user", "alice")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 1, ("ip", "10.0.0.1")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Connections, 10, ("user", "alice")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 0, ("user", "alice")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, double.NaN, ("user", "alice")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 1.5, ("user", "alice")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 1, ("user", "")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 1, ("host", "x")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 1, ("user", "a"), ("user", "b")), ErrorCode.InvalidRequest),
            (Of(QuotaNames.Writing, 1), ErrorCode.InvalidRequest),
        ];

        AlterClientQuotasResponse response = await client.AskAsync<AlterClientQuotasRequest, AlterClientQuotasResponse>(
            new() { Entries = [.. asked.Select(each => each.Entry)] }, version);
        AlterClientQuotasResponse tried = await client.AskAsync<AlterClientQuotasRequest, AlterClientQuotasResponse>(new() { Entries = [Anonymous], ValidateOnly = true }, version);

        Assert.Equal(asked.Select(each => each.Expected), response.Entries.Select(entry => entry.ErrorCode));
        Assert.Equal(ErrorCode.None, tried.Entries[0].ErrorCode);
        Assert.Equal([0.5, 1.5, 10, 10, 10], broker.Parts.Image.Retained.Of<ClientQuotaRecord>().Select(quota => quota.Value).Order());
        (removal.Entity, removal.Ops[0].Key) = (asked[0].Entry.Entity, QuotaNames.Writing);
        await client.AskAsync<AlterClientQuotasRequest, AlterClientQuotasResponse>(new() { Entries = [removal] }, version);
        Assert.DoesNotContain(broker.Parts.Image.Retained.Of<ClientQuotaRecord>(), quota => quota.Key == QuotaNames.Writing);
    }

    [Fact]
    public async Task A_producer_over_its_quota_is_answered_at_once_and_its_connection_waits()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Anonymous] });
        using TestClient client = await broker.ConnectAsync();
        using TestClient other = await broker.ConnectAsync();

        Assert.Equal(0, (await ProduceAsync(client, broker, 20_000)).ThrottleTimeMs);
        Assert.InRange((await ProduceAsync(client, broker, 200_000)).ThrottleTimeMs, 11_000, 13_000);
        int next = await client.SendAsync(new ApiVersionsRequest(), 0);

        // The quota is the user's, but only who sent something waits.
        await other.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
        Assert.InRange((await ProduceAsync(other, broker, 1)).ThrottleTimeMs, 11_000, 13_000);
        Task<(int CorrelationId, ApiVersionsResponse)> answer = client.ReadAsync<ApiVersionsResponse>(ApiKey.ApiVersions, 0);
        broker.Time.Advance(TimeSpan.FromSeconds(10));
        using TestClient third = await broker.ConnectAsync();
        await third.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
        Assert.False(answer.IsCompleted);
        broker.Time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(next, (await answer).CorrelationId);
        Assert.Equal(0, (await ProduceAsync(client, broker, 1000)).ThrottleTimeMs);
    }

    [Fact]
    public async Task A_consumer_gets_no_more_at_once_than_its_quota_allows_and_waits_afterwards()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        for (int i = 0; i < 4; i++)
        {
            await ProduceAsync(client, broker, 60_000);
        }

        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.Reading, 10_000, ("client-id", null))] });
        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(
            new() { SessionEpoch = -1, MaxBytes = 1_000_000, Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { PartitionMaxBytes = 1_000_000 }] }] }, 17);

        Assert.InRange(response.Responses[0].Partitions[0].Records.Size, 60_000, 125_000);
        Assert.Equal(Math.Max(0, (response.Responses[0].Partitions[0].Records.Size / 10) - 10_000), response.ThrottleTimeMs);
    }

    [Fact]
    public async Task A_connection_that_waits_does_not_hold_up_the_end_of_the_broker()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.Writing, 1, ("user", null))] });
        using TestClient client = await broker.ConnectAsync();
        Assert.Equal(TimeSpan.FromHours(1).TotalMilliseconds, (await ProduceAsync(client, broker, 20_000)).ThrottleTimeMs);
        await client.SendAsync(new ApiVersionsRequest(), 0);
        await broker.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task The_quota_that_says_most_about_a_client_holds()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        (string Type, string? Name)[][] fromLastToFirst =
        [
            [("client-id", null)], [("client-id", "app")], [("user", null)], [("user", null), ("client-id", null)], [("user", null), ("client-id", "app")],
            [("user", "alice")], [("user", "alice"), ("client-id", null)], [("user", "alice"), ("client-id", "app")],
        ];
        var quotas = new ClientQuotas(() => broker.Parts.Image, broker.Time, Windows);
        var connection = new ConnectionInfo(1, "PLAINTEXT", new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 2)) { Principal = new Principal("User", "alice") };
        var context = new RequestContext(connection, ApiKey.Fetch, 17, 1, "app");
        for (int i = 0; i < fromLastToFirst.Length; i++)
        {
            await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.Reading, i + 1, fromLastToFirst[i])] });
            Assert.Equal((i + 1) * 10, quotas.MostBytes(QuotaNames.Reading, context));
        }

        Assert.Equal(int.MaxValue, quotas.MostBytes(QuotaNames.Writing, context));
    }

    [Fact]
    public async Task Clients_beyond_the_limit_share_a_rate_until_others_are_idle()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.Reading, 1000, ("client-id", null))] });
        var quotas = new ClientQuotas(() => broker.Parts.Image, broker.Time, Windows);
        var connection = new ConnectionInfo(1, "PLAINTEXT", new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 2));
        TimeSpan Count(string client, long bytes)
        {
            var context = new RequestContext(connection, ApiKey.Fetch, 17, 1, client);
            quotas.Count(QuotaNames.Reading, context, bytes);
            var response = new FetchResponse();
            context.Complete(response);
            return TimeSpan.FromMilliseconds(response.ThrottleTimeMs);
        }

        Assert.All(Enumerable.Range(0, MeterTable<QuotaKey, ClientRate>.MaxMeters), client => Assert.Equal(TimeSpan.Zero, Count($"{client}", 1)));

        Assert.NotEqual(TimeSpan.Zero, Count("late", 1_000_000));
        Assert.NotEqual(TimeSpan.Zero, Count("later", 1));
        Assert.Equal(TimeSpan.Zero, Count("0", 1));
        broker.Time.Advance(TimeSpan.FromSeconds(12));
        Assert.Equal(TimeSpan.Zero, Count("later", 1));

        // Ids that would take much memory share one from the beginning.
        Assert.NotEqual(TimeSpan.Zero, Count(new string('a', ClientQuotas.MaxClientIdLength + 1), 1_000_000));
        Assert.NotEqual(TimeSpan.Zero, Count(new string('b', ClientQuotas.MaxClientIdLength + 1), 1));
        Assert.Equal(TimeSpan.Zero, Count(new string('b', ClientQuotas.MaxClientIdLength), 1));
    }

    [Fact]
    public async Task A_client_that_keeps_threads_busy_waits_a_second_after_each_request_of_any_kind()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.ThreadTime, 1, ("user", "ANONYMOUS"))] });
        using TestClient client = await broker.ConnectAsync(), follower = await broker.ConnectAsync();

        // One percent of the ten seconds that a new window counts as: nobody waits before that.
        broker.Clock.Step = TimeSpan.FromMilliseconds(1);
        Assert.Equal(0, (await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 3)).ThrottleTimeMs);
        broker.Clock.Step = TimeSpan.FromMilliseconds(300);
        Assert.Equal(1000, (await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { CoordinatorKeys = ["g"] }, 4)).ThrottleTimeMs);
        broker.Clock.Step = TimeSpan.Zero;

        // Other brokers are the same user here, and fetch on.
        FetchRequest fetch = new() { SessionEpoch = -1, ReplicaState = new() { ReplicaId = 2 } };
        Assert.Equal(0, (await follower.AskAsync<FetchRequest, FetchResponse>(fetch, 17)).ThrottleTimeMs);
        Task<MetadataResponse> next = client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [] }, 12);
        broker.Time.Advance(TimeSpan.FromMilliseconds(990));
        Assert.False(next.IsCompleted);
        broker.Time.Advance(TimeSpan.FromMilliseconds(10));
        Assert.Equal(1000, (await next).ThrottleTimeMs);
    }

    [Fact]
    public async Task Changes_of_topics_pass_as_long_as_the_bucket_is_not_overdrawn()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.TopicChanges, 1, ("user", "ANONYMOUS"))] });
        using TestClient client = await broker.ConnectAsync();

        // Eleven are in it, and whoever finds one may take more.
        Assert.Equal((ErrorCode.None, 0), await CreateAsync(client, "a", 20, 7));
        Assert.Equal((ErrorCode.ThrottlingQuotaExceeded, 9_000), await CreateAsync(client, "b", 1, 7));
        broker.Time.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal((ErrorCode.None, 0), await CreateAsync(client, "b", 1, 7));

        // Older clients do not know the error: they get what they ask for, and wait.
        Assert.Equal((ErrorCode.None, 3_000), await CreateAsync(client, "c", 2, 5));
        broker.Time.Advance(TimeSpan.FromSeconds(2));
        using TestClient other = await broker.ConnectAsync();
        DeleteTopicsResponse kept = await other.AskAsync<DeleteTopicsRequest, DeleteTopicsResponse>(new() { Topics = [new() { Name = "a" }] }, 6);
        Assert.Equal((ErrorCode.ThrottlingQuotaExceeded, 1_000), (kept.Responses[0].ErrorCode, kept.ThrottleTimeMs));
        broker.Time.Advance(TimeSpan.FromSeconds(1));
        CreatePartitionsRequest more = new() { Topics = [new() { Name = "a", Count = 25, Assignments = null }] };
        Assert.Equal(ErrorCode.None, (await other.AskAsync<CreatePartitionsRequest, CreatePartitionsResponse>(more, 3)).Results[0].ErrorCode);
        more.Topics[0].Count = 26;
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, (await other.AskAsync<CreatePartitionsRequest, CreatePartitionsResponse>(more, 3)).Results[0].ErrorCode);
        Assert.Equal(25, broker.Parts.Image.Topics.ByName.ContainsKey("a") ? broker.Parts.Image.Topics.PartitionCount - 5 : 0);
    }

    [Fact]
    public async Task Topics_that_are_created_on_demand_count_as_well()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.TopicChanges, 1, ("user", "ANONYMOUS"))] });
        using TestClient client = await broker.ConnectAsync();
        MetadataRequest request = new() { Topics = [.. Enumerable.Range(0, 20).Select(i => new MetadataRequest.MetadataRequestTopic { Name = $"t{i}" })] };

        MetadataResponse first = await client.AskAsync<MetadataRequest, MetadataResponse>(request, 12);
        Assert.Equal((12, 1_000), (first.Topics.Count(topic => topic.ErrorCode == ErrorCode.None), first.ThrottleTimeMs));
        Assert.Equal(8, first.Topics.Count(topic => topic.ErrorCode == ErrorCode.UnknownTopicOrPartition));
        broker.Time.Advance(TimeSpan.FromSeconds(20));
        Assert.All((await client.AskAsync<MetadataRequest, MetadataResponse>(request, 12)).Topics, topic => Assert.Equal(ErrorCode.None, topic.ErrorCode));
    }

    [Fact]
    public async Task A_client_that_waits_holds_no_memory_that_others_need()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(new ConnectionLimits { MaxBytesOfRequests = 1_000_000 });
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.Writing, 1, ("client-id", null))] });
        List<TestClient> clients = [];
        for (int i = 0; i < 10; i++)
        {
            clients.Add(await broker.ConnectAsync());
            Assert.NotEqual(0, (await ProduceAsync(clients[i], broker, 900_000)).ThrottleTimeMs);
        }

        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task A_client_that_leaves_while_it_has_to_wait_is_gone_at_once()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await broker.Parts.Controller.HandleAsync(new AlterClientQuotasRequest { Entries = [Of(QuotaNames.Writing, 1, ("client-id", null))] });
        TestClient client = await broker.ConnectAsync();
        Assert.NotEqual(0, (await ProduceAsync(client, broker, 1000)).ThrottleTimeMs);

        client.Dispose();

        await broker.DrainAsync();
    }

    private static async Task<(ErrorCode Error, int ThrottleTimeMs)> CreateAsync(TestClient client, string name, int partitions, short version)
    {
        CreateTopicsRequest request = new() { Topics = [new() { Name = name, NumPartitions = partitions, ReplicationFactor = 1 }], TimeoutMs = 5000 };
        CreateTopicsResponse response = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(request, version);
        return (response.Topics[0].ErrorCode, response.ThrottleTimeMs);
    }

    private static Task<ProduceResponse> ProduceAsync(TestClient client, MemoryBroker broker, int size) => client.AskAsync<ProduceRequest, ProduceResponse>(
        new() { Acks = 1, TimeoutMs = 5000, TopicData = [new() { TopicId = broker.TopicId, PartitionData = [new() { Records = DataFixture.BatchAt(1, new string('x', size)) }] }] }, 13);

    private static Entry Of(string key, double value, params (string Type, string? Name)[] entity) => new()
    {
        Entity = [.. entity.Select(part => new AlterClientQuotasRequest.EntityData { EntityType = part.Type, EntityName = part.Name })],
        Ops = [new Change { Key = key, Value = value }],
    };
}
