using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Compat.Clients.Tests.Broker;
using Compat.Wire;
using Compat.Wire.Messages;
using Confluent.Kafka;

namespace Compat.Clients.Tests;

/// <summary>librdkafka pushes metrics without being told to, once a broker asks for them.</summary>
public partial class TelemetryTests
{
    private const sbyte ClientMetrics = 16;

    [Fact]
    public async Task Metrics_of_a_client_as_it_is_are_shown_with_those_of_the_broker()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string>(SharedBroker.QuickSettings) { ["metrics.port"] = "0" });
        await SubscribeAsync(broker.Bootstrap, ("metrics", "*"), ("interval.ms", "200"), ("match", "client_software_name=confluent-kafka-dotnet"));
        int port = int.Parse(MetricsPort().Match(broker.StartLine).Groups[1].Value, CultureInfo.InvariantCulture);
        using var http = new HttpClient();
        string page = "";
        async Task<bool> ShowsAsync(string client)
        {
            page = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"), TestContext.Current.CancellationToken);
            return page.Split('\n').Any(line => line.StartsWith("kafka_client_producer_", StringComparison.Ordinal) && line.Contains($"client_id=\"{client}\"", StringComparison.Ordinal));
        }

        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Bootstrap, ClientId = "lives \"on\"" }).Build())
        {
            await producer.ProduceAsync("t", new Message<Null, string> { Value = "v" }, TestContext.Current.CancellationToken);
            await Wait.UntilAsync(() => ShowsAsync("lives \\\"on\\\""), () => Task.FromResult($"metrics of a running client\n{Told(page)}\n{broker.Output}"));
        }

        // One that is gone before its first push is due pushes at its end. librdkafka does so only if it has been told by then what to push, and waits a
        // second for the answer, so that the machine may be too busy for the first.
        await SubscribeAsync(broker.Bootstrap, ("interval.ms", "3600000"));
        await Wait.UntilAsync(
            async () =>
            {
                using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Bootstrap, ClientId = "short" }).Build())
                {
                    await producer.ProduceAsync("t", new Message<Null, string> { Value = "v" }, TestContext.Current.CancellationToken);
                }

                return await ShowsAsync("short");
            },
            () => Task.FromResult($"the last metrics of a client\n{Told(page)}\n{broker.Output}"));
    }

    private static string Told(string page) => string.Join('\n', page.Split('\n').Where(line => line.Contains("client_metrics", StringComparison.Ordinal) || line.StartsWith("kafka_client_", StringComparison.Ordinal)));

    private static async Task SubscribeAsync(string bootstrap, params (string Name, string Value)[] values)
    {
        IncrementalAlterConfigsRequest request = new()
        {
            Resources =
            [
                new()
                {
                    ResourceType = ClientMetrics,
                    ResourceName = "all",
                    Configs = [.. values.Select(value => new IncrementalAlterConfigsRequest.AlterableConfig { Name = value.Name, Value = value.Value })],
                },
            ],
        };
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(bootstrap));
        await client.GetStream().WriteAsync(RequestFrame.Encode(new RequestHeader(ApiKey.IncrementalAlterConfigs, 1, 1, "test"), request));
        byte[] length = new byte[sizeof(int)];
        await client.GetStream().ReadExactlyAsync(length);
        byte[] answer = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await client.GetStream().ReadExactlyAsync(answer);
        var reader = new WireReader(answer);
        ResponseHeader.Read(ref reader, ApiKey.IncrementalAlterConfigs, 1);
        Assert.Equal(Compat.Wire.ErrorCode.None, IncrementalAlterConfigsResponse.Read(ref reader, 1).Responses[0].ErrorCode);
    }

    [GeneratedRegex("metrics and health on port ([0-9]+)")]
    private static partial Regex MetricsPort();
}
