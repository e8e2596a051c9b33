using System.Text;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Consumer;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Consumer.Model;

/// <summary>All that the log says of a shard's consumer groups, as text: a shard that was loaded has the same as the one that wrote the log.</summary>
internal static class Fingerprint
{
    public static string Of(GroupShard shard, bool acrossCompaction = false)
    {
        var text = new StringBuilder();
        foreach (ConsumerGroup group in shard.Groups.Values.OfType<ConsumerGroup>())
        {
            text.AppendLine($"{group.GroupId} {group.Epoch} {group.TargetEpoch} {group.StateName}");
            foreach (ConsumerMember member in group.Members.OrderBy(member => member.MemberId, StringComparer.Ordinal))
            {
                text.AppendLine($"{member.MemberId} {member.InstanceId} {string.Join(',', member.Subscription.Names)} {member.IsClassic} to have {group.TargetOf(member.MemberId)}");

                // A torn leave keeps a member without an assignment. Its epoch is -1 until compaction has removed that assignment, and then 0.
                int epoch = acrossCompaction && member.Holding.Epoch == -1 ? 0 : member.Holding.Epoch;
                text.AppendLine($"  {epoch} {member.Holding.PreviousEpoch} {member.Holding.State} {member.Holding.Assigned} / {member.Holding.Revoking}");
                foreach (PartitionSet<Uuid>.Entry topic in member.Holding.All)
                {
                    text.AppendLine($"  since {string.Join(' ', topic.Partitions.Select(partition => group.Owners.SinceOf(member.MemberId, topic.Key, partition)))}");
                }
            }
        }

        return text.ToString();
    }
}
