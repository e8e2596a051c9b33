using Compat.Client.Producing;

namespace Compat.Testing.Tests;

/// <summary>Timestamps that a <see cref="DateTimeOffset"/> cannot represent.</summary>
public class RecordTimestampTests
{
    [Fact]
    public async Task A_record_with_a_timestamp_in_microseconds_can_be_read()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders", settings: new Dictionary<string, string> { ["message.timestamp.after.max.ms"] = $"{long.MaxValue}" });
        await using var producer = new Producer(kafka.Client.Requests, new ProducerOptions());
        await producer.ProduceAsync(new ProducerRecord("orders", null, null) { Timestamp = kafka.Clock.GetUtcNow().ToUnixTimeMilliseconds() * 1000 });

        KafkaRecord record = await kafka.Topic("orders").ShouldReceiveAsync();

        Assert.Equal(9999, record.Timestamp.Year);
    }
}
