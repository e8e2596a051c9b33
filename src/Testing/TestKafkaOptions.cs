using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Testing;

/// <summary>What the Kafka of a test is like.</summary>
public sealed record TestKafkaOptions
{
    /// <summary>How many brokers it has, from 1 to 32. The first three are the controllers of a cluster.</summary>
    public int Brokers { get; init; } = 1;

    /// <summary>
    /// The racks or zones that the brokers stand in, in turn: with <c>["a", "b"]</c> every second broker is in rack b. Replicas are spread over them, and a
    /// consumer with a <c>client.rack</c> reads from a replica there, unless <see cref="Settings"/> has another <c>replica.selector.class</c>.
    /// </summary>
    public IReadOnlyList<string> Racks { get; init; } = [];

    /// <summary>
    /// Settings of every broker by Kafka's names, for example <c>num.partitions</c>; they win over those that <see cref="TestKafka"/> chooses. A misspelt name
    /// fails the start.
    /// </summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Where the data is kept. Null keeps it in memory, where it lasts as long as the <see cref="TestKafka"/>, restarts included. A directory is the
    /// test's own to remove.
    /// </summary>
    public string? DataDirectory { get; init; }

    /// <summary>
    /// Files and folders to load before the start completes, as <c>compat --from</c> does: topics and users (.yaml), records (.jsonl) and saved
    /// states (.tar.zst). They replace the setting <c>init.from</c>.
    /// </summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary>The clock that <see cref="TestKafka.Clock"/> goes with; null is the machine's.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>Where the brokers log; nowhere unless set.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>Takes each line that the brokers log, for example <c>output.WriteLine</c> of a test; it wins over <see cref="Loggers"/>.</summary>
    public Action<string>? Log { get; init; }

    /// <summary>The release of Apache Kafka beyond whose protocol no client can go; null for all that the broker knows.</summary>
    public KafkaRelease? Release { get; init; }

    /// <summary>What a message about a setting names as its place.</summary>
    internal string OriginOfSettings { get; init; } = $"{nameof(TestKafkaOptions)}.{nameof(Settings)}";
}
