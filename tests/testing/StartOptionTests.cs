using System.Net.Sockets;
using Compat.Text.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Testing.Tests;

public class StartOptionTests
{
    [Fact]
    public async Task A_broker_whose_clock_the_test_moves_stops_without_it()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Time = new FakeTimeProvider() });
        await kafka.CreateTopicAsync("led");
        var address = new Uri($"tcp://{kafka.BootstrapServers}");
        using var client = new TcpClient(address.Host, address.Port);

        await kafka.Brokers[0].StopAsync().WaitAsync(Eventually.Patience, TestContext.Current.CancellationToken);

        Assert.False(kafka.Brokers[0].IsRunning);
    }

    [Fact]
    public async Task An_invalid_setting_is_refused_with_its_origin()
    {
        var options = new TestKafkaOptions { Settings = new Dictionary<string, string> { ["num.partitions"] = "none" } };

        ConfigException refusal = await Assert.ThrowsAsync<ConfigException>(() => TestKafka.StartAsync(options));

        Assert.Contains("num.partitions (TestKafkaOptions.Settings)", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_setting_is_a_warning()
    {
        using var warnings = new ListLogger(LogLevel.Warning);
        var options = new TestKafkaOptions { Settings = new Dictionary<string, string> { ["my.plugin.size"] = "3" }, Loggers = warnings };

        await using TestKafka kafka = await TestKafka.StartAsync(options);

        Assert.Equal("Unknown configuration my.plugin.size (TestKafkaOptions.Settings) is ignored", Assert.Single(warnings.Lines));
    }
}
