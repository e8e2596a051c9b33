using Compat.Client.Cluster;
using Compat.Client.Reading;

namespace Compat.Client.Consuming;

/// <summary>Kafka's consumer settings. The constructor throws <see cref="FormatException"/> for an invalid one.</summary>
public sealed class ConsumerOptions(ClientSettings settings, Action<string> warn)
{
    /// <summary>Receives problems that do not end the consumer.</summary>
    public Action<string> Warn => warn;

    /// <summary>Null for a consumer that reads all partitions by itself and commits nothing.</summary>
    public string? GroupId { get; } = settings.Text("group.id");

    /// <summary><c>group.instance.id</c>.</summary>
    public string? InstanceId { get; } = settings.Text("group.instance.id");

    /// <summary><c>client.rack</c>.</summary>
    public string? Rack { get; } = settings.Text("client.rack") is { Length: > 0 } rack ? rack : null;

    /// <summary><c>group.protocol</c>.</summary>
    public bool UsesConsumerProtocol { get; } = settings.Choice("group.protocol", "classic", "consumer") == 1;

    /// <summary><c>group.remote.assignor</c>.</summary>
    public string? RemoteAssignor { get; } = settings.Text("group.remote.assignor");

    /// <summary><c>partition.assignment.strategy</c>.</summary>
    public string[] Assignors { get; } = Assignor.NamesOf(settings.Text("partition.assignment.strategy"));

    /// <summary><c>session.timeout.ms</c>.</summary>
    public int SessionTimeoutMs { get; } = (int)settings.Number("session.timeout.ms", 45_000);

    /// <summary><c>max.poll.interval.ms</c>.</summary>
    public int RebalanceTimeoutMs { get; } = (int)settings.Number("max.poll.interval.ms", 300_000, min: 1);

    /// <summary><c>heartbeat.interval.ms</c>.</summary>
    public TimeSpan HeartbeatInterval { get; } = settings.Duration("heartbeat.interval.ms", TimeSpan.FromSeconds(3));

    /// <summary><c>enable.auto.commit</c>.</summary>
    public bool AutoCommit { get; } = settings.Choice("enable.auto.commit", "true", "false") != 1;

    /// <summary><c>auto.commit.interval.ms</c>.</summary>
    public TimeSpan AutoCommitInterval { get; } = settings.Duration("auto.commit.interval.ms", TimeSpan.FromSeconds(5));

    /// <summary><c>max.poll.records</c>.</summary>
    public int MaxPollRecords { get; } = (int)settings.Number("max.poll.records", 500, min: 1);

    /// <summary><c>allow.auto.create.topics</c>.</summary>
    public bool CreatesTopics { get; } = settings.Choice("allow.auto.create.topics", "true", "false") != 1;

    /// <summary><c>exclude.internal.topics</c>.</summary>
    public bool ExcludesInternalTopics { get; } = settings.Choice("exclude.internal.topics", "true", "false") != 1;

    /// <summary>The settings for fetches.</summary>
    public ReaderOptions Reader { get; set; } = ReaderOptions.From(settings);
}
