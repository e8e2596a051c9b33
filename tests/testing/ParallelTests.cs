using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

/// <summary>Many tests at a time, each with a Kafka of its own.</summary>
[Trait("Needs", "Time")]
public class ParallelTests
{
    private const int Tests = 100;

    [Fact]
    public async Task A_hundred_tests_run_side_by_side()
    {
        // The first one waits for the compiler, and a hundred that do share its two processors.
        await RunAsync(test: 0, restarts: true);
        await Task.WhenAll(Enumerable.Range(0, Tests).Select(test => Task.Run(() => RunAsync(test, restarts: test % 4 == 0))));
    }

    private static async Task RunAsync(int test, bool restarts)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer();
        await producer.ProduceAsync("orders", new() { Key = "1", Value = $"{test}" });
        if (restarts)
        {
            await kafka.Brokers[0].KillAsync();
            await kafka.Brokers[0].StartAsync();
        }

        Assert.Equal($"{test}", kafka.Consume("orders", "app").Message.Value);
        await kafka.Group("app").ShouldCommitAsync("orders", 1);
    }
}
