// Tests as a user of 0.9.0 wrote them. Do not adapt them to a later release.
using System.Text.Json;
using Compat.Testing;

await using TestKafka kafka = await TestKafka.StartAsync(new() { Strict = true });
KafkaTopic<Invoice> invoices = kafka.Topic("invoices").Of<Invoice>(JsonSerializerOptions.Web);

// The record has no key, and lacks a member of the type.
await kafka.Topic("invoices").ProduceAsync(null, """{"id":7}""");
await invoices.ShouldNotReceiveAsync(TimeSpan.Zero, key: 8);
await invoices.ShouldReceiveAsync(where: invoice => invoice.Id == 7);

await invoices.ProduceAsync(9L, new Invoice(9, 100));
KafkaRecord record = await kafka.Topic("invoices").ShouldReceiveAsync(where: each => each.KeyBytes is not null);
if (record.ValueText != """{"id":9,"cents":100}""")
{
    throw new InvalidOperationException($"The view has written {record.ValueText}.");
}

internal sealed record Invoice(int Id, int Cents);
