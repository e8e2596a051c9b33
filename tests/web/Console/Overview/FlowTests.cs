using System.Text.Json;
using Compat.Client.Admin;
using Compat.Web.Console.Overview;
using Compat.Web.Tests.Console.Groups;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Overview;

public class FlowTests
{
    [Fact]
    [Trait("Needs", "Time")]
    public async Task Every_broker_shows_the_rates_and_lag_of_a_partition_that_one_of_them_leads()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(3);
        await console.CreateTopicAsync("orders");
        await console.ProduceAsync("orders", 0, "a", "b");
        ConsoleHttp[] brokers = [.. Enumerable.Range(0, 3).Select(index => console.HttpOf(broker: index))];
        long offset = 0;
        await Eventually.True(async () =>
        {
            await console.ProduceAsync("orders", 0, "c");
            await CommitAsync(console, "billing", "orders", ++offset);
            FlowReply[] flows = await Task.WhenAll(brokers.Select(http => ReadAsync(http)));
            return flows.All(flow => flow is
            {
                Producers: [{ Name: "test", Writes: [{ Topic: "orders", Rate: > 0 }] }],
                Topics: [{ Name: "orders", Rate: > 0 }],
                Groups: [{ Id: "billing", Reads: [{ Rate: > 0, Lag: 2 }] }],
                Missing: [],
            });
        });
    }

    [Fact]
    public async Task The_flow_and_its_filter_have_only_what_the_caller_may_describe()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        foreach (string topic in (string[])["open", "secret"])
        {
            await console.CreateTopicAsync(topic);
            await console.ProduceAsync(topic, 0, "a", "b", "c");
            await CommitAsync(console, "billing", topic, 1);
            await CommitAsync(console, "audit", topic, 1);
        }

        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.Topic, "open");
        await console.AllowAsync("alice", AclOperation.Describe, AclResourceType.Group, "billing");
        await WaitForCoordinatorAsync(console);
        Assert.Equal((1, 2, 2), CountsOf(await ReadAsync(console.Http, "?q=audit")));

        FlowReply flow = await ReadAsync(console.HttpOf("alice"));
        Assert.Equal((0, 1, 1), CountsOf(flow));
        Assert.Equal("open", Assert.Single(flow.Groups[0].Reads).Topic);
        Assert.Contains("producers of other users", Assert.Single(flow.Missing), StringComparison.Ordinal);
        Assert.Equal((0, 0, 0), CountsOf(await ReadAsync(console.HttpOf("alice"), "?q=audit")));
    }

    [Fact]
    public async Task Of_many_topics_and_groups_the_flow_lists_the_written_topic_and_counts_the_rest()
    {
        await using ConsoleFixture console = await ConsoleFixture.StartAsync();
        await console.CreateTopicAsync("written");
        await console.ProduceAsync("written", 0, "a");
        for (int index = 0; index < 12; index++)
        {
            await console.CreateTopicAsync($"idle-{index}");
            await CommitAsync(console, $"group-{index}", "written", 0);
        }

        await WaitForCoordinatorAsync(console);
        FlowReply flow = await ReadAsync(console.Http);
        Assert.Equal((1, 13, 12), CountsOf(flow));
        Assert.Equal((8, 8, "written"), (flow.Topics.Count, flow.Groups.Count, flow.Topics[0].Name));
        Assert.Equal("group-9", Assert.Single((await ReadAsync(console.Http, "?q=group-9&limit=1")).Groups).Id);
    }

    /// <summary>A commit waits only for its own partition of the offsets topic. The others may still be loading.</summary>
    private static async Task WaitForCoordinatorAsync(ConsoleFixture console) =>
        await console.Http.UntilAsync("overview/flow", flow => flow.GetProperty("missing").GetArrayLength() == 0);

    private static (int Producers, int Topics, int Groups) CountsOf(FlowReply flow) =>
        (flow.ProducerCount, flow.TopicCount, flow.GroupCount);

    private static async Task<FlowReply> ReadAsync(ConsoleHttp http, string query = "") =>
        (await http.JsonAsync($"overview/flow{query}")).Deserialize(OverviewJson.Default.FlowReply)!;

    private static async Task CommitAsync(ConsoleFixture console, string group, string topic, long offset) =>
        await console.Client.CommitOffsetsAsync(
            group, new Dictionary<TopicPartition, long> { [new(topic, 0)] = offset }, cancellation: TestContext.Current.CancellationToken);
}
