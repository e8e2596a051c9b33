using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Operations.Offsets;

/// <summary>Resets the offsets of a consumer, share or streams group. A dry run only plans.</summary>
public static class OffsetReset
{
    /// <summary>Computes the new offsets, in the order of the partitions. <paramref name="current"/> has the group's offsets.</summary>
    /// <exception cref="KafkaException">The offsets of a partition are not available.</exception>
    public static async Task<List<PartitionReset>> PlanAsync(
        KafkaClient client,
        ResetTarget target,
        IReadOnlyList<TopicPartition> partitions,
        IReadOnlyDictionary<TopicPartition, long> current,
        CancellationToken cancellation = default)
    {
        var starts = await client.RequireOffsetsAsync(partitions, OffsetRequests.Earliest, cancellation: cancellation);

        // The ends are read before the times, so that a fallback to the end skips no record that arrives in between.
        var ends = await client.RequireOffsetsAsync(partitions, OffsetRequests.Latest, cancellation: cancellation);
        Dictionary<TopicPartition, long> atTime = [];
        if (target is ResetTarget.Time time)
        {
            // ListOffsets gives negative timestamps special meanings.
            atTime = await client.RequireOffsetsAsync(partitions, Math.Max(0, time.Ms), cancellation: cancellation);
        }

        List<PartitionReset> plan = [];
        foreach (TopicPartition partition in partitions)
        {
            var unchanged = new PartitionReset(partition, Find(current, partition), starts[partition], ends[partition]);
            plan.Add(Resolve(target, unchanged, Find(atTime, partition)));
        }

        return plan;
    }

    /// <summary>Stores the new offsets of a plan. It needs only the group's id and type.</summary>
    /// <exception cref="KafkaException">The coordinator refuses, for example because the group has members.</exception>
    public static async Task ApplyAsync(
        KafkaClient client, GroupView group, IEnumerable<PartitionReset> plan, CancellationToken cancellation = default)
    {
        List<OffsetView> offsets = [];
        foreach (PartitionReset each in plan)
        {
            if (each.Offset is { } offset)
            {
                offsets.Add(new OffsetView(each.Partition, offset, Lag: null));
            }
        }

        if (offsets.Count > 0)
        {
            await GroupOffsets.StoreAsync(client, group with { Offsets = offsets }, UnknownPartitions.Fail, cancellation);
        }
    }

    private static PartitionReset Resolve(ResetTarget target, PartitionReset reset, long? atTime) => target switch
    {
        ResetTarget.Earliest => reset with { Offset = reset.Start },
        ResetTarget.Latest => reset with { Offset = reset.End },
        ResetTarget.Current => reset with { Offset = reset.Current ?? reset.End },
        ResetTarget.Time => reset with { Offset = atTime ?? reset.End, HasNoLaterRecord = atTime is null },
        ResetTarget.Offset offset => reset.MoveNear(offset.Value),
        ResetTarget.Shift shift when reset.Current is { } from => reset.MoveNear(from + Math.Min(shift.Count, long.MaxValue - from)),
        ResetTarget.Listed list when Find(list.Offsets, reset.Partition) is { } listed => reset.MoveNear(listed),
        _ => reset,
    };

    private static long? Find(IReadOnlyDictionary<TopicPartition, long> offsets, TopicPartition partition) =>
        offsets.TryGetValue(partition, out long offset) && offset >= 0 ? offset : null;
}
