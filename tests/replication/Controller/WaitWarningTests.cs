using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Recovery;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

/// <summary>Two partitions wait. The brokers of the first are absent, and broker 1 of the second runs.</summary>
public class WaitWarningTests
{
    private readonly Given _given = Given.OneBroker(Topic("t", Id(1)), Leaderless(0, 2, 3), Leaderless(1, 1, 2));

    [Fact]
    public async Task A_failed_request_gives_its_reason_and_no_advice_to_accept_a_loss()
    {
        WaitWarning warning = await WarnAsync(PeerResult<DescribeReplicasResponse>.Failed(PeerFailure.Unreachable, "wrong password"));

        Assert.Equal("broker 2 does not run, and the controller cannot ask broker 1 for its log: wrong password", warning.Reason);
        Assert.DoesNotContain("leader-election", warning.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task So_does_a_refused_one()
    {
        WaitWarning warning = await WarnAsync(PeerResult<DescribeReplicasResponse>.Of(new() { ErrorCode = ErrorCode.ClusterAuthorizationFailed }, version: 0));

        Assert.EndsWith("it returned ClusterAuthorizationFailed", warning.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("leader-election", warning.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_that_will_never_answer_leaves_only_the_forced_election()
    {
        WaitWarning warning = await WarnAsync(PeerResult<DescribeReplicasResponse>.Failed(PeerFailure.UnsupportedVersion, "not served"));

        Assert.EndsWith("--partition 0. 1 more partitions wait too, and --all-topic-partitions selects them all", warning.Remedy, StringComparison.Ordinal);
    }

    private static MetadataRecord Leaderless(int index, params List<int> replicas) =>
        new(new PartitionRecord { TopicId = Id(1), PartitionId = index, Replicas = replicas, Leader = PartitionRegistration.NoLeader }, 0);

    private async Task<WaitWarning> WarnAsync(PeerResult<DescribeReplicasResponse> answer)
    {
        List<LeaderlessPartition> partitions = LeaderlessPartition.FindAll(_given.Image);
        ReplicaSurvey survey = await ReplicaSurvey.RunAsync(partitions, _given.Image.Cluster, startOffsets: [], (_, _, _) => new(answer), CancellationToken.None);
        return WaitWarning.Of(partitions.ConvertAll(partition => (partition, WaitReason.SilentReplica)), survey, _given.Image.Cluster);
    }
}
