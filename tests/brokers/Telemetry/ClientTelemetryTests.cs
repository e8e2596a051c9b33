using System.Buffers;
using Compat.Brokers.Telemetry;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Telemetry;

/// <summary>Metrics that clients push. The order of answers is that of Apache Kafka 4.4.</summary>
public class ClientTelemetryTests
{
    private const sbyte ClientMetrics = 16;

    [Theory]
    [EveryVersion(ApiKey.GetTelemetrySubscriptions)]
    public async Task A_client_is_told_what_to_push_and_not_to_ask_too_often(short version)
    {
        await using MemoryBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        GetTelemetrySubscriptionsResponse first = await SubscribeAsync(client, version: version);
        Assert.Equal((ErrorCode.None, 2000, 1024 * 1024), (first.ErrorCode, first.PushIntervalMs, first.TelemetryMaxBytes));
        Assert.Equal(["org.apache.kafka.consumer.x", "org.apache.kafka.producer."], first.RequestedMetrics);
        Assert.Equal([4, 3, 1, 2], first.AcceptedCompressionTypes);
        Assert.NotEqual(Uuid.Zero, first.ClientInstanceId);

        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, (await SubscribeAsync(client, first.ClientInstanceId)).ErrorCode);
        broker.Time.Advance(TimeSpan.FromSeconds(2));
        GetTelemetrySubscriptionsResponse again = await SubscribeAsync(client, first.ClientInstanceId);
        Assert.Equal((first.ClientInstanceId, first.SubscriptionId), (again.ClientInstanceId, again.SubscriptionId));

        // What changes is told at once.
        await SetAsync(broker, "sub", ("metrics", "*"), ("match", "client_id=te.t"));
        GetTelemetrySubscriptionsResponse changed = await SubscribeAsync(client, first.ClientInstanceId);
        Assert.Equal(["*"], changed.RequestedMetrics);
        Assert.NotEqual(first.SubscriptionId, changed.SubscriptionId);

