using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>Gives all members equal partition counts, across topics. Among such assignments it prefers rack-local reads, and then the fewest moved partitions.</summary>
internal sealed class UniformAssignor : IPartitionAssignor
{
    /// <inheritdoc/>
    public string Name => "uniform";

    /// <inheritdoc/>
    public Dictionary<string, PartitionSet<Uuid>> Assign(IReadOnlyCollection<MemberSpec> group, ITopicDescriptions topics)
    {
        var table = new AssignmentTable(group, topics);
        if (table.Owners.Length == 0)
        {
            return table.ToAssignment();
        }

        var racks = RackMap.Of(table, topics);
        int[] loads = table.Loads();
        if (table.HasEqualSubscriptions)
        {
            new EqualShares(table, racks, loads).Balance();
        }
        else
        {
            new MixedShares(table, loads).Balance();
        }

        if (racks is not null)
        {
            // Partitions of different topics can only be exchanged if both members read both.
            foreach (AssignmentTable.Topic[] exchangeable in table.HasEqualSubscriptions ? [table.Topics] : table.Topics.Select(topic => new[] { topic }))
            {
                new RackPlacement(table, racks, loads, exchangeable, table.HasEqualSubscriptions).Improve();
            }
        }

        return table.ToAssignment();
    }
}
