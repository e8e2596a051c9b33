using Compat.Coordination.Groups.Assignors;
using Compat.Security.Configuration;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

namespace Compat.Brokers.Configuration;

/// <summary>The broker and group settings of Kafka that have no effect here or allow only their default, grouped by reason.</summary>
internal static class UnusedSettings
{
    public static void Declare(SettingReader read)
    {
        DeclareRuntime(read);
        DeclareCluster(read);
        DeclareCoordinators(read);
        DeclareSecurity(read);
        DeclareRemoteStorage(read);
        DeclareRefused(read);
    }

    private static void DeclareRuntime(SettingReader read)
    {
        SettingReader unused = read.WithoutEffect("the number of threads depends on the number of processors");
        unused.ClusterWide.ThreadCount.Int("num.io.threads", 8, AtLeast(1), "Number of threads that handle requests in Apache Kafka.");
        unused.ClusterWide.ThreadCount.Int("num.network.threads", 3, AtLeast(1), "Number of threads per listener that read requests and write responses in Apache Kafka.");
        unused.ClusterWide.ThreadCount.Int("background.threads", 10, AtLeast(1), "Number of threads for background work in Apache Kafka.");
        unused.Int("group.coordinator.threads", 4, AtLeast(1), "Number of threads of the group coordinator in Apache Kafka.");
        unused.Int("group.coordinator.background.threads", 2, AtLeast(1), "Number of background threads of the group coordinator in Apache Kafka.");
        unused.Int("share.coordinator.threads", 1, AtLeast(1), "Number of threads of the share coordinator in Apache Kafka.");

        unused = read.WithoutEffect("replicas are moved one at a time");
        unused.IntIfSet("num.replica.alter.log.dirs.threads", null, null, "Number of threads that move replicas between log directories in Apache Kafka.");

        unused = read.WithoutEffect("the broker starts further connection attempts in parallel until the request times out");
        unused.Long("socket.connection.setup.timeout.ms", 10_000, null, "Timeout in milliseconds for connecting to another broker.");
        unused.Long("socket.connection.setup.timeout.max.ms", 30_000, null, "Upper limit in milliseconds for the connection timeout, which grows after each failure.");

        unused = read.WithoutEffect("this broker has no unstable versions");
        unused.Internal.Bool("unstable.api.versions.enable", false, "Whether API versions still in development are offered.");
        unused.Internal.Bool("unstable.feature.versions.enable", false, "Whether feature versions still in development are offered.");

        unused = read.WithoutEffect("startup has no timeout");
        unused.Internal.Long("server.max.startup.time.ms", long.MaxValue, AtLeast(0), "Timeout in milliseconds for startup.");

        unused = read.WithoutEffect("listeners open after the metadata, including ACLs, is loaded");
        unused.List("early.start.listeners", null, ListOf(true, true), "Listeners that open before authorization is ready.");

        unused = read.WithoutEffect("requests do not wait in a queue");
        unused.Int("queued.max.requests", 500, AtLeast(1), "Number of queued requests at which the broker stops reading new requests.");

        unused = read.WithoutEffect("completed requests are removed immediately");
        unused.Int("fetch.purgatory.purge.interval.requests", 1000, null, "Number of requests after which Apache Kafka purges completed fetches from its purgatory.");
        unused.Int("producer.purgatory.purge.interval.requests", 1000, null, "Number of requests after which Apache Kafka purges completed produce requests from its purgatory.");
        unused.Int("delete.records.purgatory.purge.interval.requests", 1, null, "Number of requests after which Apache Kafka purges completed DeleteRecords requests from its purgatory.");
        unused.Int("share.fetch.purgatory.purge.interval.requests", 1000, null, "Number of requests after which Apache Kafka purges completed share fetches from its purgatory.");

        unused = read.WithoutEffect("metrics are exported to Prometheus, which computes rates itself");
        unused.Int("metrics.num.samples", 2, AtLeast(1), "Number of samples used to compute a rate.");
        unused.Long("metrics.sample.window.ms", 30_000, AtLeast(1), "Length in milliseconds of a metrics sample.");
        unused.Text("metrics.recording.level", "INFO", null, "Level of detail of metrics.");
        unused.Int("kafka.metrics.polling.interval.secs", 10, AtLeast(1), "Reporting interval in seconds for kafka.metrics.reporters.");

        unused = read.WithoutEffect("Java classes are not loaded");
        unused.ClusterWide.List("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter", ListOf(true, false), "Classes that report metrics. This broker serves /metrics on metrics.port instead.");
        unused.List("kafka.metrics.reporters", "", ListOf(true, false), "Classes that report Kafka's legacy metrics.");
        unused.Internal.Text("group.share.persister.class.name", "org.apache.kafka.server.share.persister.DefaultStatePersister", null, "Class that stores the state of share groups.");
        unused.Internal.Text("group.share.dlq.manager.class.name", "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager", null, "Class that writes undeliverable records.");
        unused.Class("group.streams.topology.description.plugin.class", null, null, "Class that stores descriptions of topologies.");
    }

