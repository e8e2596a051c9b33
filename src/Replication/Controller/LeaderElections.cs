using Compat.Replication.Metadata;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides the periodic elections: preferred leaders (auto.leader.rebalance.enable), and unclean elections for leaderless partitions whose settings allow them. The
/// result is true if there may be more.
/// </summary>
internal static class LeaderElections
{
    /// <summary>The limit of elections in one decision, as in Kafka, so that other decisions are not delayed.</summary>
    public const int MaxElections = 1_000;

    /// <summary>Elects preferred leaders.</summary>
    public static Decision<bool> DecidePreferred(ControllerTurn turn) => Decide(
        turn,
        Election.Preferred,
        (_, partition) => partition.Leader != partition.Replicas[0]);

    /// <summary>Elects leaders uncleanly, where that is allowed.</summary>
    public static Decision<bool> DecideUnclean(ControllerTurn turn) => Decide(
        turn,
        Election.Unclean,
        (topic, partition) => partition.Leader == PartitionRegistration.NoLeader && turn.AllowsUncleanElection(topic.Name));

    private static Decision<bool> Decide(
        ControllerTurn turn, Election election, Func<TopicImage, PartitionRegistration, bool> isConcerned)
    {
        var records = new List<MetadataRecord>();
        foreach ((TopicImage topic, int index, PartitionRegistration partition) in turn.Image.Topics.AllPartitions())
        {
            if (records.Count < MaxElections && isConcerned(topic, partition))
            {
                new PartitionChange(turn, topic, index) { Election = election }.AddTo(records);
            }
        }
        return new Decision<bool>(MissingReplicas.AddAfterElections(turn, records), records.Count == MaxElections) { MayBeSplit = true };
    }
}
