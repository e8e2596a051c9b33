using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>
/// Gives all members equally many partitions, whatever their topics. Among such assignments it prefers those in which members read from replicas in their own
/// rack, and among these the one that moves the fewest partitions.
/// </summary>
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
