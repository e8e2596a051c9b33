using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Client.Consuming;

/// <summary>The topics that a consumer reads: one by name, or all that match a pattern.</summary>
public sealed class Subscription
{
    private const int RefreshSeconds = 10;
    private const int MissesBeforeWarning = 6;

    private readonly string? _name;
    private readonly Func<string, bool>? _matches;
    private Dictionary<Uuid, string> _namesById = [];
    private long? _refreshedAt;
    private int _misses;

    /// <summary>Subscribes to one topic.</summary>
    public Subscription(string topic) => _name = topic;

    /// <summary>Subscribes to every topic whose name matches.</summary>
    public Subscription(Func<string, bool> matches) => _matches = matches;

    /// <summary>The subscribed topics that exist, sorted by name.</summary>
    public List<TopicMetadata> Topics { get; private set; } = [];

    /// <summary>The names to report to a coordinator. A named topic need not exist yet.</summary>
    public List<string> Names => _name is null ? [.. Topics.Select(topic => topic.Name)] : [_name];

    /// <summary>Whether the named topic does not exist yet.</summary>
    public bool IsWaiting => _name is not null && Topics.Count == 0;

    /// <summary>The name of one of the <see cref="Topics"/>; null for another id.</summary>
    public string? NameOf(Uuid topicId) => _namesById.GetValueOrDefault(topicId);

    /// <summary>Refreshes <see cref="Topics"/> if that is due or forced, and returns whether it did.</summary>
    public async Task<bool> RefreshAsync(KafkaClient client, ConsumerOptions options, bool force, CancellationToken cancellation)
    {
        double maxAgeSeconds = Math.Min(RefreshSeconds, client.Options.MetadataMaxAge.TotalSeconds);
        if (!force && !IsWaiting && _refreshedAt is { } last && client.Time.GetElapsedTime(last).TotalSeconds < maxAgeSeconds)
        {
            return false;
        }

        string[]? names = _name is null ? null : [_name];
        bool create = _name is not null && options.CreatesTopics;
        List<TopicMetadata> topics = await client.RetryAsync(() => client.RefreshOnceAsync(names, create, cancellation), cancellation);
        if (_name is not null && topics is [{ Error: not ErrorCode.None and var error }])
        {
            if (!error.IsRetriable())
            {
                throw KafkaException.Of(new TopicPartition(_name, 0), error);
            }

            // A topic that the broker creates on demand is missing for the first few requests.
            if (++_misses == MissesBeforeWarning)
            {
                options.Warn($"Waiting for topic {_name}: {error.KafkaName()}");
            }
        }

        topics.RemoveAll(topic => topic.Error != ErrorCode.None);
        if (_matches is not null)
        {
            topics.RemoveAll(topic => (topic.IsInternal && options.ExcludesInternalTopics) || !_matches(topic.Name));
        }

        topics.Sort((a, b) => string.CompareOrdinal(a.Name, b.Name));
        Topics = topics;

        // Old brokers report the same empty id for every topic.
        _namesById = topics.DistinctBy(topic => topic.Id).ToDictionary(topic => topic.Id, topic => topic.Name);
        _refreshedAt = client.Time.GetTimestamp();
        return true;
    }
}
