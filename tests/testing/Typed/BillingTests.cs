using System.Text.Json;

namespace Compat.Testing.Tests.Typed;

/// <summary>Three tests of a user, in one format. Each passes the correct service, and fails for its twin.</summary>
public abstract class BillingTests<T>
{
    private delegate Task Scenario(TestKafka kafka, BillingFormat<T> format, KafkaTopic<T> payments, KafkaTopic<T> invoices);

    [Fact]
    public Task An_invoice_has_the_tax() => JudgeAsync(HasTaxAsync, BillingDefect.NoTax, "Actual:   100");

    [Fact]
    public Task A_refusal_is_not_billed() => JudgeAsync(SkipsRefusalAsync, BillingDefect.BillsRefusals, "Status == \"FAILED\" has come to invoices");

    [Fact]
    public Task An_invoice_is_stored_once() => JudgeAsync(StoresOnceAsync, BillingDefect.NotIdempotent, "without idempotence");

    [Fact]
    public Task An_invoice_in_another_format_fails_at_once() => ExpectFailureAsync(HasTaxAsync, BillingDefect.WritesText, "cannot be read as");

    private protected abstract BillingFormat<T> CreateFormat(TestKafka kafka);

    private static async Task HasTaxAsync(TestKafka kafka, BillingFormat<T> format, KafkaTopic<T> payments, KafkaTopic<T> invoices)
    {
        await payments.ProduceAsync(42L, format.Create(new("PAID", 100)));

        Assert.Equal(100 + Billing<T>.Tax, format.Inspect(await invoices.ShouldReceiveAsync(42L)).Amount);
    }

    private static async Task SkipsRefusalAsync(TestKafka kafka, BillingFormat<T> format, KafkaTopic<T> payments, KafkaTopic<T> invoices)
    {
        await payments.ProduceAsync(42L, format.Create(new("FAILED", 100)));
        await payments.ProduceAsync(43L, format.Create(new("PAID", 100)));

        await invoices.ShouldReceiveAsync(43L);
        await invoices.ShouldNotReceiveAsync(TimeSpan.Zero, where: invoice => format.Inspect(invoice).Status == "FAILED");
    }

    private static async Task StoresOnceAsync(TestKafka kafka, BillingFormat<T> format, KafkaTopic<T> payments, KafkaTopic<T> invoices)
    {
        kafka.Faults.OnProduce().Once().LoseAnswer();

        await payments.ProduceAsync(42L, format.Create(new("PAID", 100)));

        await invoices.ShouldHaveAsync(records: 1);
    }

    private Task JudgeAsync(Scenario test, BillingDefect twin, string cause) =>
        Task.WhenAll(RunAsync(test, BillingDefect.None), ExpectFailureAsync(test, twin, cause));

    private async Task ExpectFailureAsync(Scenario test, BillingDefect twin, string cause)
    {
        Exception? failure = await Record.ExceptionAsync(() => RunAsync(test, twin));

        Assert.True(failure?.Message.Contains(cause, StringComparison.Ordinal), failure?.ToString() ?? "The twin passed.");
    }

    private async Task RunAsync(Scenario test, BillingDefect defect)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { WarningsAsErrors = true });
        await kafka.CreateTopicAsync("payments");
        await kafka.CreateTopicAsync("invoices");
        await using var billing = new Billing<T>(kafka, CreateFormat(kafka), defect);
        BillingFormat<T> format = CreateFormat(kafka);
        await test(kafka, format, format.View(kafka.Topic("payments")), format.View(kafka.Topic("invoices")));
    }
}

public class JsonBillingTests : BillingTests<Entry>
{
    internal static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web);

    internal static BillingFormat<Entry> Format { get; } = new(
        entry => entry,
        entry => entry,
        new OwnSerializer<Entry>(bytes => JsonSerializer.Deserialize<Entry>(bytes, Options)!, entry => JsonSerializer.SerializeToUtf8Bytes(entry, Options)).Configure,
        topic => topic.Of<Entry>(Options));

    private protected override BillingFormat<Entry> CreateFormat(TestKafka kafka) => Format;
}
