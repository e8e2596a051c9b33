using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Recovery;

/// <summary>What an operator is told about the partitions that wait for a leader. It describes one of them.</summary>
internal sealed record WaitWarning(TopicPartition Partition, string Reason, string Remedy)
{
    /// <param name="waiting">At least one partition.</param>
    /// <param name="survey">The latest answers.</param>
    /// <param name="cluster">The brokers when they were asked.</param>
    public static WaitWarning Of(List<(LeaderlessPartition Partition, WaitReason Wait)> waiting, ReplicaSurvey survey, ClusterImage cluster)
    {
        // A failed request comes first, because a command for all partitions would also elect blindly among its replicas.
        (LeaderlessPartition first, WaitReason wait) = waiting.MinBy(each =>
            (!HasFailure(each.Partition), TopicName.IsInternal(each.Partition.Topic.Name), each.Partition.Topic.Name.Length, each.Partition.Index));
        string reason = DescribeReason(first, wait, survey, cluster);
        string others = waiting.Count > 1 ? $". {waiting.Count - 1} more partitions wait too" : "";
        if (HasFailure(first))
        {
            return new WaitWarning(first.Name, reason, $"Do not force an election before the running brokers answer, because it could choose a worse log{others}");
        }

        string all = waiting.Count > 1 ? ", and --all-topic-partitions selects them all" : "";
        return new WaitWarning(first.Name, reason, $"To elect a running replica and accept the loss of what it lacks, run: {UncleanElectionCommand.For(first.Name)}{others}{all}");

        bool HasFailure(LeaderlessPartition partition) => partition.State.Replicas.Any(survey.HasFailed);
    }

    private static string DescribeReason(LeaderlessPartition partition, WaitReason wait, ReplicaSurvey survey, ClusterImage cluster)
    {
        IEnumerable<int> answered = survey.Reports.Of(partition.Id, partition.State, cluster).Select(report => report.BrokerId);
        int[] silent = [.. (wait == WaitReason.SecondReplica ? partition.State.EligibleLeaderReplicas : partition.State.Replicas).Except(answered)];
        if (silent.Length == 0)
        {
            return wait == WaitReason.NoLog ? "no replica has a log" : "the controller has had no heartbeat from the eligible ones";
        }

        return string.Join(", and ", silent.Where(broker => !survey.HasFailed(broker)).Select(Describe).Concat(survey.DescribeFailures(silent)));

        string Describe(int broker)
        {
            if (!cluster.IsActive(broker))
            {
                return $"broker {broker} does not run";
            }

            return survey.CannotAnswer(broker) ? $"broker {broker} is Apache Kafka or an earlier release, which cannot describe its log" : $"broker {broker} has not described its log";
        }
    }
}
