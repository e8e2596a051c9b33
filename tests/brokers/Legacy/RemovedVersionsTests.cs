using System.Net.Sockets;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Legacy;

public class RemovedVersionsTests
{
    private const string Refusing = "legacy.requests.enable=false";

    [Fact]
    public async Task The_log_warns_once_for_each_client_and_request()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        foreach (string id in (string[])["one", "one", "two"])
        {
            using TestClient client = await broker.ConnectAsync();
            foreach (short version in (short[])[1, 0, 0])
            {
                await client.SendAsync(TestClient.Encode(ApiKey.ListOffsets, version, 1, body => body.Write(new ListOffsetsRequest(), version), id));
                await client.ReadFrameAsync();
            }
        }

        Assert.Collection(
            Warnings(broker),
            line => Assert.Matches("^Client one at .* uses ListOffsets v0, ", line),
            line => Assert.Matches("^Client two at .* uses ListOffsets v0, ", line));
    }

    [Fact]
    public async Task The_setting_restores_the_ranges_and_the_refusal_of_Kafka_4()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Refusing);
        using TestClient client = await broker.ConnectAsync();

        ApiVersionsResponse response = await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
        await client.SendAsync(new ProduceRequest { Acks = 1 }, 2);

        Assert.Equal(0, response.ApiKeys[0].MinVersion);
        Assert.All(response.ApiKeys.Skip(1), api => Assert.Equal(ApiCatalog.Get((ApiKey)api.ApiKey).FirstCurrentVersion, api.MinVersion));
        await client.AssertClosedAsync();
    }

    [Theory]
    [InlineData(KafkaRelease.V3_9, 0)]
    [InlineData(KafkaRelease.V4_0, 4)]
    public async Task An_emulated_release_has_its_lower_bounds(KafkaRelease release, short firstFetch)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Release = release });
        var address = new Uri($"tcp://{kafka.BootstrapServers}");
        using var client = new SocketClient(new TcpClient(address.Host, address.Port));

        ApiVersionsResponse response = await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);

        Assert.Equal(firstFetch, response.ApiKeys.Single(api => api.ApiKey == (short)ApiKey.Fetch).MinVersion);
    }

    [Theory]
    [InlineData("message.format.version", "2.8-IV1")]
    [InlineData("message.timestamp.difference.max.ms", "1000")]
    [InlineData("message.downconversion.enable", "false")]
    public async Task A_removed_topic_setting_is_stored_with_one_warning_unless_the_setting_refuses_it(string name, string value)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        await using MemoryBroker refusing = await MemoryBroker.StartAsync(Refusing);

        Assert.Equal(value, (await CreateAsync(broker)).Configs!.Single(config => config.Name == name).Value);
        Assert.Contains($"{name} of topic t has no effect", Assert.Single(Warnings(broker)), StringComparison.Ordinal);
        Assert.Equal(ErrorCode.InvalidConfig, (await CreateAsync(refusing)).ErrorCode);

        async Task<CreateTopicsResponse.CreatableTopicResult> CreateAsync(MemoryBroker target)
        {
            using TestClient client = await target.ConnectAsync();
            var request = new CreateTopicsRequest
            {
                Topics = [new() { Name = "t", NumPartitions = 3, ReplicationFactor = 1, Configs = [new() { Name = name, Value = value }] }],
            };
            return (await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(request, 7)).Topics[0];
        }
    }

    private static IEnumerable<string> Warnings(MemoryBroker broker) =>
        from line in broker.Loggers.Lines
        where line.Level == LogLevel.Warning && line.Text.Contains("Kafka 4 refuses", StringComparison.Ordinal)
        select line.Text;
}
