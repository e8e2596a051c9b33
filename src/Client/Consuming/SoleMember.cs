using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Client.Consuming;

/// <summary>Owns every partition of a subscription, or one of them, without a group. So it does not wait for a coordinator's rebalance delay.</summary>
public sealed class SoleMember(KafkaClient client, ConsumerOptions options, Subscription subscription, int? partition = null)
    : Member(client, options)
{
    private HashSet<TopicPartition> _owned = [];
    private int _rounds;

    private protected override async Task<TimeSpan> StepAsync(CancellationToken cancellation)
    {
        await subscription.RefreshAsync(Client, Options, force: false, cancellation);
        HashSet<TopicPartition> partitions = partition is { } only
            ? [.. subscription.Topics.Select(each => new TopicPartition(each.Name, only))]
            : [.. subscription.Topics.SelectMany(topic => topic.TopicPartitions())];
        if (!partitions.SetEquals(_owned))
        {
            if (partition is { } wanted && subscription.Topics is [var topic] && !topic.Has(wanted))
            {
                Options.Warn($"Waiting for partition {wanted}: topic {topic.Name} has {topic.Partitions.Count} partition(s)");
            }

            _owned = partitions;
            await AssignAsync(new Assignment(partitions), cancellation);
        }

        return Client.Options.Backoff.After(++_rounds);
    }
}
