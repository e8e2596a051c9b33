using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Maintenance;

/// <summary>A cluster's layout with what its brokers store. It is refused if ACLs hide a topic, because no result would be complete.</summary>
/// <param name="Layout">The layout.</param>
/// <param name="Sizes">The bytes of each partition's largest replica.</param>
/// <param name="Cordoned">The brokers that take no new replicas.</param>
internal sealed record ClusterSurvey(ClusterLayout Layout, IReadOnlyDictionary<TopicPartition, long> Sizes, IReadOnlySet<int> Cordoned)
{
    /// <summary>The brokers that can get a replica.</summary>
    public List<BrokerLayout> Receivers => [.. Layout.Running.Where(broker => !Cordoned.Contains(broker.Id))];

    public static async Task<ClusterSurvey> ReadAsync(KafkaClient client, CancellationToken cancellation)
    {
        ClusterLayout layout = await ClusterLayout.ReadAsync(client, cancellation);
        Dictionary<TopicPartition, long> sizes = [];
        HashSet<int> cordoned = [];

        // Without a controller, the list of running brokers is out of date.
        foreach (BrokerLayout broker in layout.Quorum is null ? [] : layout.Running)
        {
            DescribeLogDirsResponse response = await client.SendAsync(new Destination.Broker(broker.Id), new DescribeLogDirsRequest { Topics = null }, cancellation);
            KafkaException.ThrowIfError(response.ErrorCode, $"the log directories of broker {broker.Id}");
            if (response.Results.TrueForAll(directory => directory.IsCordoned || directory.ErrorCode != ErrorCode.None))
            {
                cordoned.Add(broker.Id);
            }

            foreach (DescribeLogDirsResponse.DescribeLogDirsTopic topic in response.Results.SelectMany(directory => directory.Topics))
            {
                foreach (DescribeLogDirsResponse.DescribeLogDirsPartition replica in topic.Partitions)
                {
                    var partition = new TopicPartition(topic.Name, replica.PartitionIndex);
                    sizes[partition] = Math.Max(sizes.GetValueOrDefault(partition), replica.PartitionSize);
                }
            }
        }

        string[] unlisted = [.. sizes.Keys.Select(partition => partition.Topic).Except(layout.Partitions.Select(each => each.Partition.Topic))];
        if (unlisted.Length > 0 && (await client.DescribeTopicsAsync(unlisted, cancellation)).Exists(topic => topic.Error == ErrorCode.TopicAuthorizationFailed))
        {
            throw new MaintenanceException("ACLs hide some topics from this user. Use a user with the right Describe on all topics.");
        }

        return new ClusterSurvey(layout, sizes, cordoned);
    }

    /// <exception cref="MaintenanceException">The cluster has a problem that matters here.</exception>
    public void Require(Func<HealthProblem, bool> matters)
    {
        if (new ClusterHealth(Layout).Problems.FirstOrDefault(matters) is { } problem)
        {
            throw new MaintenanceException($"{problem.Message}. {problem.Remedy}");
        }
    }
}
