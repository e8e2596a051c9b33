using Compat.Load.Workloads;
using Compat.Testing;

namespace Compat.Load.Tests.Workloads;

public class ApplicationWarmUpTests : LoadTestFixture
{
    [Fact]
    public async Task Load_is_not_sent_after_an_unanswered_warm_up()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        await kafka.CreateTopicAsync("invoices");
        using var directory = new TemporaryDirectory();
        string path = Path.Combine(directory.Path, "orders.jsonl");
        File.WriteAllText(path, """{"value": "{id}", "valueFormat": "text"}""");
        string options = $"--scenario application --input {path} --output invoices --bootstrap-server {kafka.BootstrapServers} --timeout 10";

        await AssertRunAsync(ExitCode.Failed, options, StepAsync);

        Assert.Contains("0 received, 1 missing", Output);
        Assert.Equal(1, kafka.EndOf("orders"));
        Assert.Empty(Error);
    }
}
