using Compat.Server.Hosting;
using Compat.Testing;

namespace Compat.Seeding.Tests.Start;

[Trait("Needs", "Time")]
public sealed class TestPackageTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task The_start_loads_the_files_of_From_once(int brokers)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "orders.jsonl"), """{"key":"a","value":"1"}""", Cancellation);
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Brokers = brokers, From = [_folder.Path] }, Cancellation);
        Assert.Empty(kafka.Traffic);

        await kafka.Topic("orders").ProduceAsync("b", "2");
        await kafka.RestoreAsync(await kafka.SnapshotAsync(), Cancellation);

        Assert.Equal(["a", "b"], (await kafka.Topic("orders").ShouldHaveAsync(2)).Select(record => record.Key));
    }

    [Theory]
    [InlineData(1, 3, 1, "a single broker")]
    [InlineData(3, 1, 1, "the brokers 1, 2, 3")]
    [InlineData(3, 3, 7, "the brokers 1, 2, 3")]
    [InlineData(1, 1, 7, "the node 1")]
    public async Task A_data_directory_of_other_brokers_is_refused_and_still_opens_as_before(int before, int after, int nodeId, string owner)
    {
        var options = new TestKafkaOptions { Brokers = before, DataDirectory = _folder.Path };
        await using (TestKafka first = await TestKafka.StartAsync(options, Cancellation))
        {
            await first.Topic("orders").ProduceAsync("a", "1");
        }

        BrokerStartException error = await Assert.ThrowsAsync<BrokerStartException>(() =>
            TestKafka.StartAsync(options with { Brokers = after, Settings = new Dictionary<string, string> { ["node.id"] = $"{nodeId}" } }, Cancellation));

        Assert.Contains(owner, error.Message, StringComparison.Ordinal);
        Assert.Contains("compat save FILE", error.Message, StringComparison.Ordinal);
        await using TestKafka again = await TestKafka.StartAsync(options, Cancellation);
        await again.Topic("orders").ShouldHaveAsync(1);
    }

    [Fact]
    public async Task A_data_directory_with_both_layouts_opens_either_way()
    {
        var options = new TestKafkaOptions { DataDirectory = _folder.Path };
        await (await TestKafka.StartAsync(options, Cancellation)).DisposeAsync();
        int[] starts = [3, 1, 3];
        for (int index = 0; index < starts.Length; index++)
        {
            await using TestKafka kafka = await TestKafka.StartAsync(options with { Brokers = starts[index] }, Cancellation);
            Assert.Equal(index / 2, await kafka.Topic("orders").ProduceAsync("a", "1"));
        }
    }

    public void Dispose() => _folder.Dispose();
}
