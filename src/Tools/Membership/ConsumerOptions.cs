using Compat.Client.Cluster;
using Compat.Client.Reading;

namespace Compat.Tools.Membership;

/// <summary>Kafka's consumer settings. The constructor throws <see cref="FormatException"/> for an invalid one.</summary>
internal sealed class ConsumerOptions(ClientSettings settings, Action<string> warn)
{
    /// <summary>Receives problems that do not end the consumer.</summary>
    public Action<string> Warn => warn;

    /// <summary>Null for a consumer that reads all partitions by itself and commits nothing.</summary>
    public string? GroupId { get; } = settings.Text("group.id");

    public string? InstanceId { get; } = settings.Text("group.instance.id");

    public string? Rack { get; } = settings.Text("client.rack") is { Length: > 0 } rack ? rack : null;

    public bool UsesConsumerProtocol { get; } = settings.Choice("group.protocol", "classic", "consumer") == 1;

    public string? RemoteAssignor { get; } = settings.Text("group.remote.assignor");

    public string[] Assignors { get; } = Assignor.NamesOf(settings.Text("partition.assignment.strategy"));

    public int SessionTimeoutMs { get; } = (int)settings.Number("session.timeout.ms", 45_000);

    public int RebalanceTimeoutMs { get; } = (int)settings.Number("max.poll.interval.ms", 300_000, min: 1);

    public TimeSpan HeartbeatInterval { get; } = settings.Duration("heartbeat.interval.ms", TimeSpan.FromSeconds(3));

    public bool AutoCommit { get; } = settings.Choice("enable.auto.commit", "true", "false") != 1;

    public TimeSpan AutoCommitInterval { get; } = settings.Duration("auto.commit.interval.ms", TimeSpan.FromSeconds(5));

    public int MaxPollRecords { get; } = (int)settings.Number("max.poll.records", 500, min: 1);

    public bool CreatesTopics { get; } = settings.Choice("allow.auto.create.topics", "true", "false") != 1;

    public bool ExcludesInternalTopics { get; } = settings.Choice("exclude.internal.topics", "true", "false") != 1;

    public ReaderOptions Reader { get; set; } = ReaderOptions.From(settings);
}
