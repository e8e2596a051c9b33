using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Streams;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Streams;

/// <summary>A thread of an application: it says what Kafka Streams says, and remembers what it was told.</summary>
internal sealed class StreamsClient(ShardDriver shard, string name)
{
    private int _epoch;
    private int _endpointEpoch = -1;

    public StreamsGroupHeartbeatRequest.TopologyData Topology { get; set; } = TopologyBuilder.Counting();

    public string? InstanceId { get; init; }

    public short Version { get; init; } = 1;

    public string ProcessId { get; init; } = $"process-{name}";

    public StreamsGroupHeartbeatRequest.Endpoint? Endpoint { get; init; }

    public int Epoch => _epoch;

    public StreamsHeartbeat Last { get; private set; } = null!;

    /// <summary>What it was told to have, as "role subtopology_partition".</summary>
    public string[] Tasks { get; private set; } = [];

    public string Statuses => string.Join(' ', Last.Response.Status!.Select(status => status.StatusCode));

    public StreamsClient Join()
    {
        _epoch = 0;
        _endpointEpoch = -1;
        return Send(new StreamsGroupHeartbeatRequest
        {
            RebalanceTimeoutMs = 10_000,
            Topology = Topology,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            ProcessId = ProcessId,
            UserEndpoint = Endpoint,
            ClientTags = [],
        });
    }

    public StreamsClient Beat() => Send(new StreamsGroupHeartbeatRequest());

    /// <summary>Says that it has what it was told to have.</summary>
    public StreamsClient Confirm() => Send(new StreamsGroupHeartbeatRequest
    {
        ActiveTasks = ListOf("active"),
        StandbyTasks = ListOf("standby"),
        WarmupTasks = ListOf("warm"),
    });

    /// <summary>Says how far it is with the states of tasks of subtopology 1.</summary>
    public StreamsClient Report(long end, params (int Partition, long Offset)[] tasks) => Send(new StreamsGroupHeartbeatRequest
    {
        TaskOffsets = [.. tasks.Select(task => new StreamsGroupHeartbeatRequest.TaskOffset { SubtopologyId = "1", Partition = task.Partition, Offset = task.Offset })],
        TaskEndOffsets = [.. tasks.Select(task => new StreamsGroupHeartbeatRequest.TaskOffset { SubtopologyId = "1", Partition = task.Partition, Offset = end })],
    });

    public ErrorCode Leave(int epoch = -1) => Ask(new StreamsGroupHeartbeatRequest { MemberEpoch = epoch }).Response.ErrorCode;

    public StreamsClient Shutdown() => Send(new StreamsGroupHeartbeatRequest { ShutdownApplication = true });

    private List<StreamsGroupHeartbeatRequest.TaskIds> ListOf(string role) =>
    [
        .. Tasks.Where(task => task.StartsWith(role, StringComparison.Ordinal))
            .Select(task => task.Split(' ')[1].Split('_'))
            .GroupBy(task => task[0], task => int.Parse(task[1]))
            .Select(tasks => new StreamsGroupHeartbeatRequest.TaskIds { SubtopologyId = tasks.Key, Partitions = [.. tasks] }),
    ];

    private StreamsClient Send(StreamsGroupHeartbeatRequest request)
    {
        request.MemberEpoch = _epoch;
        Last = Ask(request);
        StreamsGroupHeartbeatResponse response = Last.Response;
        Assert.Equal((ErrorCode.None, null), (response.ErrorCode, response.ErrorMessage));
        _epoch = response.MemberEpoch;
        _endpointEpoch = response.EndpointInformationEpoch;
        if (response.ActiveTasks is not null)
        {
            Tasks = [.. Named("active", response.ActiveTasks), .. Named("standby", response.StandbyTasks!), .. Named("warm", response.WarmupTasks!)];
        }

        return this;
    }

    private static IEnumerable<string> Named(string role, List<StreamsGroupHeartbeatResponse.TaskIds> tasks) =>
        tasks.SelectMany(entry => entry.Partitions.Select(partition => $"{role} {entry.SubtopologyId}_{partition}"));

    public StreamsHeartbeat Ask(StreamsGroupHeartbeatRequest request)
    {
        request.GroupId = "g";
        request.MemberId = name;
        request.InstanceId = InstanceId;
        request.EndpointInformationEpoch = _endpointEpoch;
        var context = new GroupRequestContext(Version, name, "/127.0.0.1") { AllowsShortInterval = true };
        return shard.Decide(GroupShard.StreamsHeartbeatDecision, new GroupCall<StreamsGroupHeartbeatRequest>(request, context));
    }
}
