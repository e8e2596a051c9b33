using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Views;

/// <content>Looks up the transaction of a producer id.</content>
public sealed partial class BrokerView
{
    /// <summary>Asks the transaction coordinators for a producer id; null if none that answers in time knows it.</summary>
    public async Task<DescribeTransactionsResponse.TransactionStateData?> FindTransactionAsync(long producerId)
    {
        using var deadline = new CancellationTokenSource(CoordinatorTimeout, _time);
        List<Task<DescribeTransactionsResponse.TransactionStateData?>> answers = [];
        foreach (BrokerRegistration broker in _metadata.Image.Cluster.Brokers.Values.Where(broker => !broker.Fenced))
        {
            answers.Add(new BrokerReader(broker.Id, _local, _brokers, _foreignShares, CoordinatorTimeout, deadline.Token).FindTransactionAsync(producerId));
        }

        return Array.Find(await Task.WhenAll(answers), found => found is { ErrorCode: ErrorCode.None });
    }
}
