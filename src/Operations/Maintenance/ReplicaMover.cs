using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Sending;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Maintenance;

/// <summary>
/// Carries out a plan with Kafka's reassignments. The controller keeps all their state, so they go on after an interruption, and the next
/// run waits for them and removes their throttle.
/// </summary>
internal sealed class ReplicaMover(MaintenanceContext context)
{
    private const int PartitionsPerRequest = 1000;
    private const sbyte PreferredElection = 0;

    private KafkaClient Client => context.Client;

    /// <summary>One line for each change, and their sum.</summary>
    public static IEnumerable<string> Describe(ClusterSurvey survey, List<Placement> changes)
    {
        foreach (Placement each in changes)
        {
            yield return $"{each.Partition}: {string.Join(',', each.Present.Target)} -> {string.Join(',', each.Replicas)}";
        }

        int copies = changes.Sum(each => each.Added.Count());
        long bytes = changes.Sum(each => each.Added.Count() * survey.Sizes.GetValueOrDefault(each.Partition));
        yield return $"The plan changes {WritePlan.Counted(changes.Count, "partition")}, and copies {WritePlan.Counted(copies, "replica")} with {Amounts.Bytes(bytes)}.";
    }

    /// <summary>Returns the layout once no reassignment is left.</summary>
    public async Task<ClusterLayout> MoveAsync(ClusterLayout layout, ReplicaPlan plan)
    {
        List<Transfer> transfers =
        [
            .. plan.Placements.Where(each => each.Added.Any()).Select(each => new Transfer(each.Partition, [.. each.Present.Isr], [.. each.Added])),
        ];
        if (context.Throttle is { } rate && transfers.Count > 0)
        {
            await MoveThrottle.SetAsync(context, layout, transfers, rate);
        }
        else
        {
            await MoveThrottle.ClearAsync(context, layout);
        }

        List<Placement> changes = plan.Changes;
        foreach (Placement[] chunk in changes.Chunk(PartitionsPerRequest))
        {
            await StartAsync(chunk);
        }

        layout = await WaitAsync(changes, total: plan.Placements.Count(each => each.IsChanged || each.Present.IsMoving));
        await MoveThrottle.ClearAsync(context, layout);
        return layout;
    }

    /// <summary>Makes the preferred replicas lead wherever they are in sync, and returns how many did not before.</summary>
    public async Task<int> ElectAsync(ClusterLayout layout)
    {
        int count = FindMisplaced(layout).Count();
        long start = Client.Time.GetTimestamp();
        while (FindMisplaced(layout).FirstOrDefault() is { } misplaced)
        {
            if (Client.Time.GetElapsedTime(start) > Client.Options.Timeout)
            {
                throw new MaintenanceException($"broker {misplaced.Replicas[0]} does not become the leader of {misplaced.Partition}. Run compat cluster health.");
            }

            var request = new ElectLeadersRequest { ElectionType = PreferredElection, TopicPartitions = null, TimeoutMs = Client.RequestTimeoutMs };
            ElectLeadersResponse response = await Client.SendAsync(Destination.Controller, request, context.Cancellation);
            KafkaException.ThrowIfError(response.ErrorCode, "the leaders cannot be elected");
            await context.PauseAsync();
            layout = await ClusterLayout.ReadAsync(Client, context.Cancellation);
        }

        return count;
    }

    public static IEnumerable<PartitionLayout> FindMisplaced(ClusterLayout layout) =>
        layout.Partitions.Where(each => each.Leader != each.Replicas[0] && each.Isr.Contains(each.Replicas[0]));

    private async Task StartAsync(Placement[] changes)
    {
        var request = new AlterPartitionReassignmentsRequest { TimeoutMs = Client.RequestTimeoutMs };
        foreach (IGrouping<string, Placement> topic in changes.GroupBy(each => each.Partition.Topic))
        {
            request.Topics.Add(new() { Name = topic.Key });
            request.Topics[^1].Partitions.AddRange(topic.Select(each =>
                new AlterPartitionReassignmentsRequest.ReassignablePartition { PartitionIndex = each.Partition.Partition, Replicas = each.Replicas }));
        }

        AlterPartitionReassignmentsResponse response = await Client.SendAsync(Destination.Controller, request, context.Cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "the replicas cannot be moved", response.ErrorMessage);
        foreach (var topic in response.Responses)
        {
            if (topic.Partitions.Find(each => each.ErrorCode is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition)) is { } refused)
            {
                throw KafkaException.Of(new TopicPartition(topic.Name, refused.PartitionIndex), refused.ErrorCode, refused.ErrorMessage);
            }
        }
    }

    private async Task<ClusterLayout> WaitAsync(List<Placement> changes, int total)
    {
        Dictionary<TopicPartition, List<int>> wanted = changes.ToDictionary(each => each.Partition, each => each.Replicas);
        long lastMovingAt = Client.Time.GetTimestamp();
        while (true)
        {
            ClusterLayout layout = await ClusterLayout.ReadAsync(Client, context.Cancellation);
            List<PartitionLayout> open =
                [.. layout.Partitions.Where(each => each.IsMoving || (wanted.TryGetValue(each.Partition, out List<int>? replicas) && !replicas.SequenceEqual(each.Replicas)))];
            if (layout.Quorum is null || open.Exists(each => each.IsMoving))
            {
                lastMovingAt = Client.Time.GetTimestamp();
            }
            else if (open.Count == 0)
            {
                return layout;
            }
            else if (Client.Time.GetElapsedTime(lastMovingAt) > Client.Options.Timeout)
            {
                throw new MaintenanceException($"another command has changed the replicas of {open[0].Partition}. Run this one again.");
            }

            if (context.IsProgressDue())
            {
                var health = new ClusterHealth(layout);
                context.Report($"{Math.Max(0, total - open.Count)} of {total} partitions are moved{(health.IsHealthy ? "" : $"; {health.Summary}")}");
            }

            await context.PauseAsync();
        }
    }
}
