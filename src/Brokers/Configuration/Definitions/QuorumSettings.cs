using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Brokers.Configuration.Definitions.DefinitionRules;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>The metadata log and its controllers.</summary>
internal static class QuorumSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Metadata";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        List("controller.listener.names", null, ListOf(false, false), "Names of the listeners for connections between controllers.").Required(),
        List("controller.quorum.voters", "", QuorumVoters, "The voters of the metadata quorum as id@host:port."),
        List("controller.quorum.bootstrap.servers", "", BootstrapServers, "Addresses used to discover the metadata quorum."),
        Int("controller.quorum.election.timeout.ms", "1000", AtLeast(0), "Minimum time in milliseconds that a voter without a leader waits before it starts an election."),
        Int("controller.quorum.fetch.timeout.ms", "2000", AtLeast(0), "Time in milliseconds without a successful fetch before a voter starts an election or a leader resigns."),
        Int("controller.quorum.election.backoff.max.ms", "1000", AtLeast(0), "Maximum backoff in milliseconds between elections."),
        Int("controller.quorum.append.linger.ms", "25", AtLeast(0), "Time in milliseconds that the leader batches metadata records before it writes them.").WithoutEffect(Reasons.NoLingerOfMetadata),
        Int("controller.quorum.request.timeout.ms", "2000", AtLeast(0), "Timeout in milliseconds for a request between controllers."),
        Int("controller.quorum.retry.backoff.ms", "20", AtLeast(0), "Backoff in milliseconds before a failed request between controllers is retried."),
        Bool("controller.quorum.auto.join.enable", "false", "Whether a non-voting controller automatically asks to become a voter."),
        Int("controller.quorum.fetch.snapshot.max.bytes", "1048576", AtLeast(1), "Maximum bytes per fetch of a metadata snapshot."),
        Int("controller.quorum.fetch.max.bytes", "1048576", AtLeast(1), "Maximum bytes per fetch of the metadata log."),
        Text("sasl.mechanism.controller.protocol", "GSSAPI", null, "SASL mechanism that a node uses to authenticate to a controller."),
        Int("initial.broker.registration.timeout.ms", "60000", null, "Timeout in milliseconds for a broker's registration at startup."),
        Int("broker.heartbeat.interval.ms", "2000", null, "Interval in milliseconds between broker heartbeats."),
        Int("broker.session.timeout.ms", "9000", null, "Time in milliseconds without a heartbeat after which the controller fences a broker."),
        Long("controller.performance.sample.period.ms", "60000", AtLeast(100), "Interval in milliseconds between reports of controller event durations.").Internal().WithoutEffect(Reasons.ControllerTimes),
        Long("controller.performance.always.log.threshold.ms", "2000", AtLeast(0), "Duration in milliseconds above which a controller event is logged immediately.").Internal().WithoutEffect(Reasons.ControllerTimes),
        Text("metadata.log.dir", null, null, "Directory for the metadata log. If not set, the first log directory is used."),
        Long("metadata.log.max.record.bytes.between.snapshots", "20971520", AtLeast(1), "Bytes of metadata records after which a snapshot is written."),
        Long("metadata.log.max.snapshot.interval.ms", "3600000", AtLeast(0), "Time in milliseconds after which a snapshot is written if the metadata has changed; 0 disables time-based snapshots."),
        Int("metadata.log.segment.bytes", "1073741824", AtLeast(8388608), "Size in bytes at which a segment of the metadata log is closed."),
        Long("metadata.log.segment.ms", "604800000", null, "Age in milliseconds at which a segment of the metadata log is closed."),
        Long("metadata.max.retention.bytes", "104857600", null, "Total size in bytes of the metadata log and snapshots above which old segments and snapshots are deleted."),
        Long("metadata.max.retention.ms", "604800000", null, "Age in milliseconds after which metadata log segments and snapshots are deleted."),
        Int("metadata.max.idle.interval.ms", "500", AtLeast(0), "Interval in milliseconds between no-op records from an idle controller; 0 disables them.").WithoutEffect(Reasons.NoIdleRecords),
        Int("internal.metadata.log.segment.bytes", null, null, "Overrides metadata.log.segment.bytes. For tests only.").Internal(),
        Int("internal.metadata.max.batch.size.in.bytes", "8388608", null, "Maximum batch size in bytes of the metadata log. For tests only.").Internal().WithoutEffect(Reasons.ForTests),
        Long("internal.metadata.delete.delay.millis", "60000", null, "Delay in milliseconds before a metadata file is deleted. For tests only.").Internal().WithoutEffect(Reasons.ForTests),
    ];
}