    private static void DeclareCluster(SettingReader read)
    {
        SettingReader unused = read.WithoutEffect("metadata records are written immediately, and one flush covers all pending records");
        unused.Int("controller.quorum.append.linger.ms", 25, AtLeast(0), "Time in milliseconds that the leader batches metadata records before it writes them.");

        unused = read.WithoutEffect("controller events are not timed");
        unused.Internal.Long("controller.performance.sample.period.ms", 60_000, AtLeast(100), "Interval in milliseconds between reports of controller event durations.");
        unused.Internal.Long("controller.performance.always.log.threshold.ms", 2000, AtLeast(0), "Duration in milliseconds above which a controller event is logged immediately.");

        unused = read.WithoutEffect("an idle controller writes nothing");
        unused.Int("metadata.max.idle.interval.ms", 500, AtLeast(0), "Interval in milliseconds between no-op records from an idle controller; 0 disables them.");

        unused = read.WithoutEffect("only Apache Kafka's tests use it");
        unused.Internal.Int("internal.metadata.max.batch.size.in.bytes", 8_388_608, null, "Maximum batch size in bytes of the metadata log. For tests only.");
        unused.Internal.Long("internal.metadata.delete.delay.millis", 60_000, null, "Delay in milliseconds before a metadata file is deleted. For tests only.");

        unused = read.WithoutEffect("each request to the controller has its own timeout");
        unused.Int("controller.socket.timeout.ms", 30_000, null, "Socket timeout in milliseconds for connections between controller and broker.");

        unused = read.WithoutEffect("connections between brokers also use socket.receive.buffer.bytes");
        unused.Int("replica.socket.receive.buffer.bytes", 65_536, null, "Receive buffer in bytes of a follower's connection.");

        unused = read.WithoutEffect("moves are throttled after each chunk, without sampling");
        unused.Int("alter.log.dirs.replication.quota.window.num", 11, AtLeast(1), "Number of samples kept for throttles on moves between log directories.");
        unused.Int("alter.log.dirs.replication.quota.window.size.seconds", 1, AtLeast(1), "Length in seconds of a throttle sample for moves between log directories.");
    }

