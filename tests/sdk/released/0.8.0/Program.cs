// Tests as a user of 0.8.0 wrote them. Do not adapt them to a later release.
using Compat.Testing;

await using TestKafka kafka = await TestKafka.StartAsync(new() { Strict = true });
await kafka.CreateTopicAsync("orders");
await kafka.CreateTopicAsync("alerts");

// No client reads the input.
await kafka.Topic("orders").ProduceAsync("7", """{"orderId":"7"}""");
await kafka.Topic("alerts").ShouldNotReceiveAsync(TimeSpan.Zero);
await kafka.Topic("alerts").ShouldHaveAsync(0);

await kafka.ResetAsync();
await kafka.Topic("orders").ProduceAsync("8", "new");
KafkaRecord record = await kafka.Topic("orders").ShouldReceiveAsync(key: "8");
if (record.Offset != 1)
{
    throw new InvalidOperationException($"The record after a reset has the offset {record.Offset}.");
}
