using Compat.Brokers.Requests;
using Compat.Platform.Containers;
using Compat.Seeding.Declarations;
using Compat.Testing.Cluster;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Testing;

/// <summary>The options of a <see cref="TestKafka"/>.</summary>
public sealed record TestKafkaOptions
{
    /// <summary>How many brokers it has, from 1 to 32. The first three are the controllers of a cluster.</summary>
    public int Brokers { get; init; } = 1;

    /// <summary>
    /// The racks or zones of the brokers, assigned round-robin: with <c>["a", "b"]</c> every second broker is in rack b. Replicas are spread over the racks. A
    /// consumer with a <c>client.rack</c> reads from a replica there, unless <see cref="Settings"/> has another <c>replica.selector.class</c>.
    /// </summary>
    public IReadOnlyList<string> Racks { get; init; } = [];

    /// <summary>
    /// Settings of every broker by Kafka's names, for example <c>num.partitions</c>; they override those that
    /// <see cref="TestKafka"/> chooses. A misspelt name fails the start.
    /// </summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Where the data is kept. Null keeps it in memory, where it lasts as long as the <see cref="TestKafka"/>, restarts included.
    /// The test must remove a directory itself.
    /// </summary>
    public string? DataDirectory { get; init; }

    /// <summary>
    /// Files and folders to load before the start completes, as <c>compat --from</c> does: topics and users (.yaml), records (.jsonl) and saved
    /// states (.tar.zst). They replace the setting <c>init.from</c>.
    /// </summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary>The clock that <see cref="TestKafka.Clock"/> follows; null for the system clock.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>The brokers' loggers; by default they log nothing.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>Receives each log line, for example a test's <c>output.WriteLine</c>. It overrides <see cref="Loggers"/>.</summary>
    public Action<string>? Log { get; init; }

    /// <summary>Limits clients to the protocol of an Apache Kafka release; null offers all versions.</summary>
    public KafkaRelease? Release { get; init; }

    /// <summary>The first broker's port, which the others follow; null for free ports.</summary>
    public int? Port { get; init; }

    /// <summary>The findings that do not fail the test, such as <c>unread-input</c>. Each failure names its finding.</summary>
    public IReadOnlyList<string> Allow { get; init; } = [];

    /// <summary>Whether every warning fails the test at its end, including those that later releases add.</summary>
    public bool WarningsAsErrors { get; init; }

    /// <summary>Receives each warning at the end of a test. By default they go to standard error, and to xunit v3 as warnings.</summary>
    public Action<string>? OnWarning { get; init; }

    /// <summary>Topics that are declared together with the seed data, if there is any.</summary>
    internal IReadOnlyList<DeclaredTopic>? SeedTopics { get; init; }

    /// <summary>The HTTP servers; null loads them by name.</summary>
    internal WebSites? Web { get; init; }

    /// <summary>Takes over the requests of clients; null lets the brokers handle them directly.</summary>
    internal Action<HookedRequest>? Hook { get; init; }

    /// <summary>Receives the warning about a memory limit as soon as that limit is first reached.</summary>
    internal Action<string>? OnMemoryLimit { get; init; }

    /// <summary>How long the disposal waits for a broker.</summary>
    internal TimeSpan StopTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The origin of the settings in error messages.</summary>
    internal string OriginOfSettings { get; init; } = $"{nameof(TestKafkaOptions)}.{nameof(Settings)}";

    /// <summary>Replaces the machine on which <see cref="TestKafka.ForContainersAsync"/> looks for an engine.</summary>
    internal EngineMachine? Engine { get; init; }
}
