namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Why settings are accepted without doing anything, or refused.</summary>
internal static class Reasons
{
    public const string Threads = "the number of threads goes by the machine's processors";
    public const string FixedPieces = "a log is read in pieces of a fixed size";
    public const string OwnTimes = "each request to the controller has a time of its own";
    public const string SameBuffers = "connections between brokers have socket.receive.buffer.bytes as well";
    public const string ManyAttempts = "an attempt to connect is repeated beside those under way, for as long as the request may take";
    public const string NoLingerOfMetadata = "metadata records are written at once, and one flush is for all that came meanwhile";
    public const string NoIdleRecords = "an idle controller writes nothing";
    public const string ControllerTimes = "controller events are not timed";
    public const string Providers = "variables in values are not resolved";
    public const string JavaClass = "Java classes are not loaded";
    public const string JavaPlugin = "it names a Java class that is meant to decide, and Java classes are not loaded";
    public const string RemoteSystem = "there is no remote storage, and records meant for it would be lost";
    public const string NoRemote = "there is no remote storage";
    public const string OwnTls = "TLS is that of .NET and the operating system, and not of Java";
    public const string EnabledVersions = "ssl.enabled.protocols says what is offered";
    public const string AnyNewNames = "a new certificate is taken whatever names it has";
    public const string NoKerberos = "there is no Kerberos";
    public const string EvenMoves = "the rate of moves is held from one piece to the next";
    public const string OneMover = "moves take turns, one after the other";
    public const string AbortsOnTime = "a transaction is aborted as soon as its timeout is over";
    public const string NoTwoPhaseCommit = "there are no transactions with an external coordinator";
    public const string QuickAssignments = "an assignment takes a few milliseconds and is made at once";
    public const string PromptPatterns = "the topics of a pattern are found as soon as topics change";
    public const string OneShareAssignor = "share groups have one assignor";
    public const string RetriesSoon = "it is tried again at growing intervals until it works";
    public const string SnapshotsByGrowth = "a partition that rests gets a snapshot when the log has grown past its last one";
    public const string OneAssignor = "sticky is the only task assignor";
    public const string NoLinger = "records of the coordinator are written at once";
    public const string NoQueue = "requests do not wait in a queue";
    public const string Pooled = "buffers come from a shared pool";
    public const string Purgatory = "a request that is finished leaves its waiting room at once";
    public const string EarlyStart = "listeners open once the metadata is there, and the access rules with it";
    public const string OwnMetrics = "metrics are counted for Prometheus, which computes rates itself";
    public const string Unstable = "no unstable versions exist here";
    public const string Startup = "the start is not timed";
    public const string ForTests = "it exists for tests of Apache Kafka";
}
