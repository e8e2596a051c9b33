using System.Text;
using Compat.Coordination.Connections;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Coordination.Tests.Runtime;
using Compat.Coordination.Tests.Shares;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Coordination.Tests.Groups;

/// <summary>A group coordinator that leads all partitions of its topic, with logs in memory.</summary>
internal sealed class CoordinatorFixture : IDisposable
{
    public const int Partitions = 5;

    public static readonly Uuid OffsetsId = new(9, 9);

    public static readonly Uuid TopicId = new(1, 1);

    public CoordinatorFixture(GroupCoordinatorConfig? config = null, LogConfig? replicaConfig = null, ProcessConnections? connections = null)
    {
        Replicas = replicaConfig is null ? null : new TestReplicas(Metadata, Time, replicaConfig);
        Metadata.Set(TopicName.ConsumerOffsets, OffsetsId, Partitions);
        Metadata.Set("t", TopicId, 2);
        Coordinator = new GroupCoordinator(Scenario.AssigningAtOnce(config ?? Scenario.NoDelay), Metadata.Loader, ShareStates, Time, new Random(1), Logger)
        {
            Logs = Replicas?.Cluster,
            Connections = (connections ?? new ProcessConnections(), Time),
            NotifyShareLeaders = changed => NotifyShareLeaders(changed),
        };
        Logs = [.. Enumerable.Range(0, Partitions).Select(partition => new MemoryLog { Leadership = new Leadership(OffsetsId, partition, 0) })];
        for (int partition = 0; partition < Partitions; partition++)
        {
            Coordinator.Runtime.StartServing(partition, Logs[partition]);
        }
    }

    public TestShareStates ShareStates { get; } = new();

    public ShareLeaderNotifier NotifyShareLeaders { get; set; } = _ => Task.FromResult(true);

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 8, 22, 0, 0, 0, TimeSpan.Zero));

    public ListLogger Logger { get; } = new(LogLevel.Trace);

    /// <summary>The local partitions; null unless the constructor got their settings.</summary>
    public TestReplicas? Replicas { get; }

    public TestMetadata Metadata { get; } = new();

    public MemoryLog[] Logs { get; }

    public GroupCoordinator Coordinator { get; }

    public static GroupRequestContext Context(short version) => new(version, "client", "/127.0.0.1");

    public MemoryLog LogOf(string groupId) => Logs[Coordinator.PartitionFor(groupId)];

    public ValueTask<JoinGroupResponse> Join(short version, string memberId = "", string groupId = "g", int sessionTimeoutMs = 10_000, string? instanceId = null) =>
        Coordinator.JoinGroupAsync(
            new JoinGroupRequest
            {
                GroupId = groupId,
                MemberId = memberId,
                GroupInstanceId = instanceId,
                ProtocolType = "consumer",
                SessionTimeoutMs = sessionTimeoutMs,
                RebalanceTimeoutMs = version == 0 ? -1 : 30_000,
                Protocols = [new JoinGroupRequest.JoinGroupRequestProtocol { Name = "range", Metadata = Member.Subscription("t") }],
            },
            Context(version));

    /// <summary>Joins as clients of a version do, alone, and fetches the assignment it gives itself.</summary>
    public async Task<JoinGroupResponse> JoinAndSync(short version = 9, string groupId = "g")
    {
        JoinGroupResponse joined = await Join(version, groupId: groupId);
        if (joined.ErrorCode == ErrorCode.MemberIdRequired)
        {
            joined = await Join(version, joined.MemberId, groupId);
        }

        Assert.Equal(ErrorCode.None, joined.ErrorCode);
        SyncGroupResponse synced = await Sync(5, joined, groupId);
        Assert.Equal("all", Encoding.UTF8.GetString(synced.Assignment.Span));
        return joined;
    }

    public ValueTask<SyncGroupResponse> Sync(short version, JoinGroupResponse joined, string groupId = "g") =>
        Coordinator.SyncGroupAsync(
            new SyncGroupRequest
            {
                GroupId = groupId,
                MemberId = joined.MemberId,
                GenerationId = joined.GenerationId,
                ProtocolType = "consumer",
                ProtocolName = "range",
                Assignments = [new SyncGroupRequest.SyncGroupRequestAssignment { MemberId = joined.MemberId, Assignment = "all"u8.ToArray() }],
            },
            Context(version));

    public ValueTask<OffsetCommitResponse> Commit(string groupId, long offset, params int[] partitions) => Commit(groupId, offset, Uuid.Zero, partitions);

    public ValueTask<OffsetCommitResponse> Commit(string groupId, long offset, Uuid topicId) => Commit(groupId, offset, topicId, [0]);

    private ValueTask<OffsetCommitResponse> Commit(string groupId, long offset, Uuid topicId, int[] partitions) =>
        Coordinator.CommitOffsetsAsync(
            new OffsetCommitRequest
            {
                GroupId = groupId,
                GenerationIdOrMemberEpoch = -1,
                Topics =
                [
                    new OffsetCommitRequest.OffsetCommitRequestTopic
                    {
                        Name = "t",
                        TopicId = topicId,
                        Partitions =
                        [
                            .. partitions.Select(partition => new OffsetCommitRequest.OffsetCommitRequestPartition
                            {
                                PartitionIndex = partition,
                                CommittedOffset = offset,
                            }),
                        ],
                    },
                ],
            },
            Context(9));

    public async Task<long> Fetch(string groupId, int partition) =>
        (await Coordinator.FetchOffsetsAsync(
            new OffsetFetchRequest.OffsetFetchRequestGroup
            {
                GroupId = groupId,
                Topics = [new OffsetFetchRequest.OffsetFetchRequestTopics { Name = "t", PartitionIndexes = [partition] }],
            },
            requireStable: true)).Topics[0].Partitions[0].CommittedOffset;

    public void Dispose()
    {
        Coordinator.Dispose();
        Replicas?.Dispose();
    }
}
