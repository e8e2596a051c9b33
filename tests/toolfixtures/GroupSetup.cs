using System.Buffers.Binary;
using System.Text;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Platform.Network;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Tests;

/// <summary>Creates topics with records, and groups of every type with members.</summary>
internal sealed class GroupSetup : IAsyncDisposable
{
    private readonly TestKafka _kafka;
    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));

    public GroupSetup(TestKafka kafka)
    {
        var settings = new ClientSettings(new Dictionary<string, string> { ["bootstrap.servers"] = kafka.BootstrapServers, ["client.id"] = "app" });
        (_kafka, Client) = (kafka, KafkaClient.Create(settings, ClientOptions.From(settings), _dialer, "1", TimeProvider.System, new Random(1)));
    }

    public KafkaClient Client { get; }

    /// <summary>The lines of a table that are not empty, with one blank between cells.</summary>
    public static string[] Rows(string text) =>
        [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => string.Join(' ', line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)))];

    /// <summary>A topic with two partitions. Each has four records, a minute apart from 2020-01-01T00:00Z on.</summary>
    public async Task<string> TopicAsync()
    {
        string topic = Names.Unique("t");
        await _kafka.CreateTopicAsync(topic, 2, settings: new Dictionary<string, string> { ["retention.ms"] = "-1" });
        for (int i = 0; i < 8; i++)
        {
            await _kafka.Topic(topic).ProduceAsync(null, "v", timestamp: new DateTimeOffset(2020, 1, 1, 0, i / 2, 0, TimeSpan.Zero), partition: i % 2);
        }

        return topic;
    }

    /// <summary>A group without members that has committed offset 1 in partition 0 and offset 3 in partition 1.</summary>
    public async Task<string> IdleGroupAsync(string topic, string prefix = "g")
    {
        string group = Names.Unique(prefix);
        await Client.CommitOffsetsAsync(group, new Dictionary<TopicPartition, long> { [new(topic, 0)] = 1, [new(topic, 1)] = 3 });
        return group;
    }

    public async Task<List<long>> OffsetsAsync(string group) => [.. (await Client.CommittedOffsetsAsync(group)).OrderBy(each => each.Key.Partition).Select(each => each.Value)];

    /// <summary>Adds the static member "one" with the classic protocol, which reads partition 1. Returns its member id.</summary>
    public async Task<string> JoinClassicAsync(string group, string topic, string protocol = "consumer")
    {
        byte[] topics = [0, 0, .. Int(1), 0, (byte)topic.Length, .. Encoding.UTF8.GetBytes(topic)];
        JoinGroupResponse joined = await Client.SendAsync(Destination.Group(group), new JoinGroupRequest
        {
            GroupId = group,
            GroupInstanceId = "one",
            SessionTimeoutMs = 300_000,
            RebalanceTimeoutMs = 300_000,
            ProtocolType = protocol,
            Protocols = [new() { Name = "range", Metadata = (byte[])[.. topics, .. Int(-1)] }],
        });
        SyncGroupResponse synced = await Client.SendAsync(Destination.Group(group), new SyncGroupRequest
        {
            GroupId = group,
            GroupInstanceId = "one",
            ProtocolType = protocol,
            ProtocolName = "range",
            GenerationId = joined.GenerationId,
            MemberId = joined.MemberId,
            Assignments = [new() { MemberId = joined.MemberId, Assignment = (byte[])[.. topics, .. Int(1), .. Int(1), .. Int(-1)] }],
        });
        Assert.Equal(ErrorCode.None, synced.ErrorCode);
        return joined.MemberId;
    }

    /// <summary>Adds the member "m" with the consumer protocol, which reads the whole topic.</summary>
    public Task JoinConsumerAsync(string group, string topic)
    {
        var request = new ConsumerGroupHeartbeatRequest { GroupId = group, MemberId = "m", RebalanceTimeoutMs = 60_000, SubscribedTopicNames = [topic], TopicPartitions = [] };
        return _kafka.WaitUntilAsync(async () =>
        {
            ConsumerGroupHeartbeatResponse response = await Client.SendAsync(Destination.Group(group), request);
            request.MemberEpoch = response.MemberEpoch;
            return response.Assignment?.TopicPartitions.Count > 0;
        });
    }

    /// <summary>Adds the member "m" to a share group.</summary>
    public Task JoinShareAsync(string group, string topic)
    {
        var request = new ShareGroupHeartbeatRequest { GroupId = group, MemberId = "m", SubscribedTopicNames = [topic] };
        return _kafka.WaitUntilAsync(async () =>
        {
            ShareGroupHeartbeatResponse response = await Client.SendAsync(Destination.Group(group), request);
            request.MemberEpoch = response.MemberEpoch;
            return response.Assignment?.TopicPartitions.Count > 0;
        });
    }

    /// <summary>Adds the member "m" to a streams group, whose one subtopology reads the topic and writes GROUP-counts-changelog.</summary>
    public Task JoinStreamsAsync(string group, string topic)
    {
        var request = new StreamsGroupHeartbeatRequest
        {
            GroupId = group,
            MemberId = "m",
            RebalanceTimeoutMs = 60_000,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            ProcessId = "p",
            ClientTags = [],
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [topic], StateChangelogTopics = [new() { Name = $"{group}-counts-changelog" }] }] },
        };
        return _kafka.WaitUntilAsync(async () =>
        {
            StreamsGroupHeartbeatResponse response = await Client.SendAsync(Destination.Group(group), request);
            Assert.True(response.ErrorCode == ErrorCode.None, response.ErrorMessage);
            (request.MemberEpoch, request.Topology) = (response.MemberEpoch, null);
            return response.ActiveTasks?.Count > 0;
        });
    }

    public Task LeaveStreamsAsync(string group) => Client.SendAsync(Destination.Group(group), new StreamsGroupHeartbeatRequest { GroupId = group, MemberId = "m", MemberEpoch = -1 });

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        _dialer.Dispose();
    }

    private static byte[] Int(int number)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }
}
