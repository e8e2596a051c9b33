using System.Net;

namespace Compat.Testing.Tests.Registry;

/// <summary>A failed wait names the faults that have hit the schema registry.</summary>
public class RegistryFaultReportTests
{
    [Theory]
    [InlineData("record")]
    [InlineData("count")]
    [InlineData("group")]
    [InlineData("condition")]
    public async Task A_failed_wait_names_an_ended_fault_with_a_hit_until_the_reset(string wait)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
        kafka.Faults.OnSchemaRegistry("unused").Optional().Close();
        using (kafka.Faults.OnSchemaRegistry().Answer(HttpStatusCode.ServiceUnavailable))
        {
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await registry.StatusOfAsync("/schemas/ids/1"));
        }

        string message = await FailAsync();
        Assert.Contains("The fault that answers every schema registry request with status 503 has hit 1 request.", message);
        Assert.DoesNotContain("unused", message);

        await kafka.ResetAsync();
        Assert.DoesNotContain("registry", await FailAsync());

        async Task<string> FailAsync() => (await Assert.ThrowsAsync<KafkaAssertionException>(() => wait switch
        {
            "record" => kafka.Topic("invoices").ShouldReceiveAsync("42", within: TimeSpan.Zero),
            "count" => kafka.Topic("invoices").ShouldHaveAsync(1, within: TimeSpan.Zero),
            "group" => kafka.Group("billing").ShouldHaveMembersAsync(1, TimeSpan.Zero),
            _ => kafka.WaitUntilAsync(() => false, TimeSpan.Zero),
        })).Message;
    }
}
