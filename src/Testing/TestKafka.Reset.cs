using Compat.Brokers.Configuration;
using Compat.Client.Admin;
using Compat.Replication.Metadata;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>The cleanup between tests that share a cluster.</summary>
public sealed partial class TestKafka
{
    private bool _hadTrafficBeforeReset;

    /// <summary>Whether any client has used the brokers or the schema registry.</summary>
    internal bool HasHadClients => _hadTrafficBeforeReset || Traffic.Count > 0 || _registry.IsUsed;

    /// <summary>
    /// Prepares the cluster for the next test while the application keeps running. It removes all faults, repairs and starts all
    /// brokers, sets the clock back, empties the topics, deletes groups without members, clears <see cref="Traffic"/> and reports the
    /// <see cref="Warnings"/>. Topics, schemas and group members stay, and offsets do not start again at 0.
    /// </summary>
    /// <param name="keep">The topics that keep their records.</param>
    /// <exception cref="ArgumentException">One of these topics does not exist.</exception>
    /// <exception cref="KafkaAssertionException">The reset is complete, but a strict cluster has warnings.</exception>
    public async Task ResetAsync(params string[] keep)
    {
        await CleanUpAsync(keep);
        ReportWarnings();
    }

    /// <summary>
    /// Deletes a topic's records, also if it is compacted. A transaction in it that stays open for 2 seconds is aborted.
    /// </summary>
    /// <exception cref="ArgumentException">The topic does not exist, or is internal.</exception>
    public async Task EmptyTopicAsync(string name) => await new TopicEmptier(this, [FindUserTopic(name)]).EmptyAsync();

    /// <summary>Deletes a topic. A running client may create it again.</summary>
    /// <exception cref="ArgumentException">The topic does not exist, or is internal.</exception>
    /// <exception cref="InvalidOperationException">The brokers refuse, as with <c>delete.topic.enable=false</c>.</exception>
    public async Task DeleteTopicAsync(string name)
    {
        Uuid id = FindUserTopic(name).Id;
        if (await Client.Requests.DeleteTopicsAsync([name]) is [{ ErrorCode: not ErrorCode.None } refusal])
        {
            throw new InvalidOperationException($"Topic {name} cannot be deleted: {refusal.ErrorMessage ?? refusal.ErrorCode.Message()}");
        }

        await Patience.RetryAsync(() => Task.FromResult(Brokers.Any(HasTopic) ? $"A broker still has topic {name}" : null));

        bool HasTopic(KafkaBroker broker) => broker is { Awake: { } awake, IsIsolated: false } && awake.Parts.Image.Topics.TryGet(id, out _);
    }

    /// <summary><see cref="ResetAsync"/> without the report of the warnings.</summary>
    internal async Task CleanUpAsync(IReadOnlyCollection<string> keep)
    {
        CollectWarnings();
        Faults.Clear();
        await RepairBrokersAsync();
        TopicImage[] kept = [.. keep.Select(FindUserTopic)];
        TopicImage[] emptied = [.. Client.Image.Topics.ById.Values.Where(IsOfUser).ExceptBy(kept.Select(topic => topic.Id), topic => topic.Id)];
        await new TopicEmptier(this, emptied).EmptyAsync();
        await RunningGroups.DeleteEmptyAsync(this, keep);
        RunningGroups groups = await RunningGroups.FindAsync(this);
        await groups.WaitUntilReadingAsync();
        _hadTrafficBeforeReset = HasHadClients;
        TrafficLog.Clear();
    }

    private static bool IsOfUser(TopicImage topic) => !topic.IsInternal && topic.Name != SchemasTopic.Name;

    private TopicImage FindUserTopic(string name)
    {
        TopicsImage topics = Client.Image.Topics;
        if (!topics.TryGet(name, out TopicImage? topic))
        {
            throw new ArgumentException(Report.NoPartition(topics, name, partition: 0), nameof(name));
        }

        return IsOfUser(topic) ? topic : throw new ArgumentException($"{name} is an internal topic.", nameof(name));
    }

    private async Task RepairBrokersAsync()
    {
        foreach (KafkaBroker broker in Brokers)
        {
            broker.RepairDisk();
            broker.Rejoin();
            broker.Process?.Resume();
        }

        // A running broker has deadlines that depend on the date.
        await Task.WhenAll(Brokers.Where(broker => broker.HasOfflineDisk || Clock.Ahead > TimeSpan.Zero).Select(broker => broker.KillAsync()));
        Clock.Ahead = TimeSpan.Zero;
        await Task.WhenAll(Brokers.Where(broker => !broker.IsRunning).Select(broker => broker.StartAsync(Disposing)));
        await Patience.RetryAsync(() => Task.FromResult(Brokers.All(SeesHealthyCluster) ? null : "A broker has not caught up"));

        static bool SeesHealthyCluster(KafkaBroker broker)
        {
            MetadataImage image = broker.Broker.Parts.Image;
            return image.Cluster.Brokers.Values.All(other => !other.Fenced)
                && image.Topics.ById.Values.SelectMany(topic => topic.Partitions).All(each => each.Isr.Length == each.Replicas.Length);
        }
    }
}
