namespace Compat.Simulation.Choosing;

/// <summary>The choices of a seed that several parts of its run share.</summary>
internal sealed class Plan(int seed, Arguments arguments)
{
    /// <summary>A scripted scenario. The other seeds have random faults.</summary>
    public static readonly Choice Script = new(
        "scenario",
        45,
        [
            PowerCuts, PowerCuts, PowerCuts, PowerCuts, FalseAlarms, Lossless, TornTransactions, TornTransactions, DiskMishaps, DiskMishaps,
            CoordinatorMishaps, CoordinatorMishaps, ClusterMishaps, DoubleDamage, TotalOutages, TotalOutages, TotalOutages,

            // They have the most variants. A seed with one broker takes a third of the time.
            .. Enumerable.Repeat(Damage, 16), .. Enumerable.Repeat(SingleDamage, 15),
        ]);

    /// <summary>A quarter of the seeds have one broker, and a tenth have five. The others have three.</summary>
    public static readonly Choice Size = new("brokers", 35, "1", "1", "1", "1", "1", "5", "5");

    /// <summary>The brokers flush each record. Power cuts can instead give that setting to some or all topics.</summary>
    public static readonly Choice Flush = new("flush", 35);

    public const string PowerCuts = "power-cuts";
    public const string FalseAlarms = "false-alarms";
    public const string Lossless = "lossless";
    public const string TornTransactions = "torn-transactions";
    public const string DiskMishaps = "disk-mishaps";
    public const string CoordinatorMishaps = "coordinator-mishaps";
    public const string ClusterMishaps = "cluster-mishaps";
    public const string Damage = "damage";
    public const string DoubleDamage = "double-damage";
    public const string SingleDamage = "single-damage";
    public const string TotalOutages = "total-outages";
    public const string FlushedTopic = "topic";
    public const string FlushedTopics = "all-topics";

    private const int UsualBrokers = 3;

    private static readonly Choice OneDisk = new("one-disk", 40);
    private static readonly Choice OneInSync = new("one-in-sync", 30);
    private static readonly Choice ShortFaults = new("haste", 70, "4");
    private static readonly Choice SlowWriters = new("pace", 70, "4", "8");
    private static readonly Choice Expiry = new("expiry", 30, "7000", "15000");

    public int Seed => seed;

    public Choices Choices { get; } = new(seed, arguments.Choices);

    /// <summary>The mistake that is made.</summary>
    public Mutant Mutant => arguments.Mutant;

    public bool IsVerbose => arguments.IsVerbose;

    /// <summary>The name of the script; null for random faults.</summary>
    public string? Scenario => Choices.Pick(Script);

    public int Brokers => Scenario is DiskMishaps or CoordinatorMishaps or SingleDamage ? 1 : Choices.Number(Scenario switch
    {
        null => Size,
        PowerCuts or TornTransactions => Size with { Percent = 40, Values = ["1"] },
        TotalOutages => Size with { Percent = 20, Values = ["5"] },
        _ => Size with { Percent = 0 },
    }) ?? UsualBrokers;

    /// <summary>Whether every record is flushed before it is acknowledged, so that any loss of power is fair.</summary>
    public bool IsFlushed => Flushes == Choice.On;

    /// <summary>Whether some topics have flush.messages=1.</summary>
    public bool IsTopicFlushed => Flushes == FlushedTopic;

    /// <summary>Whether all topics of the clients have flush.messages=1, while the brokers have no such default.</summary>
    public bool AreAllTopicsFlushed => Flushes == FlushedTopics;

    public bool HasSecondDisk => !Choices.Has(OneDisk);

    /// <summary>min.insync.replicas.</summary>
    public int MinInSync => Choices.Has(Scenario switch
    {
        null => OneInSync,
        Damage or TotalOutages => OneInSync with { Percent = 50 },
        _ => OneInSync with { Percent = 0 },
    }) ? 1 : 2;

    /// <summary>Divides the time of faults, their gaps and their lengths, so that a seed has as many strikes with fewer retries between them.</summary>
    public int Haste => Choices.Number(ShortFaults) ?? 1;

    /// <summary>Multiplies the pauses of writers. Fewer records leave more processor time for faults.</summary>
    public int Pace => Math.Max(1, (Choices.Number(SlowWriters) ?? 1) / Haste);

    /// <summary>producer.id.expiration.ms and transactional.id.expiration.ms; null for the defaults.</summary>
    public int? ExpiryMs => Scenario is null ? Choices.Number(Expiry) : null;

    private string? Flushes => Choices.Pick(Scenario switch
    {
        // Random faults cut the power of a single broker only if it flushes.
        null => Brokers == 1 ? Flush with { Percent = 80 } : Flush,
        PowerCuts => Flush with { Percent = 75, Values = [Choice.On, FlushedTopic, FlushedTopics] },
        Damage or SingleDamage => Flush with { Percent = 80 },
        _ => Flush with { Percent = 0 },
    });
}
