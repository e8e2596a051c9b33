using System.Text;
using Compat.Client.Cluster;
using Compat.Testing;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Tests;

public sealed class PulledEndTests(SharedKafka shared)
{
    [Theory]
    [InlineData(4, 0)]
    [InlineData(11, RecordBatch.HeaderSize)]
    public async Task A_fetch_after_the_last_pulled_record_waits_for_new_records(short version, int bytesAtTimeout)
    {
        await using var source = new GroupSetup(shared.Kafka);
        string topic = await source.TopicAsync();
        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, "--offsets", "0"]);
        using var directory = new TemporaryDirectory();
        string path = Path.Combine(directory.Path, PulledFile.Name);
        await File.WriteAllBytesAsync(path, Encoding.Latin1.GetBytes(file.Text));
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { From = [path] });
        await using GroupSetup consumer = new(kafka), other = new(kafka);
        await consumer.Client.ConnectAsync();

        Task<int> waiting = FetchAsync(consumer.Client, maxWaitMs: 600_000);
        Assert.Equal(bytesAtTimeout, await FetchAsync(other.Client, maxWaitMs: 1));
        Assert.Equal(4, await kafka.Topic(topic).ProduceAsync(null, "new", partition: 0));

        Assert.True(await waiting > RecordBatch.HeaderSize);

        async Task<int> FetchAsync(KafkaClient client, int maxWaitMs)
        {
            var request = new FetchRequest { MaxWaitMs = maxWaitMs, MinBytes = 1, MaxBytes = 1000 };
            request.Topics.Add(new() { Topic = topic, Partitions = [new() { FetchOffset = 1, PartitionMaxBytes = 1000 }] });
            FetchResponse response = await client.SendAsync(Destination.Any, client.Request(request, version, version));
            return response.Responses[0].Partitions[0].Records.Size;
        }
    }
}
