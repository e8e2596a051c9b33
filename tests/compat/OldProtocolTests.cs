using System.Text.Json.Nodes;
using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests;

/// <summary>sarama with the message formats before Kafka 0.11.</summary>
public class OldProtocolTests(SharedBroker broker)
{
    private const int PerBurst = 20;

    [Theory]
    [InlineData("0.8.2.0", "none gzip snappy")]
    [InlineData("0.10.2.0", "none gzip snappy lz4")]
    public async Task Old_sarama_exchanges_records_with_a_current_client(string release, string codecs)
    {
        await using ClientProcess old = await ClientProcess.StartAsync(ClientKinds.Sarama, broker.Bootstrap);
        await using ClientProcess current = await ClientProcess.StartAsync(ClientKinds.Dotnet, broker.Bootstrap);
        await old.CallAsync("release", new JsonObject { ["release"] = release });
        string topic = Names.Unique("old-sarama");
        await Reference.CreateTopicAsync(broker.Bootstrap, topic, 1);
        List<string> expected = [];
        foreach (string codec in codecs.Split(' '))
        {
            foreach (ClientProcess writer in (ClientProcess[])[old, current])
            {
                string prefix = $"{writer.Kind.Name}-{codec}-";
                BurstResult result = await writer.BurstAsync(topic, PerBurst, prefix, new ProduceSettings(Codec: codec), partition: 0, size: 2000);
                Assert.Equal(new BurstResult(PerBurst, 0, "[]"), result);
                expected.AddRange(Enumerable.Range(0, PerBurst).Select(i => $"{prefix}{i}"));
            }
        }

        await current.ProduceAsync(topic, [new OutgoingRecord("last"u8.ToArray(), Headers: [new("name", [1])])]);
        expected.Add("last");
        foreach (ClientProcess reader in (ClientProcess[])[old, current])
        {
            await reader.AssignAsync(topic, [0]);
            await Wait.UntilAsync(() => reader.Records.Count >= expected.Count, () => $"all records are read; {reader.Evidence}");
            Assert.Equal(expected, reader.Records.Select(record => record.Text));
        }

        // Only the old format loses headers, so this proves that it was used.
        Assert.Empty(old.Records[^1].Headers);
        Assert.Single(current.Records[^1].Headers);
    }
}
