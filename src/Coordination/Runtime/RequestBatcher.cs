namespace Compat.Coordination.Runtime;

/// <summary>
/// Puts what several callers have for the same broker into one request. The first goes at once; what comes while its answer is awaited goes
/// together in the next, so that a broker is asked as often as it can answer, however many callers there are.
/// </summary>
/// <typeparam name="TItem">What a caller has.</typeparam>
/// <typeparam name="TResult">What it gets.</typeparam>
/// <param name="partitionsOf">How many partitions an item names: a request has items with no more than <see cref="MaxPartitions"/>, or a single one.</param>
/// <param name="send">Sends items to a broker; gives a result for each, in their order. What it throws, the callers of these items get.</param>
/// <param name="keyOf">What a request may name only once, because the response is matched by it. A repetition waits for the next request.</param>
internal sealed class RequestBatcher<TItem, TResult>(
    Func<TItem, int> partitionsOf, Func<int, IReadOnlyList<TItem>, Task<IReadOnlyList<TResult>>> send, Func<TItem, object>? keyOf = null)
{
    /// <summary>With the longest names of topics this is an eighth of the largest request that brokers take.</summary>
    public const int MaxPartitions = 50_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, List<Pending>> _waiting = [];

    /// <summary>Has an item sent to a broker.</summary>
    public Task<TResult> SendAsync(int brokerId, TItem item)
    {
        var result = new Pending(item);
        lock (_gate)
        {
            if (_waiting.TryGetValue(brokerId, out List<Pending>? next))
            {
                next.Add(result);
                return result.Task;
            }
            _waiting.Add(brokerId, []);
        }
        _ = RunAsync(brokerId, [result]);
        return result.Task;
    }

    private async Task RunAsync(int brokerId, List<Pending> batch)
    {
        while (batch.Count > 0)
        {
            try
            {
                IReadOnlyList<TResult> results = await send(brokerId, [.. batch.Select(each => each.Item)]).ConfigureAwait(false);
                for (int i = 0; i < batch.Count; i++)
                {
                    batch[i].SetResult(results[i]);
                }
            }
            catch (Exception failure)
            {
                // Later callers must not wait behind it forever.
                batch.ForEach(each => each.TrySetException(failure));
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

    private List<Pending> TakeNext(List<Pending> waiting)
    {
        List<Pending> next = [];
        HashSet<object> keys = [];
        long partitions = 0;
        foreach (Pending each in waiting)
        {
            if ((keyOf is null || keys.Add(keyOf(each.Item))) && ((partitions += partitionsOf(each.Item)) <= MaxPartitions || next.Count == 0))
            {
                next.Add(each);
                each.IsTaken = true;
            }
        }

        waiting.RemoveAll(each => each.IsTaken);
        return next;
    }

    private sealed class Pending(TItem item) : TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public TItem Item => item;

        public bool IsTaken { get; set; }
    }
}
