using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Simulation.Clients;

namespace Compat.Simulation.Trimming;

/// <summary>A batch that a client sends to the trimmed topic.</summary>
internal sealed class TrimmedBatch(int partition, (byte[]? Key, byte[]? Value)[] records, ObservedTransaction? transaction)
{
    public int Partition => partition;

    public (byte[]? Key, byte[]? Value)[] Records => records;

    /// <summary>A producer without a transaction repeats its batch until it is acknowledged.</summary>
    public Fate Fate => transaction?.Fate ?? Fate.Committed;

    /// <summary>Only a producer without a transaction notes it.</summary>
    public Delivery Delivery { get; set; }
}