        // Nobody is asked for anything by a subscription that is about others.
        await SetAsync(broker, "sub", ("match", "client_id=es"));
        GetTelemetrySubscriptionsResponse nothing = await SubscribeAsync(client, first.ClientInstanceId);
        Assert.Equal((300_000, 0), (nothing.PushIntervalMs, nothing.RequestedMetrics.Count));
        Assert.Equal(0, broker.Parts.Telemetry.Read().Clients);
    }

    [Theory]
    [EveryVersion(ApiKey.PushTelemetry)]
    public async Task A_push_is_taken_or_refused_as_Kafka_does(short version)
    {
        await using MemoryBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        GetTelemetrySubscriptionsResponse told = await SubscribeAsync(client);
        PushTelemetryRequest push = new() { ClientInstanceId = told.ClientInstanceId, SubscriptionId = told.SubscriptionId, Metrics = new byte[0] };
        async Task<ErrorCode> PushAsync() => (await client.AskAsync<PushTelemetryRequest, PushTelemetryResponse>(push, version)).ErrorCode;
        Task<ErrorCode> LaterAsync()
        {
            broker.Time.Advance(TimeSpan.FromSeconds(2));
            return PushAsync();
        }

        Assert.Equal(ErrorCode.None, await PushAsync());
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, await PushAsync());
        push.SubscriptionId++;
        Assert.Equal(ErrorCode.UnknownSubscriptionId, await LaterAsync());
        Assert.Equal(ErrorCode.None, (await SubscribeAsync(client, told.ClientInstanceId)).ErrorCode);
        push.SubscriptionId--;
        push.CompressionType = 9;
        Assert.Equal(ErrorCode.UnsupportedCompressionType, await PushAsync());
        push.CompressionType = 1;
        push.Metrics = new byte[] { 0xab, 0xcd, 0xef };
        Assert.Equal(ErrorCode.InvalidRecord, await LaterAsync());
        push.CompressionType = 0;
        push.Metrics = new byte[(1024 * 1024) + 1];
        Assert.Equal(ErrorCode.TelemetryTooLarge, await LaterAsync());
        var bomb = new ArrayBufferWriter<byte>();
        Compression.Of(CompressionType.Zstd).Compress(new byte[200 * 1024 * 1024], bomb);
        (push.CompressionType, push.Metrics) = (4, bomb.WrittenMemory);
        Assert.Equal(ErrorCode.InvalidRecord, await LaterAsync());

        (push.CompressionType, push.Metrics, push.Terminating) = (0, new byte[0], true);
        Assert.Equal(ErrorCode.None, await PushAsync());
        Assert.Equal(ErrorCode.InvalidRequest, await LaterAsync());
        push.ClientInstanceId = Uuid.Zero;
        Assert.Equal(ErrorCode.InvalidRequest, await PushAsync());
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public async Task Pushed_metrics_are_kept_until_the_client_stops_pushing(CompressionType compression)
    {
        await using MemoryBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        GetTelemetrySubscriptionsResponse told = await SubscribeAsync(client);
        async Task PushAsync(params byte[][] metrics)
        {
            broker.Time.Advance(TimeSpan.FromSeconds(2));
            var compressed = new ArrayBufferWriter<byte>();
            Compression.Of(compression).Compress(OtlpMessage.Of(metrics), compressed);
            PushTelemetryRequest push = new()
            {
                ClientInstanceId = told.ClientInstanceId,
                SubscriptionId = told.SubscriptionId,
                CompressionType = (sbyte)compression,
                Metrics = compressed.WrittenMemory,
            };
            Assert.Equal(ErrorCode.None, (await client.AskAsync<PushTelemetryRequest, PushTelemetryResponse>(push, 0)).ErrorCode);
        }

        await PushAsync(OtlpMessage.Gauge("org.apache.kafka.producer.x", 1), OtlpMessage.Sum("own", 3), OtlpMessage.Sum("added", 5, isDelta: true));
        await PushAsync(OtlpMessage.Gauge("org.apache.kafka.producer.x", 2), OtlpMessage.Sum("own", 4), OtlpMessage.Sum("added", 6, isDelta: true));
        Assert.Equal(
            [("kafka_client_producer_x", 2, false), ("kafka_client_own", 4, true), ("kafka_client_added", 11, true)],
            broker.Parts.Telemetry.Read().Series.Select(each => (each.Series.Family, each.Value, each.Series.IsCounter)));

        for (int i = 0; i < 3; i++)
        {
            await PushAsync(OtlpMessage.Sum("own", 4));
        }

        Assert.Single(broker.Parts.Telemetry.Read().Series);
        await PushAsync(OtlpMessage.Gauge("long", 1, [.. Enumerable.Range(0, 5).Select(i => ($"l{i}", new string('x', 250)))]));
        Assert.Equal(1, broker.Parts.Telemetry.Counts.Dropped);
        broker.Time.Advance(TimeSpan.FromSeconds(61));
        Assert.Equal((0, 0), (broker.Parts.Telemetry.Read().Clients, broker.Parts.Telemetry.Read().Series.Count));
    }

    [Fact]
    public async Task Clients_and_numbers_beyond_the_limits_are_left_out()
    {
        await using MemoryBroker broker = await StartAsync();
        using TestClient client = await broker.ConnectAsync();
        byte[] much = OtlpMessage.Of([.. Enumerable.Range(0, ClientTelemetry.MaxSeriesPerClient + 1).Select(i => OtlpMessage.Gauge($"m{i}", i))]);
        for (int i = 0; i < ClientTelemetry.MaxClients; i++)
        {
            GetTelemetrySubscriptionsResponse told = await SubscribeAsync(client);
            if (i <= ClientTelemetry.MaxSeries / ClientTelemetry.MaxSeriesPerClient)
            {
                PushTelemetryRequest push = new() { ClientInstanceId = told.ClientInstanceId, SubscriptionId = told.SubscriptionId, Metrics = much };
                Assert.Equal(ErrorCode.None, (await client.AskAsync<PushTelemetryRequest, PushTelemetryResponse>(push, 0)).ErrorCode);
            }
        }

        Assert.Empty((await SubscribeAsync(client)).RequestedMetrics);
        Assert.Equal((ClientTelemetry.MaxClients, ClientTelemetry.MaxSeries), (broker.Parts.Telemetry.Read().Clients, broker.Parts.Telemetry.Read().Series.Count));
        Assert.Equal(ClientTelemetry.MaxSeries / ClientTelemetry.MaxSeriesPerClient + ClientTelemetry.MaxSeriesPerClient + 1, broker.Parts.Telemetry.Counts.Dropped);
        broker.Time.Advance(TimeSpan.FromSeconds(61));
        Assert.NotEmpty((await SubscribeAsync(client)).RequestedMetrics);
    }

    [Fact]
    public async Task Clients_hear_of_it_while_there_is_a_subscription()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("metrics.port=0");
        using TestClient client = await broker.ConnectAsync();
        async Task<int> CountAsync() => (await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0)).ApiKeys
            .Count(api => (ApiKey)api.ApiKey is ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry);
        Assert.Equal(0, await CountAsync());
        await SetAsync(broker, "sub", ("metrics", "*"));
        Assert.Equal(2, await CountAsync());
        await SetAsync(broker, "sub", ("metrics", null));
        Assert.Equal(0, await CountAsync());
    }

    private static async Task<MemoryBroker> StartAsync()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync("metrics.port=0");
        await SetAsync(broker, "sub", ("metrics", "org.apache.kafka.producer.,org.apache.kafka.consumer.x"), ("interval.ms", "2000"), ("match", "client_id=te.*,client_source_address=127.*"));
        return broker;
    }

    private static async Task SetAsync(MemoryBroker broker, string subscription, params (string Name, string? Value)[] values)
    {
        IncrementalAlterConfigsResponse response = await broker.Parts.Controller.HandleAsync(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = ClientMetrics,
                    ResourceName = subscription,
                    Configs = [.. values.Select(value => new IncrementalAlterConfigsRequest.AlterableConfig { Name = value.Name, Value = value.Value, ConfigOperation = (sbyte)(value.Value is null ? 1 : 0) })],
                },
            ],
        });
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
    }

    private static Task<GetTelemetrySubscriptionsResponse> SubscribeAsync(TestClient client, Uuid id = default, short version = 0) =>
        client.AskAsync<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>(new() { ClientInstanceId = id }, version);
}
