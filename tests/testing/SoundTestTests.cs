namespace Compat.Testing.Tests;

/// <summary>A finding fails no sound or skipped test, and every call notices a misspelt name.</summary>
public class SoundTestTests
{
    [Fact]
    public async Task A_skipped_test_need_not_use_its_fault()
    {
        TestKafka kafka = await TestKafka.StartAsync();
        kafka.Faults.On(Api.Produce).Close();
        try
        {
            Assert.Skip("The database is missing.");
        }
        catch (Xunit.Sdk.SkipException)
        {
            // The end of a skipped test follows.
        }

        Assert.Null(await Record.ExceptionAsync(() => kafka.DisposeAsync().AsTask()));
    }

    [Theory]
    [InlineData("read")]
    [InlineData("send")]
    [InlineData("ends")]
    public async Task A_call_with_a_misspelt_topic_fails(string call)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.Topic("orders").ProduceAsync("a", "lamp");
        KafkaTopic misspelt = kafka.Topic("ordres");

        var failure = await Assert.ThrowsAsync<KafkaAssertionException>(() => call switch
        {
            "read" => misspelt.ReadAsync(),
            "send" => misspelt.ProduceAsync("a", "lamp"),
            _ => misspelt.FromNowAsync(),
        });

        Assert.Contains("Did you mean orders?", failure.Message, StringComparison.Ordinal);
    }
}
