using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing;

/// <summary>Unique topic and group names for one test on a shared cluster. Disposing the scope deletes those topics and groups.</summary>
public sealed class KafkaScope : IAsyncDisposable
{
    private const int IdLength = 8;

    private readonly TestKafka _kafka;
    private readonly string _suffix;

    internal KafkaScope(TestKafka kafka, Uuid id)
    {
        _kafka = kafka;

        // Only letters and digits, which are valid in every kind of name.
        _suffix = "." + string.Concat(id.ToString().Where(char.IsAsciiLetterOrDigit).Take(IdLength));
        kafka.Consumers.Inputs.AddScope(_suffix);
    }

    /// <summary>The addresses for a client's <c>bootstrap.servers</c>: those of the shared Kafka.</summary>
    public string BootstrapServers => _kafka.BootstrapServers;

    /// <summary>This test's own name for a topic, a group, a <c>transactional.id</c> or a <c>client.id</c>.</summary>
    public string Name(string name) => name + _suffix;

    /// <summary>This test's own topic.</summary>
    public KafkaTopic Topic(string name) => _kafka.Topic(Name(name));

    /// <summary>This test's own consumer group. It knows this test's own topics by their short names, and shared ones as well.</summary>
    public KafkaGroup Group(string name) => new(_kafka, Name(name), TopicOf);

    /// <summary>Creates a topic of this test's own.</summary>
    /// <inheritdoc cref="TestKafka.CreateTopicAsync"/>
    public Task CreateTopicAsync(string name, int partitions = 1, int? replicas = null, IReadOnlyDictionary<string, string>? settings = null) =>
        _kafka.CreateTopicAsync(Name(name), partitions, replicas, settings);

    /// <summary>Deletes the topics and groups. They stay if no broker is running.</summary>
    public async ValueTask DisposeAsync()
    {
        // The cleanup must not throw, because that would hide the cause of a failed test.
        if (_kafka.Client.IsDisposed || _kafka.Client.LatestImage is not { } metadata)
        {
            return;
        }

        KafkaClient client = _kafka.Client.Requests;
        string[] topics = [.. metadata.Topics.ByName.Keys.Where(IsOwn)];
        if (topics.Length > 0)
        {
            await client.DeleteTopicsAsync(topics);
        }

        foreach (KafkaBroker broker in _kafka.Brokers.Where(broker => broker.Awake is not null))
        {
            List<string> groups = [.. (await broker.Broker.Parts.Groups.SnapshotAsync()).Groups.Select(group => group.GroupId).Where(IsOwn)];
            if (groups.Count > 0)
            {
                // A group that still has members stays. Its name is unique, so it affects no other test.
                using PeerResult<DeleteGroupsResponse> answer = await client.TrySendAsync(broker.Id, client.Request(new DeleteGroupsRequest { GroupsNames = groups }));
            }
        }
    }

    private string TopicOf(string name)
    {
        bool isShared = _kafka.Client.LatestImage is { } metadata && metadata.Topics.TryGet(name, out _) && !metadata.Topics.TryGet(Name(name), out _);
        return isShared || IsOwn(name) ? name : Name(name);
    }

    // Kafka Streams and others derive topic names by appending to an application.id or a topic.
    private bool IsOwn(string name) => name.Contains(_suffix, StringComparison.Ordinal);
}
