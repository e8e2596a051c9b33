using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Tests.Groups.Consumer;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups;

public sealed class GroupReportTests
{
    [Fact]
    public void A_history_keeps_only_the_latest_departures_and_their_first_partitions()
    {
        var history = new GroupHistory();
        for (int timeMs = 0; timeMs <= GroupHistory.MaxEvents; timeMs++)
        {
            history.AddDeparture(new() { LeftMs = timeMs, Held = [new() { Topic = "t", Indexes = [.. Enumerable.Range(0, GroupHistory.MaxPartitions + 1)] }] });
        }

        var report = new ReportGroupsResponse.GroupReport();
        history.AddTo(report, nowMs: GroupHistory.MaxEvents);

        Assert.Equal((GroupHistory.MaxEvents, 1L), (report.Departures.Count, report.Departures[0].LeftMs));
        Assert.Equal(GroupHistory.MaxPartitions, Assert.Single(report.Departures[0].Held).Indexes.Count);
    }

    [Fact]
    public void A_repeated_commit_is_not_reported_as_progress()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        long startMs = shard.NowMs;
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        a.Commit(a.Epoch, 0);
        shard.Advance(1_000);
        a.Commit(a.Epoch, 0);

        ReportGroupsResponse.GroupReport report = shard.Decide(GroupShard.ReportDecision, ["g"]).Reports[0];

        Assert.Equal((startMs, startMs, shard.NowMs), (report.Members[0].JoinedMs, report.Offsets[0].MovedMs, report.Offsets[0].CommitMs));
    }

    [Fact]
    public void The_data_of_another_protocol_is_not_read_as_topics_and_partitions()
    {
        ReadOnlyMemory<byte> assignment = ConsumerProtocol.WriteAssignment(1, [new() { Topic = "t", Partitions = [0] }]);
        var shard = new ShardDriver(Scenario.NoDelay);
        Member worker = new Member(shard, "worker") { ProtocolType = "connect" }.Join().Accept();
        worker.Sync(new SyncGroupRequest
        {
            GroupId = "g",
            MemberId = worker.MemberId,
            GenerationId = worker.Generation,
            Assignments = [new() { MemberId = worker.MemberId, Assignment = assignment }],
        });

        ReportGroupsResponse.GroupReport report = shard.Decide(GroupShard.ReportDecision, ["g"]).Reports[0];

        Assert.Empty(report.Topics);
        Assert.Empty(report.Members[0].Holds);
    }
}
