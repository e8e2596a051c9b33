using System.Text.Json;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Tests.Groups.Consumer;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Streams;

/// <summary>What Apache Kafka 4.4 answered and logged, held against what is answered and logged here.</summary>
[Trait("Needs", "Recordings")]
public sealed class StreamsRecordingTests
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web);

    [Fact]
    public async Task Heartbeats_with_one_wrong_field_each_are_answered_as_Kafka_does()
    {
        List<JsonElement> lines = Recordings.Read("groups/streams-raw-heartbeat-wrong-fields.jsonl");
        using var fixture = new CoordinatorFixture(new GroupCoordinatorConfig { Streams = new StreamsGroupConfig { InitialRebalanceDelayMs = 0 } });
        fixture.Metadata.Set("st-raw-a", ConsumerScenario.IdOf("st-raw-a"), 2);
        fixture.Metadata.Set("st-raw-b", ConsumerScenario.IdOf("st-raw-b"), 3);
        var expected = new List<string>();
        var answered = new List<string>();
        var assigned = new Dictionary<(string Group, string Member), string>();
        string note = "";
        foreach (JsonElement line in lines)
        {
            if (line.TryGetProperty("note", out JsonElement said))
            {
                note = said.GetString()!;
            }
            else if (line.GetProperty("api").GetString() != "STREAMS_GROUP_HEARTBEAT")
            {
                continue;
            }
            else if (line.GetProperty("dir").GetString() == "<")
            {
                expected.Add($"{note}: {Summary(line.GetProperty("body").Deserialize<StreamsGroupHeartbeatResponse>(Options)!)}");
            }
            else
            {
                StreamsGroupHeartbeatRequest request = line.GetProperty("body").Deserialize<StreamsGroupHeartbeatRequest>(Options)!;
                StreamsHeartbeat heartbeat = await fixture.Coordinator.StreamsHeartbeatAsync(request, CoordinatorFixture.Context(line.GetProperty("version").GetInt16()));
                OmitRepeatedTasks(request, heartbeat.Response, assigned);
                answered.Add($"{note}: {Summary(heartbeat.Response)}");
            }
        }

        // A documented difference: the member of a missing group is told to rejoin.
        int missing = expected.FindIndex(line => line.StartsWith("unknown group:", StringComparison.Ordinal));
        expected[missing] = expected[missing].Replace("GroupIdNotFound Streams group", "UnknownMemberId Group", StringComparison.Ordinal);

        // Another one: a member that repeats a heartbeat with its previous epoch is not fenced.
        int repeated = expected.FindIndex(line => line.StartsWith("M1 heartbeats: FencedMemberEpoch", StringComparison.Ordinal));
        Assert.StartsWith("M1 heartbeats: None", answered[repeated], StringComparison.Ordinal);
        expected[repeated] = answered[repeated];
        Assert.Equal(expected, answered);
    }

    [Fact]
    public void Records_are_those_of_Kafka()
    {
        StreamsGroupHeartbeatRequest join = Recordings.Read("groups/streams-java-second-instance-hand-over.jsonl")
            .First(line => line.TryGetProperty("api", out JsonElement api) && api.GetString() == "STREAMS_GROUP_HEARTBEAT")
            .GetProperty("body").Deserialize<StreamsGroupHeartbeatRequest>(Options)!;
        List<JsonElement> logged = Recordings.Read("groups/records-streams-group.jsonl");
        var shard = new ShardDriver(new GroupCoordinatorConfig { Streams = new StreamsGroupConfig { InitialRebalanceDelayMs = 0 } });
        shard.Metadata.Set("st-two-in", Uuid.Parse("cALSIwfhSCeK99e_PrOypQ"), 4);
        Send(shard, join, "A-StreamThread-1-consumer");
        AssertSame(logged.Take(6), shard.Log.Skip(1));

        int before = shard.Log.Count;
        shard.Metadata.Set("st-two-by-value-repartition", Uuid.Parse("TucSXjPZQ7KtJNRjjl18EQ"), 4);
        shard.Metadata.Set("st-two-counts-changelog", Uuid.Parse("9bh9pUvsQbSd1Zm2wWEzLQ"), 4);
        Send(shard, new StreamsGroupHeartbeatRequest { GroupId = join.GroupId, MemberId = join.MemberId, MemberEpoch = 2 }, "A-StreamThread-1-consumer");
        AssertSame(logged.Skip(6).Take(4), shard.Log.Skip(before));
    }

    // A documented difference: Kafka does not repeat unconfirmed tasks.
    private static void OmitRepeatedTasks(
        StreamsGroupHeartbeatRequest request, StreamsGroupHeartbeatResponse response, Dictionary<(string Group, string Member), string> assigned)
    {
        if (response.ActiveTasks is null)
        {
            return;
        }

        string tasks = $"{Tasks(response.ActiveTasks)}; {Tasks(response.StandbyTasks)}";
        if (request.ActiveTasks is null && assigned.GetValueOrDefault((request.GroupId, request.MemberId)) == tasks)
        {
            response.ActiveTasks = null;
            response.StandbyTasks = null;
        }

        assigned[(request.GroupId, request.MemberId)] = tasks;
    }

    private static void Send(ShardDriver shard, StreamsGroupHeartbeatRequest request, string clientId) => Assert.Equal(
        ErrorCode.None,
        shard.Decide(GroupShard.StreamsHeartbeatDecision, new GroupCall<StreamsGroupHeartbeatRequest>(request, new GroupRequestContext(1, clientId, "/127.0.0.1"))).Response.ErrorCode);

    // By kind, in any order: the group comes first here.
    private static void AssertSame(IEnumerable<JsonElement> expected, IEnumerable<(byte[] Key, byte[]? Value)> records) => Assert.Equal(
        expected.Select(record => (
            int.Parse(record.GetProperty("key").GetProperty("type").GetString()!), record.GetProperty("keySize").GetInt32(), record.GetProperty("valueSize").GetInt32())).Order(),
        records.Select(record => ((int)record.Key[1], record.Key.Length, record.Value?.Length ?? -1)).Order());

    private static string Summary(StreamsGroupHeartbeatResponse response) =>
        $"{response.ErrorCode} {response.ErrorMessage} epoch {response.MemberEpoch}, status {string.Join(' ', response.Status!.Select(status => $"{status.StatusCode} {status.StatusDetail}"))}, "
        + $"active {Tasks(response.ActiveTasks)}, standby {Tasks(response.StandbyTasks)}, endpoints {response.PartitionsByUserEndpoint?.Count}";

    private static string Tasks(List<StreamsGroupHeartbeatResponse.TaskIds>? tasks) =>
        tasks is null ? "null" : string.Join(' ', tasks.Select(entry => $"{entry.SubtopologyId}:{string.Join(',', entry.Partitions)}"));
}
