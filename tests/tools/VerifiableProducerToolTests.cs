using System.Text.RegularExpressions;

namespace Compat.Tools.Tests;

public sealed class VerifiableProducerToolTests(SharedKafka shared)
{
    [Fact]
    public async Task Each_record_is_one_event()
    {
        string topic = await shared.CreateTopicAsync();

        ToolResult result = await shared.RunAsync(
            "verifiable-producer", "--topic", topic, "--max-messages", "2", "--value-prefix", "7", "--repeating-keys", "1", "--message-create-time", "1767225600000");

        Assert.Equal(
            $$"""
            {"name":"startup_complete"}
            {"name":"producer_send_success","key":"0","value":"7.0","partition":0,"offset":0,"topic":"{{topic}}"}
            {"name":"producer_send_success","key":"0","value":"7.1","partition":0,"offset":1,"topic":"{{topic}}"}
            {"name":"shutdown_complete"}
            {"name":"tool_data","sent":2,"acked":2,"target_throughput":-1}

            """,
            Regex.Replace(result.Succeeded(), "\"timestamp\":\\d{13},|,\"avg_throughput\":[\\d.]+", ""));
        Assert.Equal(1767225600000, (await shared.Kafka.Topic(topic).ReadAsync())[0].Timestamp.ToUnixTimeMilliseconds());
    }

    [Fact]
    public async Task A_refused_record_is_an_error_event()
    {
        string topic = Names.Unique("compacted");
        await shared.Kafka.CreateTopicAsync(topic, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });

        string output = (await shared.RunAsync("verifiable-producer", "--topic", topic, "--max-messages", "1")).Succeeded();

        Assert.Contains($"\"producer_send_error\",\"topic\":\"{topic}\",\"key\":null,\"value\":\"0\",\"exception\":\"class org.apache.kafka.common.InvalidRecordException\"", output);
        Assert.EndsWith("\"sent\":1,\"acked\":0,\"target_throughput\":-1,\"avg_throughput\":0.0}\n", output);
    }

    [Fact]
    public async Task Ctrl_C_ends_a_throttled_run_with_its_totals()
    {
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync("verifiable-producer", "--bootstrap-server", shared.Address, "--topic", await shared.CreateTopicAsync(), "--throughput", "0");
        await Eventually.True(() => call.Out.Contains("producer_send_success", StringComparison.Ordinal));

        call.Interrupt();

        Assert.Equal(130, (await running).ExitCode);
        Assert.Contains("\"tool_data\",\"sent\":1,\"acked\":1", call.Out);
    }
}
