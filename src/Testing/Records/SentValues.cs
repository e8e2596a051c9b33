namespace Compat.Testing.Records;

/// <summary>The hashes of the last 10,000 distinct values that the test has sent, with their topics. It is thread-safe.</summary>
internal sealed class SentValues
{
    private const int Limit = 10_000;

    private readonly Lock _lock = new();
    private readonly Queue<(int Length, int Hash)> _order = new();

    // Null stands for several topics.
    private readonly Dictionary<(int Length, int Hash), string?> _topics = [];

    public void Add(string topic, ReadOnlySpan<byte> value)
    {
        (int, int) id = IdOf(value);
        lock (_lock)
        {
            if (_topics.TryGetValue(id, out string? earlier))
            {
                _topics[id] = earlier == topic ? topic : null;
                return;
            }

            if (_order.Count == Limit)
            {
                _topics.Remove(_order.Dequeue());
            }

            _order.Enqueue(id);
            _topics[id] = topic;
        }
    }

    /// <summary>Whether the test has sent the value to another topic.</summary>
    public bool IsCopy(string topic, ReadOnlySpan<byte> value)
    {
        (int, int) id = IdOf(value);
        lock (_lock)
        {
            return _topics.TryGetValue(id, out string? origin) && origin != topic;
        }
    }

    private static (int Length, int Hash) IdOf(ReadOnlySpan<byte> value)
    {
        var hash = new HashCode();
        hash.AddBytes(value);
        return (value.Length, hash.ToHashCode());
    }
}
