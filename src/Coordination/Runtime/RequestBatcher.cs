namespace Compat.Coordination.Runtime;

/// <summary>
/// Puts what several callers have for the same broker into one request. The first goes at once; what comes while its answer is awaited goes
/// together in the next, so that a broker is asked as often as it can answer, however many callers there are.
/// </summary>
/// <typeparam name="TItem">What a caller has.</typeparam>
/// <typeparam name="TResult">What it gets.</typeparam>
/// <param name="partitionsOf">How many partitions an item names: a request has items with no more than <see cref="MaxPartitions"/>, or a single one.</param>
/// <param name="send">Sends items to a broker; gives a result for each, in their order. What it throws, the callers of these items get.</param>
internal sealed class RequestBatcher<TItem, TResult>(Func<TItem, int> partitionsOf, Func<int, IReadOnlyList<TItem>, Task<IReadOnlyList<TResult>>> send)
{
    /// <summary>With the longest names of topics this is an eighth of the largest request that brokers take.</summary>
    public const int MaxPartitions = 50_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, List<(TItem Item, TaskCompletionSource<TResult> Result)>> _waiting = [];

    /// <summary>Has an item sent to a broker.</summary>
    public Task<TResult> SendAsync(int brokerId, TItem item)
    {
        var result = new TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_waiting.TryGetValue(brokerId, out List<(TItem Item, TaskCompletionSource<TResult> Result)>? next))
            {
                next.Add((item, result));
                return result.Task;
            }
            _waiting.Add(brokerId, []);
        }
        _ = RunAsync(brokerId, [(item, result)]);
        return result.Task;
    }

    private async Task RunAsync(int brokerId, List<(TItem Item, TaskCompletionSource<TResult> Result)> batch)
    {
        while (batch.Count > 0)
        {
            try
            {
                IReadOnlyList<TResult> results = await send(brokerId, [.. batch.Select(each => each.Item)]).ConfigureAwait(false);
                for (int i = 0; i < batch.Count; i++)
                {
                    batch[i].Result.SetResult(results[i]);
                }
            }
            catch (Exception failure)
            {
                // Those who come next must not wait behind it for ever.
                batch.ForEach(each => each.Result.TrySetException(failure));
            }
            lock (_gate)
            {
                batch = TakeNext(_waiting[brokerId]);
                if (batch.Count == 0)
                {
                    _waiting.Remove(brokerId);
                }
            }
        }
    }

    private List<(TItem Item, TaskCompletionSource<TResult> Result)> TakeNext(List<(TItem Item, TaskCompletionSource<TResult> Result)> waiting)
    {
        int count = 0;
        for (long partitions = 0; count < waiting.Count; count++)
        {
            partitions += partitionsOf(waiting[count].Item);
            if (count > 0 && partitions > MaxPartitions)
            {
                break;
            }
        }

        List<(TItem Item, TaskCompletionSource<TResult> Result)> next = waiting.GetRange(0, count);
        waiting.RemoveRange(0, count);
        return next;
    }
}
