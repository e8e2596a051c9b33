using System.Text.Json;
using System.Text.Json.Nodes;
using Compat.Clients.Tests.Drivers;
using Compat.Clients.Tests.Proxy;

namespace Compat.Clients.Tests;

/// <summary>The default rule for killed members. No session expires here, so a wait ends only by that rule. The output has the times.</summary>
public sealed class RestartedConsumerTests(ProxiedBroker broker) : IClassFixture<ProxiedBroker>
{
    private const int LongSessionMs = 240_000;
    private const int HeartbeatMs = 3000;

    // sarama fetches nothing for 2 s after it has lost its connections, so it looks killed.
    public static TheoryData<string> Clients => ClientKinds.Those(kind => kind.Name is "dotnet" or "kafkajs" or "kafka-python");

    [Theory]
    [MemberData(nameof(Clients))]
    public Task A_restarted_consumer_replaces_its_killed_predecessor(string name) => TestSeeds.RunAsync(quick: 1, all: 10, async seed =>
    {
        var random = new Random(seed);
        string topic = await CreateTopicAsync();
        ClientProcess current = await StartAsync(name);
        await JoinAsync(current, topic);
        await AwaitPartitionsAsync(current);

        // The successor's process is ready first, so that the time does not include the start of its runtime.
        await using ClientProcess successor = await StartAsync(name);
        await PassRequestsAsync(random.Next(8));
        current.Crash();
        await current.DisposeAsync();
        long start = TimeProvider.System.GetTimestamp();
        await JoinAsync(successor, topic);
        await AwaitPartitionsAsync(successor);

        TestContext.Current.TestOutputHelper?.WriteLine($"{name} restart {TimeProvider.System.GetElapsedTime(start).TotalSeconds:0.00} s");
        JsonElement group = await DescribeAsync(topic);
        Assert.Equal("missing-close", group.GetProperty("problem").GetProperty("code").GetString());
    });

    [Theory]
    [MemberData(nameof(Clients))]
    public Task A_newcomer_does_not_replace_a_live_member_whose_connections_were_cut(string name) => TestSeeds.RunAsync(quick: 1, all: 10, async seed =>
    {
        var random = new Random(seed);
        string topic = await CreateTopicAsync();
        await using ClientProcess live = await StartAsync(name);
        await JoinAsync(live, topic);
        await Reference.ProduceAsync(broker.DirectBootstrap, topic, ["a", "b"], 2);
        await Wait.UntilAsync(() => live.Records.Count == 2, () => $"the member reads; {live.Evidence}");
        await using ClientProcess newcomer = await StartAsync(name);
        await PassRequestsAsync(random.Next(15));

        broker.Proxy.CutAll();
        await JoinAsync(newcomer, topic);
        await AwaitPartitionsAsync(newcomer);

        JsonElement group = await DescribeAsync(topic);
        Assert.DoesNotContain(group.GetProperty("departures").EnumerateArray(), each => each.GetProperty("cause").GetString() == "disconnected");
    });

    private static Task JoinAsync(ClientProcess client, string topic) => client.SubscribeAsync(topic, [topic], "roundrobin", LongSessionMs);

    private static Task AwaitPartitionsAsync(ClientProcess client) =>
        Wait.UntilAsync(() => client.Owned.Count > 0, () => $"the member gets partitions; {client.Evidence}");

    /// <summary>An idle member sends about seven requests in a heartbeat interval, so a number of them selects a moment in it.</summary>
    private async Task PassRequestsAsync(int count)
    {
        int seen = 0;
        broker.Proxy.Observer = _ => Interlocked.Increment(ref seen);
        await Wait.UntilAsync(() => Volatile.Read(ref seen) >= count, () => $"the member sends {count} requests");
    }

    private async Task<string> CreateTopicAsync()
    {
        string topic = Names.Unique("restarted");
        await Reference.CreateTopicAsync(broker.DirectBootstrap, topic, 2);
        return topic;
    }

    private async Task<ClientProcess> StartAsync(string name)
    {
        ClientProcess client = await ClientProcess.StartAsync(ClientKinds.Named(name), broker.Bootstrap);
        await client.CallAsync("tune", new JsonObject
        {
            ["clientId"] = name,
            ["requestTimeoutMs"] = 30_000,
            ["rebalanceTimeoutMs"] = LongSessionMs,
            ["heartbeatIntervalMs"] = HeartbeatMs,
            ["fetchWaitMs"] = 500,
        });
        return client;
    }

    private async Task<JsonElement> DescribeAsync(string group)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var address = new Uri($"http://{broker.DirectBootstrap}/api/v1/groups/{group}");
        return JsonElement.Parse(await http.GetStringAsync(address, TestContext.Current.CancellationToken));
    }
}
