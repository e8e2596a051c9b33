using System.Buffers.Binary;
using System.Text;
using Compat.Simulation.Clients;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Mishaps;

/// <summary>A group with at most one consumer of each protocol, whose requests a script sends one at a time.</summary>
internal sealed class ScriptedGroup(Application application)
{
    public const string Name = "readers";
    public const int Leaving = -1;

    private const string Assignor = "range";
    private const int TimeoutMs = 30_000;

    private readonly GroupClient _group = new(application.Client, Name);
    private string _classicId = "";
    private int _generation;

    /// <summary>The member epoch of the consumer with group.protocol=consumer.</summary>
    public int Epoch { get; set; }

    /// <summary>The partitions of that consumer.</summary>
    public List<int> Owned { get; private set; } = [];

    /// <summary>The assignment of the classic consumer.</summary>
    public byte[] Assignment { get; private set; } = [];

    /// <summary>Whether the classic consumer was told to assign the partitions.</summary>
    public bool IsLeader { get; private set; }

    /// <summary>A subscription of version 0 to one topic.</summary>
    public static byte[] Subscription(string topic) => [0, 0, .. Int32(1), 0, (byte)topic.Length, .. Encoding.UTF8.GetBytes(topic), .. Int32(-1)];

    /// <summary>An assignment of version 0 from one topic.</summary>
    public static byte[] AssignmentOf(string topic, params int[] partitions) =>
        [0, 0, .. Int32(1), 0, (byte)topic.Length, .. Encoding.UTF8.GetBytes(topic), .. Int32(partitions.Length), .. partitions.SelectMany(Int32), .. Int32(-1)];

    /// <summary>The classic consumer joins, and sends its own assignment if it leads.</summary>
    public async Task<ErrorCode> JoinAsync(byte[] subscription, byte[] assignment)
    {
        ErrorCode error;
        do
        {
            var join = new JoinGroupRequest
            {
                GroupId = Name,
                SessionTimeoutMs = TimeoutMs,
                RebalanceTimeoutMs = TimeoutMs,
                MemberId = _classicId,
                ProtocolType = "consumer",
                Protocols = [new() { Name = Assignor, Metadata = subscription }],
            };
            error = await _group.AskAsync(ClusterClient.Request(7, join), Note);
        }
        while (error == ErrorCode.MemberIdRequired);

        if (error != ErrorCode.None)
        {
            return error;
        }

        var sync = new SyncGroupRequest
        {
            GroupId = Name,
            GenerationId = _generation,
            MemberId = _classicId,
            ProtocolType = "consumer",
            ProtocolName = Assignor,
            Assignments = IsLeader ? [new() { MemberId = _classicId, Assignment = assignment }] : [],
        };
        return await _group.AskAsync(ClusterClient.Request(5, sync), response => response.ErrorCode, response => Assignment = response.Assignment.ToArray());
    }

    /// <summary>The consumer with group.protocol=consumer sends a heartbeat, and accepts what it is given.</summary>
    public Task<ErrorCode> HeartbeatAsync(string topic)
    {
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = Name,
            MemberId = "modern",
            MemberEpoch = Epoch,
            RebalanceTimeoutMs = TimeoutMs,
            SubscribedTopicNames = [topic],
            TopicPartitions = Owned is [] ? [] : [new() { TopicId = application.Client.TopicId(topic), Partitions = Owned }],
        };
        return _group.AskAsync(ClusterClient.Request(1, request), response => response.ErrorCode, response =>
        {
            Epoch = response.MemberEpoch;
            Owned = response.Assignment is { } given ? [.. given.TopicPartitions.SelectMany(each => each.Partitions)] : Owned;
        });
    }

    public Task<ErrorCode> DeleteOffsetAsync(TopicPartition partition) => _group.AskAsync(
        ClusterClient.Request(new OffsetDeleteRequest
        {
            GroupId = Name,
            Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition }] }],
        }),
        response => response.ErrorCode == ErrorCode.None ? response.Topics[0].Partitions[0].ErrorCode : response.ErrorCode);

    private static byte[] Int32(int value)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private ErrorCode Note(JoinGroupResponse response)
    {
        _classicId = response.MemberId;
        _generation = response.GenerationId;
        IsLeader = response.Leader == response.MemberId;
        return response.ErrorCode;
    }
}
