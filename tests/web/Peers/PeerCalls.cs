using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Web.Tests.Console;
using Compat.Web.Tests.Console.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Peers;

/// <summary>Places topics and groups on chosen brokers, and calls their registries. Broker ids start at 1.</summary>
internal static class PeerCalls
{
    public static async Task PlaceAsync(this ConsoleFixture cluster, string topic, params List<int>[] replicas)
    {
        CreateTopicsRequest.CreatableTopic wanted = new()
        {
            Name = topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Configs = [new() { Name = "retention.ms", Value = "-1" }, new() { Name = "min.insync.replicas", Value = "1" }],
        };
        for (int index = 0; index < replicas.Length; index++)
        {
            wanted.Assignments.Add(new() { PartitionIndex = index, BrokerIds = replicas[index] });
        }

        await cluster.Client.SendAsync(Destination.Controller, new CreateTopicsRequest { Topics = [wanted] });
        await Eventually.True(() => cluster.Brokers.All(broker => broker.Parts.Image.Topics.TryGet(topic, out _)));
        await cluster.Client.RequireOffsetsAsync(replicas.Select((_, index) => new TopicPartition(topic, index)), OffsetRequests.Latest);
    }

    /// <summary>A group whose member holds partition 0 of the topic t and has committed offset 1.</summary>
    public static async Task<string> CreateGroupAsync(this ConsoleFixture cluster, int coordinator)
    {
        string group = await cluster.FindGroupIdAsync("active", coordinator);
        var member = new TestMember(cluster, group, "worker");
        await member.HoldAsync("t", 0);
        await member.CommitAsync("t", 0, 1);
        return group;
    }

    public static async Task<string> FindGroupIdAsync(this ConsoleFixture cluster, string prefix, int coordinator)
    {
        await cluster.Client.LocateAsync(Destination.Group(prefix));
        await Eventually.True(() => cluster.Brokers.All(broker => broker.Parts.Views.View.CoordinatorOf(prefix) >= 0));
        return Enumerable.Range(0, 1000).Select(number => $"{prefix}{number}")
            .First(id => cluster.Brokers[0].Parts.Views.View.CoordinatorOf(id) == coordinator);
    }

    public static async Task<(int Status, JsonElement Json)> AskRegistryAsync(
        this ConsoleFixture cluster, int brokerId, string path, string? schema = null, string user = "admin")
    {
        var request = new ForwardHttpRequest
        {
            Method = schema is null ? "GET" : "POST",
            Target = path,
            Headers = ["Content-Type", "application/json"],
            Body = JsonSerializer.SerializeToUtf8Bytes(new { schema }),
            User = user,
            ClientAddress = IPAddress.Loopback.GetAddressBytes(),
        };
        ForwardHttpResponse response = await cluster.Brokers[brokerId - 1].Parts.Registry.Open()!.AnswerAsync(request, default);
        Assert.Null(response.Problem);
        return (response.Status, JsonDocument.Parse(response.Body).RootElement);
    }

    public static string SchemaOf(string name) => $$"""{"type":"record","name":"{{name}}","fields":[]}""";

    public static async Task<int> RegisterAsync(this ConsoleFixture cluster, int brokerId, string name)
    {
        (int status, JsonElement json) = await cluster.AskRegistryAsync(brokerId, $"/subjects/{name}/versions", SchemaOf(name));
        Assert.True(status == 200, json.ToString());
        return json.GetProperty("id").GetInt32();
    }
}
