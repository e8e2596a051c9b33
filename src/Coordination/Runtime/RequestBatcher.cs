namespace Compat.Coordination.Runtime;

/// <summary>
/// Batches several callers' items for the same broker into one request. The first item is sent at once. Items that arrive while a
/// request is in flight are sent together in the next one, so each broker has at most one request in flight.
/// </summary>
/// <typeparam name="TItem">A caller's item.</typeparam>
/// <typeparam name="TResult">The result for an item.</typeparam>
/// <param name="partitionsOf">The number of partitions in an item. A request has at most <see cref="MaxPartitions"/>, unless it has a single item.</param>
/// <param name="send">Sends items to a broker and returns their results in order. An exception fails all of these items.</param>
/// <param name="keyOf">The key by which the response is matched, unique within a request. A duplicate waits for the next request.</param>
internal sealed class RequestBatcher<TItem, TResult>(
    Func<TItem, int> partitionsOf, Func<int, IReadOnlyList<TItem>, Task<IReadOnlyList<TResult>>> send, Func<TItem, object>? keyOf = null)
{
    /// <summary>With the longest topic names, this is an eighth of the default maximum request size.</summary>
    public const int MaxPartitions = 50_000;

    private readonly Lock _gate = new();

    // Created at the first use, under the lock, because each batcher's dictionary has types of its own to load.
    private Dictionary<int, List<Pending>> Waiting => field ??= [];

    /// <summary>Sends an item to a broker.</summary>
    public Task<TResult> SendAsync(int brokerId, TItem item)
    {
        var result = new Pending(item);
        lock (_gate)
        {
            if (Waiting.TryGetValue(brokerId, out List<Pending>? next))
            {
                next.Add(result);
                return result.Task;
            }
            Waiting.Add(brokerId, []);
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
                // The loop must continue, or later callers would wait forever.
                batch.ForEach(each => each.TrySetException(failure));
            }
            lock (_gate)
            {
                batch = TakeNext(Waiting[brokerId]);
                if (batch.Count == 0)
                {
                    Waiting.Remove(brokerId);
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
