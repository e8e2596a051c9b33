using Compat.Client.Cluster;
using Compat.Operations.Maintenance;
using Compat.Replication.Metadata;
using Compat.Tools.Configs;
using Compat.Tools.Framework;
using Compat.Wire;
using Ongoing = Compat.Wire.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace Compat.Tools.Partitions;

/// <summary>The settings that limit the traffic of a reassignment.</summary>
internal static class Throttles
{
    private const string DirectoryRate = "replica.alter.log.dirs.io.max.bytes.per.second";

    /// <summary>Applies --throttle to the plan and to the reassignments in progress, and --replica-alter-log-dirs-throttle to the plan.</summary>
    public static async Task SetAsync(ToolRun run, KafkaClient client, List<Assignment> plan, List<Assignment> current, Dictionary<TopicPartition, Ongoing> ongoing)
    {
        long rate = run.Arguments.Long("throttle")!.Value, directoryRate = run.Arguments.Long("replica-alter-log-dirs-throttle")!.Value;
        if (rate >= 0 || directoryRate >= 0)
        {
            run.Out.WriteLine("Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.");
        }

        if (rate >= 0)
        {
            List<Transfer> transfers = TransfersOf(plan, current, ongoing);
            foreach (IGrouping<string, Transfer> topic in transfers.GroupBy(each => each.Partition.Topic))
            {
                await ConfigRequests.AlterAsync(run, client, ConfigResource.Topic(topic.Key), MoveThrottle.SettingsOf(topic), []);
            }

            await AlterBrokersAsync(run, client, transfers.SelectMany(each => each.Sources.Concat(each.Targets)), new() { [MoveThrottle.LeaderRate] = $"{rate}", [MoveThrottle.FollowerRate] = $"{rate}" }, []);
            run.Out.WriteLine($"The inter-broker throttle limit was set to {rate} B/s");
        }

        if (directoryRate >= 0)
        {
            await AlterBrokersAsync(run, client, plan.SelectMany(each => each.Moves).Select(move => move.Broker), new() { [DirectoryRate] = $"{directoryRate}" }, []);
            run.Out.WriteLine($"The replica-alter-dir throttle limit was set to {directoryRate} B/s");
        }
    }

    /// <summary>Removes the throttles of all brokers and of the plan's topics, unless --preserve-throttles is given.</summary>
    public static async Task ClearAsync(ToolRun run, KafkaClient client, List<Assignment> plan)
    {
        if (run.Arguments.Has("preserve-throttles"))
        {
            return;
        }

        List<int> brokers = [.. (await run.DescribeNodesAsync(client)).Brokers.Select(broker => broker.BrokerId).Union(plan.SelectMany(each => each.Replicas)).Order()];
        run.Out.WriteLine($"Clearing broker-level throttles on broker{(brokers.Count == 1 ? "" : "s")} {string.Join(',', brokers)}");
        await AlterBrokersAsync(run, client, brokers, [], [MoveThrottle.LeaderRate, MoveThrottle.FollowerRate, DirectoryRate]);
        List<string> topics = [.. plan.Select(each => each.Partition.Topic).Distinct()];
        run.Out.WriteLine($"Clearing topic-level throttles on topic{(topics.Count == 1 ? "" : "s")} {string.Join(',', topics)}");
        foreach (string topic in topics)
        {
            await ConfigRequests.AlterAsync(run, client, ConfigResource.Topic(topic), [], [MoveThrottle.LeaderReplicas, MoveThrottle.FollowerReplicas]);
        }
    }

    private static List<Transfer> TransfersOf(List<Assignment> plan, List<Assignment> current, Dictionary<TopicPartition, Ongoing> ongoing)
    {
        Dictionary<TopicPartition, Transfer> transfers = [];
        foreach ((TopicPartition partition, Ongoing state) in ongoing)
        {
            transfers[partition] = new(partition, [.. state.Replicas.Except(state.AddingReplicas)], state.AddingReplicas);
        }

        for (int i = 0; i < plan.Count; i++)
        {
            List<int> sources = transfers.GetValueOrDefault(plan[i].Partition)?.Sources ?? current[i].Replicas;
            transfers[plan[i].Partition] = new(plan[i].Partition, sources, [.. plan[i].Replicas.Except(sources)]);
        }

        return [.. transfers.Values];
    }

    private static async Task AlterBrokersAsync(ToolRun run, KafkaClient client, IEnumerable<int> brokers, Dictionary<string, string> added, string[] deleted)
    {
        foreach (int broker in brokers.Distinct())
        {
            await ConfigRequests.AlterAsync(run, client, ConfigResource.Broker(broker), added, deleted);
        }
    }
}
