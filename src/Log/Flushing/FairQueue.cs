namespace Compat.Log.Flushing;

/// <summary>
/// The flushes that wait for a thread. Bursts take turns, and so do the topics within a burst. A request that needs one flush then does not
/// wait for the thousands of another, even if a follower has fetched the records of both together. It is not thread-safe.
/// </summary>
internal sealed class FairQueue
{
    private readonly Turns<long, Turns<string, Queue<Action>>> _bursts = new();

    public bool IsEmpty => _bursts.IsEmpty;

    public void Enqueue(long burst, string topic, Action flush) => _bursts.Join(burst).Join(topic).Enqueue(flush);

    /// <summary>Removes the next flush. The queue must not be empty.</summary>
    public Action Dequeue()
    {
        Turns<string, Queue<Action>> topics = _bursts.Current;
        Action flush = topics.Current.Dequeue();
        topics.EndTurn(hasMore: topics.Current.Count > 0);
        _bursts.EndTurn(hasMore: !topics.IsEmpty);
        return flush;
    }

    private sealed class Turns<TKey, TLane>
        where TKey : notnull
        where TLane : new()
    {
        private readonly Dictionary<TKey, TLane> _lanes = [];
        private readonly Queue<TKey> _order = new();

        public bool IsEmpty => _order.Count == 0;

        public TLane Current => _lanes[_order.Peek()];

        public TLane Join(TKey key)
        {
            if (!_lanes.TryGetValue(key, out TLane? lane))
            {
                lane = new TLane();
                _lanes[key] = lane;
                _order.Enqueue(key);
            }

            return lane;
        }

        public void EndTurn(bool hasMore)
        {
            TKey key = _order.Dequeue();
            if (hasMore)
            {
                _order.Enqueue(key);
            }
            else
            {
                _lanes.Remove(key);
            }
        }
    }
}
