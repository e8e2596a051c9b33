using Compat.Brokers.Views;
using Compat.Operations.Offsets;
using static Compat.Wire.Messages.CountBacklogsRequest;
using static Compat.Wire.Messages.CountBacklogsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>A partition's reset in readable records. Offsets stand in where the leader has no exact count.</summary>
/// <param name="Reset">The reset.</param>
/// <param name="Skipped">The records that the group skips; negative if it reads them again. Without an offset, they count from the start.</param>
/// <param name="Lag">The lag after the reset; null if it sets no offset.</param>
internal sealed record CountedReset(PartitionReset Reset, long Skipped, long? Lag)
{
    public static async Task<List<CountedReset>> CountAsync(BrokerView view, List<PartitionReset> plan)
    {
        List<BacklogPosition> before = plan.ConvertAll(reset => PositionOf(reset, reset.Current ?? reset.Start));
        List<BacklogPosition> after = plan.ConvertAll(reset => PositionOf(reset, reset.Offset));
        Dictionary<BacklogPosition, Backlog> counts = await view.CountBacklogsAsync(before.Concat(after));
        return [.. plan.Select((reset, i) => Count(reset, counts.GetValueOrDefault(before[i]), counts.GetValueOrDefault(after[i])))];
    }

    private static BacklogPosition PositionOf(PartitionReset reset, long? offset) =>
        new() { Topic = reset.Partition.Topic, Partition = reset.Partition.Partition, Offset = offset ?? reset.End };

    private static CountedReset Count(PartitionReset reset, Backlog? before, Backlog? after)
    {
        if (reset.Offset is null || before is not { IsEstimate: false } || after is not { IsEstimate: false } || before.End != after.End)
        {
            return new CountedReset(reset, (reset with { Current = reset.Current ?? reset.Start }).Distance, reset.End - reset.Offset);
        }

        return new CountedReset(reset, before.Records - after.Records, after.Records);
    }
}
