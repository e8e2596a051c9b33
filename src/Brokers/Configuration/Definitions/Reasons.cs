namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Why settings are accepted without doing anything, or refused.</summary>
internal static class Reasons
{
    public const string Threads = "the number of threads depends on the number of processors";
    public const string FixedPieces = "logs are read in fixed-size chunks";
    public const string OwnTimes = "each request to the controller has its own timeout";
    public const string SameBuffers = "connections between brokers also use socket.receive.buffer.bytes";
    public const string ManyAttempts = "the broker starts further connection attempts in parallel until the request times out";
    public const string NoLingerOfMetadata = "metadata records are written immediately, and one flush covers all pending records";
    public const string NoIdleRecords = "an idle controller writes nothing";
    public const string ControllerTimes = "controller events are not timed";
    public const string Providers = "variables in values are not resolved";
    public const string JavaClass = "Java classes are not loaded";
    public const string JavaPlugin = "it names a Java plugin, and Java classes are not loaded";
    public const string RemoteSystem = "remote storage is not supported, and records intended for it would be lost";
    public const string NoRemote = "remote storage is not supported";
    public const string OwnTls = "TLS is provided by .NET and the operating system, not by Java";
    public const string EnabledVersions = "ssl.enabled.protocols selects the TLS versions";
    public const string AnyNewNames = "a new certificate is accepted regardless of its names";
    public const string NoKerberos = "Kerberos is not supported";
    public const string EvenMoves = "moves are throttled after each chunk, without sampling";
    public const string OneMover = "replicas are moved one at a time";
    public const string AbortsOnTime = "a transaction is aborted as soon as it times out";
    public const string NoTwoPhaseCommit = "transactions with an external coordinator are not supported";
    public const string QuickAssignments = "an assignment takes a few milliseconds and is computed immediately";
    public const string PromptPatterns = "patterns are resolved whenever topics change";
    public const string OneShareAssignor = "share groups have one assignor";
    public const string RetriesSoon = "initialization is retried with increasing backoff until it succeeds";
    public const string SnapshotsByGrowth = "an idle partition gets a new snapshot when the log has grown past its last snapshot";
    public const string OneAssignor = "sticky is the only task assignor";
    public const string NoLinger = "coordinator records are written immediately";
    public const string NoQueue = "requests do not wait in a queue";
    public const string Pooled = "buffers come from a shared pool";
    public const string Purgatory = "completed requests are removed immediately";
    public const string EarlyStart = "listeners open after the metadata, including ACLs, is loaded";
    public const string OwnMetrics = "metrics are exported to Prometheus, which computes rates itself";
    public const string Unstable = "this broker has no unstable versions";
    public const string Startup = "startup has no timeout";
    public const string ForTests = "only Apache Kafka's tests use it";
}
