namespace Compat.Load.Workloads;

/// <summary>A workload, the shape of its load and its default threshold.</summary>
public sealed record LoadScenario(string Name, string Description, Func<LoadTarget, LoadOptions, Workload> Create)
{
    /// <summary>The scenarios that measure the brokers. They run by default.</summary>
    public static IReadOnlyList<LoadScenario> All { get; } =
    [
        new("produce-fixed", "produce at a fixed rate", (target, options) => new ProduceWorkload(target, options)),
        new("produce-ramp", "produce at a rate that rises from 0", (target, options) => new ProduceWorkload(target, options)) { Ramps = true },
        new("end-to-end", "time from the send to the consumer", (target, options) => new EndToEndWorkload(target, options)),
        new("consumer-group", "a group of three has to keep up", (target, options) => new ConsumerGroupWorkload(target, options)),
        new("transactions", "transactions of ten records; every tenth aborts", (target, options) => new TransactionWorkload(target, options))
        {
            RecordsPerStep = TransactionWorkload.RecordsPerTransaction,
        },
        new("broker-kill", "kill one of three brokers under load", (target, options) => new BrokerKillWorkload(target, options))
        {
            NeedsInProcessCluster = true,

            // Records wait for the new leader, at worst until the 9 seconds of the killed broker's session are over.
            MaxP99Ms = 15_000,
        },
    ];

    /// <summary>It uses the user's topics, and runs only when it is named.</summary>
    public static LoadScenario Application { get; } =
        new("application", "time from an input of your application to its output", (target, options) => new ApplicationWorkload(target, options));

    public static IReadOnlyList<LoadScenario> Selectable { get; } = [.. All, Application];

    /// <summary>Whether the rate rises from 0 to its value during the run.</summary>
    public bool Ramps { get; init; }

    public int RecordsPerStep { get; init; } = 1;

    /// <summary>Whether the workload controls the brokers. It then gets three of them in this process.</summary>
    public bool NeedsInProcessCluster { get; init; }

    /// <summary>The latency threshold unless the command line has one. The default leaves room for a busy machine.</summary>
    public int MaxP99Ms { get; init; } = 2_000;
}
