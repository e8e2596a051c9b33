using System.Collections.Concurrent;
using Compat.Text.Settings;

namespace Compat.Testing.Tests;

/// <summary>A mistake in a test is reported, so that the test does not pass without testing anything.</summary>
public class MistakeTests
{
    [Fact]
    public async Task A_misspelt_setting_fails_the_start_and_suggests_the_name()
    {
        ConfigException refusal = await Assert.ThrowsAsync<ConfigException>(
            () => TestKafka.StartAsync(new TestKafkaOptions { Settings = new Dictionary<string, string> { ["num.partitons"] = "3" } }));

        Assert.Equal("Unknown configuration num.partitons (TestKafkaOptions.Settings); did you mean num.partitions?", refusal.Message);
    }

    [Fact]
    public async Task A_fault_without_an_action_fails_the_test_at_its_end()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        kafka.Faults.On(Api.Fetch).Once().Optional().Close();
        kafka.Faults.On(Api.Produce, topic: "orders").Times(2);
        kafka.Broker(1).Faults.On(client: "app");

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(() => kafka.DisposeAsync().AsTask());

        Assert.StartsWith("Faults.On(Api.Produce, topic: \"orders\"), Faults.On(client: \"app\") had no effect", failure.Message, StringComparison.Ordinal);
        Assert.False(kafka.Broker(1).IsRunning);
    }

    [Theory]
    [InlineData(8, "ahead of the broker's clock, and message.timestamp.after.max.ms allows 3600000.")]
    [InlineData(-8, "behind the broker's clock, and message.timestamp.before.max.ms allows 60000.")]
    public async Task A_rejected_timestamp_names_its_setting_in_the_answer_and_once_in_the_log(int hours, string expected)
    {
        var lines = new ConcurrentQueue<string>();
        var settings = new Dictionary<string, string> { ["log.message.timestamp.before.max.ms"] = "60000" };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Log = lines.Enqueue, Settings = settings });

        for (int attempt = 0; attempt < 2; attempt++)
        {
            InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
                () => kafka.Topic("orders").ProduceAsync("1", "a", timestamp: kafka.Clock.GetUtcNow().AddHours(hours)));
            Assert.EndsWith(expected, refusal.Message, StringComparison.Ordinal);
        }

        Assert.Single(lines, line => line.Contains("Warning Rejected records for orders", StringComparison.Ordinal) && line.EndsWith(expected, StringComparison.Ordinal));
    }
}
