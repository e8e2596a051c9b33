using Compat.Tools.Framework;
using Broker = Compat.Wire.Messages.DescribeClusterResponse.DescribeClusterBroker;

namespace Compat.Tools.Partitions;

/// <summary>Spreads partitions over brokers. The leaders take turns, and each follower goes to the least used rack and there to the least loaded broker.</summary>
internal static class ReplicaProposal
{
    public static List<Assignment> Of(List<Assignment> current, List<Broker> brokers, bool usesRacks, Random random)
    {
        if (usesRacks && brokers.Exists(broker => broker.Rack is null) && brokers.Exists(broker => broker.Rack is not null))
        {
            throw new ToolException("Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack information.");
        }

        if (brokers.Count == 0)
        {
            throw new ToolException("All brokers are currently fenced, or have all their log directories cordoned.");
        }

        int count = brokers.Count, first = random.Next(count);
        int[] loads = new int[count];
        for (int i = 0; i < current.Count; i++)
        {
            loads[(first + i) % count]++;
        }

        // A partition that is moving has additional replicas, so the smallest list is the topic's replication factor.
        Dictionary<string, int> factors = current.GroupBy(each => each.Partition.Topic).ToDictionary(topic => topic.Key, topic => topic.Min(each => each.Replicas.Count));
        return [.. current.Select((each, index) => Assignment.InAnyDirectory(each.Partition, Place(index, factors[each.Partition.Topic])))];

        List<int> Place(int index, int factor)
        {
            if (factor > count)
            {
                throw new ToolException(
                    $"The target replication factor of {factor} cannot be reached because only {count} broker(s) are registered or some brokers have all their log directories cordoned.");
            }

            List<int> chosen = [(first + index) % count];
            while (chosen.Count < factor)
            {
                // The start shifts with each round, so that the partitions of one leader have different followers.
                int next = Enumerable.Range(chosen[0] + 1 + (index / count % Math.Max(1, count - 1)), count).Select(each => each % count).Except(chosen)
                    .OrderBy(each => usesRacks ? chosen.Count(other => brokers[other].Rack == brokers[each].Rack) : 0).ThenBy(each => loads[each]).First();
                loads[next]++;
                chosen.Add(next);
            }

            return chosen.ConvertAll(each => brokers[each].BrokerId);
        }
    }
}
