using Aspire.Hosting;
using Aspire.Hosting.Testing;
using Compat.Testing;

namespace Compat.Aspire.Tests;

/// <summary>The testing guide's recipe for Aspire. The tests of Compat.Testing compare the marked lines with the page.</summary>
[Trait("Needs", "Time")]
public class RecipeTests
{
    [Fact]
    public Task The_recipe_passes_for_the_service() => RunAsync(isIdempotent: true);

    [Fact]
    public async Task The_recipe_fails_for_a_twin() =>
        Assert.Contains("without idempotence", (await Assert.ThrowsAsync<KafkaAssertionException>(() => RunAsync(isIdempotent: false))).Message);

    private static async Task RunAsync(bool isIdempotent)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("payments");
        await kafka.CreateTopicAsync("invoices");
        // recipe
        await using var builder = await DistributedApplicationTestingBuilder
            .CreateAsync<Projects.AppHost>([$"ConnectionStrings:kafka={kafka.BootstrapServers}"]);
        // end
        builder.Configuration["Idempotence"] = isIdempotent ? "true" : "false";
        await using DistributedApplication app = await builder.BuildAsync();
        await app.StartAsync();
        kafka.Faults.OnProduce().Once().LoseAnswer();

        await kafka.Topic("payments").ProduceAsync("42", "paid");

        await kafka.Topic("invoices").ShouldHaveAsync(records: 1, Eventually.Patience);
    }
}
