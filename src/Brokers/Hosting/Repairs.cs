namespace Compat.Brokers.Hosting;

/// <summary>The repairs after a loss of records. The simulation removes one at a time to show that it detects the damage.</summary>
[Flags]
internal enum Repairs
{
    None = 0,
    Offsets = 1,
    Transactions = 2,
    ProducerEpochs = 4,
    Replicas = 8,
    All = Offsets | Transactions | ProducerEpochs | Replicas,
}