    private static void DeclareCoordinators(SettingReader read)
    {
        SettingReader unused = read.WithoutEffect("coordinator records are written immediately");
        unused.Int("group.coordinator.append.linger.ms", -1, AtLeast(-1), "Time in milliseconds that the coordinator batches records before it writes them; -1 adapts to the load.");
        unused.Int("share.coordinator.append.linger.ms", -1, AtLeast(-1), "Time in milliseconds that the share coordinator batches records before it writes them.");

        unused = read.WithoutEffect("buffers come from a shared pool");
        unused.ClusterWide.Int("group.coordinator.cached.buffer.max.bytes", 1_048_588, AtLeast(524288), "Maximum size in bytes of a buffer that the coordinator keeps for reuse.");
        unused.ClusterWide.Int("share.coordinator.cached.buffer.max.bytes", 1_048_588, AtLeast(524288), "Maximum size in bytes of a buffer that the share coordinator keeps for reuse.");

        unused = read.WithoutEffect("logs are read in fixed-size chunks");
        unused.Int("offsets.load.buffer.size", 5_242_880, AtLeast(1), "Read buffer size in bytes for loading a partition of the offsets topic.");
        unused.Int("transaction.state.log.load.buffer.size", 5_242_880, AtLeast(1), "Read buffer size in bytes for loading transaction state.");
        unused.Int("share.coordinator.load.buffer.size", 5_242_880, AtLeast(1), "Read buffer size in bytes for loading share state.");

        unused = read.WithoutEffect("an assignment takes a few milliseconds and is computed immediately");
        unused.ClusterWide.Internal.PerGroup().Bool("group.consumer.assignor.offload.enable", true, "Whether assignments are computed in the background.");
        unused.ClusterWide.Internal.PerGroup().Bool("group.share.assignor.offload.enable", true, "Whether assignments are computed in the background.");
        unused.ClusterWide.Internal.PerGroup().Bool("group.streams.assignor.offload.enable", true, "Whether assignments are computed in the background.");

        unused = read.WithoutEffect("patterns are resolved whenever topics change");
        unused.Internal.Int("group.consumer.regex.refresh.interval.ms", 600_000, AtLeast(10000), "Interval in milliseconds between refreshes of regular-expression subscriptions.");

        unused = read.WithoutEffect("a transaction is aborted as soon as it times out");
        unused.Int("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10_000, AtLeast(1), "Interval in milliseconds between checks for timed-out transactions.");

        unused = read.WithoutEffect("transactions with an external coordinator are not supported");
        unused.Bool("transaction.two.phase.commit.enable", false, "Whether an external coordinator may take part in a transaction.");

        unused = read.WithoutEffect("share groups have one assignor");
        unused.List("group.share.assignors", "simple", ListOf(false, false), "The assignor of share groups.");

        unused = read.WithoutEffect("initialization is retried with increasing backoff until it succeeds");
        unused.Internal.Int("group.share.initialize.retry.interval.ms", 30_000, AtLeast(1), "Interval in milliseconds between attempts to initialize a group's state.");

        unused = read.WithoutEffect("an idle partition gets a new snapshot when the log has grown past its last snapshot");
        unused.Internal.Int("share.coordinator.cold.partition.snapshot.interval.ms", 300_000, AtLeast(1), "Interval in milliseconds between snapshots of idle share partitions.");

        unused = read.WithoutEffect("sticky is the only task assignor");
        unused.List("group.streams.assignors", "sticky", AssignorNames.Streams.Rule, "Available task assignors. The first is the default.");
        unused.Group(new ConfigSynonym("group.streams.assignors", IsFirstOfList: true)).Text("streams.assignor.name", null, null, "Task assignor of the group, from group.streams.assignors. The default is the first in that list.");
    }

    private static void DeclareSecurity(SettingReader read)
    {
        SettingReader unused = read.WithoutEffect("TLS is provided by .NET and the operating system, not by Java");
        unused.Text("security.providers", null, null, "Classes that create Java security providers.");
        unused.PerBroker.Text("ssl.provider", null, null, "Java security provider for TLS.");
        unused.PerBroker.Text("ssl.keymanager.algorithm", "SunX509", null, "Algorithm of the Java key manager.");
        unused.PerBroker.Text("ssl.trustmanager.algorithm", "PKIX", null, "Algorithm of the Java trust manager.");
        unused.PerBroker.Text("ssl.secure.random.implementation", null, null, "Java random number generator for TLS.");

        unused = read.WithoutEffect("a new certificate is accepted regardless of its names");
        unused.Bool("ssl.allow.dn.changes", false, "Whether a new certificate may have a different distinguished name.");
        unused.Bool("ssl.allow.san.changes", false, "Whether a new certificate may have different subject alternative names.");

        // Strimzi's class adds the token to the principal, and only Strimzi's authorizers read it.
        const string Builder = "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder";
        unused = read.WithoutEffect("Kafka's default class and Strimzi's OAuthKafkaPrincipalBuilder give the same principals, and other classes are refused");
        unused.PerBroker.Class(
            "principal.builder.class", Builder, SecuritySettings.OneClass(Builder, "io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder"), "Class that determines the principal of a connection.");

        unused = read.WithoutEffect("ssl.enabled.protocols selects the TLS versions");
        unused.PerBroker.Text("ssl.protocol", "TLSv1.3", null, "TLS version used to create TLS contexts.");

        unused = read.WithoutEffect("a node gets Kerberos tickets from its keytab when it needs them");
        unused.PerBroker.Text("sasl.kerberos.kinit.cmd", "/usr/bin/kinit", null, "Path of the kinit command.");
        unused.PerBroker.Number("sasl.kerberos.ticket.renew.window.factor", 0.8, null, "Fraction of a ticket's lifetime after which it is renewed.");
        unused.PerBroker.Number("sasl.kerberos.ticket.renew.jitter", 0.05, null, "Random jitter applied to sasl.kerberos.ticket.renew.window.factor.");
        unused.PerBroker.Long("sasl.kerberos.min.time.before.relogin", 60_000, null, "Time in milliseconds between attempts to renew a ticket.");
    }

    private static void DeclareRemoteStorage(SettingReader read)
    {
        SettingReader unused = read.WithoutEffect("remote storage is not supported");
        unused.ClusterWide.Bool("follower.fetch.last.tiered.offset.enable", false, "Whether an empty follower starts after the last offset in remote storage.");
        unused.Text("remote.log.storage.manager.impl.prefix", "rsm.config.", NotEmpty(), "Prefix of settings passed on to the storage plugin.");
        unused.Text("remote.log.metadata.manager.impl.prefix", "rlmm.config.", NotEmpty(), "Prefix of settings passed on to the metadata plugin.");
        unused.Text("remote.log.storage.manager.class.name", null, NotEmpty(), "Class of the storage plugin.");
        unused.Text("remote.log.storage.manager.class.path", null, null, "Class path of the storage plugin.");
        unused.Text("remote.log.metadata.manager.class.name", "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager", NotEmpty(), "Class of the metadata plugin.");
        unused.Text("remote.log.metadata.manager.class.path", null, null, "Class path of the metadata plugin.");
        unused.Text("remote.log.metadata.manager.listener.name", null, NotEmpty(), "Listener the metadata plugin connects to.");
        unused.Int("remote.log.metadata.custom.metadata.max.bytes", 128, AtLeast(0), "Maximum size in bytes of the metadata that a plugin stores with a segment.");
        unused.ClusterWide.Long("remote.log.index.file.cache.total.size.bytes", 1_073_741_824, AtLeast(1), "Disk space in bytes for caching indexes from remote storage.");
        unused.Internal.Long("remote.log.index.file.cache.ttl.ms", 900_000, AtLeast(-1), "Time in milliseconds that an unused remote index stays cached.");
        unused.Int("remote.log.manager.thread.pool.size", 2, AtLeast(1), "Older name of remote.log.manager.follower.thread.pool.size.");
        unused.ClusterWide.ThreadCount.Int("remote.log.manager.copier.thread.pool.size", 10, AtLeast(1), "Number of threads that copy segments.");
        unused.ClusterWide.ThreadCount.Int("remote.log.manager.expiration.thread.pool.size", 10, AtLeast(1), "Number of threads that delete expired segments.");
        unused.ClusterWide.ThreadCount.Int("remote.log.manager.follower.thread.pool.size", 2, AtLeast(1), "Number of threads that track copied segments on followers.");
        unused.Long("remote.log.manager.task.interval.ms", 30_000, AtLeast(1), "Interval in milliseconds between runs of remote storage tasks.");
        unused.Internal.Long("remote.log.manager.task.retry.backoff.ms", 500, AtLeast(1), "Backoff in milliseconds before a failed remote storage task is retried.");
        unused.Internal.Long("remote.log.manager.task.retry.backoff.max.ms", 30_000, AtLeast(1), "Maximum retry backoff in milliseconds for remote storage tasks.");
        unused.Internal.Number("remote.log.manager.task.retry.jitter", 0.2, Between(0, 0.5), "Random jitter of the retry backoff for remote storage tasks.");
        unused.ClusterWide.ThreadCount.Int("remote.log.reader.threads", 10, AtLeast(1), "Number of threads that read from remote storage.");
        unused.Int("remote.log.reader.max.pending.tasks", 100, AtLeast(1), "Maximum number of queued remote reads.");
        unused.ClusterWide.Long("remote.log.manager.copy.max.bytes.per.second", long.MaxValue, AtLeast(1), "Maximum bytes per second copied to remote storage.");
        unused.Int("remote.log.manager.copy.quota.window.num", 11, AtLeast(1), "Number of samples kept for the remote copy quota.");
        unused.Int("remote.log.manager.copy.quota.window.size.seconds", 1, AtLeast(1), "Length in seconds of a remote copy quota sample.");
        unused.ClusterWide.Long("remote.log.manager.fetch.max.bytes.per.second", long.MaxValue, AtLeast(1), "Maximum bytes per second read from remote storage.");
        unused.Int("remote.log.manager.fetch.quota.window.num", 11, AtLeast(1), "Number of samples kept for the remote fetch quota.");
        unused.Int("remote.log.manager.fetch.quota.window.size.seconds", 1, AtLeast(1), "Length in seconds of a remote fetch quota sample.");
        unused.ClusterWide.Int("remote.fetch.max.wait.ms", 500, AtLeast(1), "Time in milliseconds a fetch waits for remote storage.");
        unused.ClusterWide.Long("remote.list.offsets.request.timeout.ms", 30_000, AtLeast(1), "Time in milliseconds a ListOffsets request waits for remote storage.");
    }

    private static void DeclareRefused(SettingReader read)
    {
        SettingReader unused = read.OnlyDefault("variables in values are not resolved");
        unused.ClusterWide.List("config.providers", "", ListOf(true, false), "Names of providers that resolve variables in values, such as files or the environment.");

        unused = read.OnlyDefault("it names a Java plugin, and Java classes are not loaded");
        unused.Class("create.topic.policy.class.name", null, null, "Class that can reject the creation of a topic.");
        unused.Class("alter.config.policy.class.name", null, null, "Class that can reject a configuration change.");
        unused.Class("client.quota.callback.class", null, null, "Class that determines a client's quota.");
        unused.PerBroker.Class("ssl.engine.factory.class", null, null, "Class that creates TLS engines.");
        unused.Class("sasl.client.callback.handler.class", null, null, "Class that supplies credentials.");
        unused.Class("sasl.login.class", null, null, "Class that performs the login.");

        unused = read.OnlyDefault("remote storage is not supported, and records intended for it would be lost");
        unused.Bool("remote.log.storage.system.enable", false, "Whether closed segments can be copied to remote storage.");
    }
}
