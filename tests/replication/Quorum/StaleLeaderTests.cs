using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;
using VoteReply = Compat.Replication.Quorum.Core.VoteReply;

namespace Compat.Replication.Tests.Quorum;

/// <summary>Voter 1 behaves as Apache Kafka's does: it names the leader of its epoch even after that process has ended.</summary>
public sealed class StaleLeaderTests
{
    [Fact]
    public async Task A_leader_with_this_id_is_another_process_only_until_this_one_is_asked_for_its_vote()
    {
        await using var cluster = new KRaftCluster(3);
        var refusal = new VoteReply(ErrorCode.None, new LeaderAndEpoch(2, 5), null, false);
        cluster.Network.Serve("node1", 9093).On<VoteRequest, VoteResponse>((_, version) => new(QuorumWire.Write(refusal, version)));
        cluster.Start(2);
        await Eventually.True(() => cluster[2].HasLeaderWithSameId);

        VoteRequest.PartitionData partition = new() { ReplicaId = 1, ReplicaEpoch = 5, LastOffsetEpoch = 5, LastOffset = 10, PreVote = true };
        await cluster[2].VoteAsync(new VoteRequest { VoterId = 2, Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [partition] }] }, 2);

        Assert.False(cluster[2].HasLeaderWithSameId);
    }
}
