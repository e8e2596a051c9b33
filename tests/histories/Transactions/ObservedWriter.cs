namespace Compat.Cluster.Tests.Histories.Transactions;

/// <summary>A transactional producer, from its beginning to its end or crash.</summary>
internal sealed class ObservedWriter(Func<long> nextMoment)
{
    private readonly List<ObservedTransaction> _transactions = [];

    public IReadOnlyList<ObservedTransaction> Transactions => _transactions;

    /// <summary>Begins a transaction.</summary>
    public ObservedTransaction Begin()
    {
        var transaction = new ObservedTransaction(nextMoment);
        _transactions.Add(transaction);
        return transaction;
    }
}
