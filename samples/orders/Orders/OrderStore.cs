using System.Text.Json;

namespace Orders;

/// <summary>An order and how far it is.</summary>
public sealed record Order(string Id, string? Product, DateTimeOffset PlacedAt, string State = "placed", decimal Paid = 0);

/// <summary>An event that has to reach Kafka.</summary>
public sealed record OutboxEvent(int Number, string Key, OrderEvent Value);

/// <summary>
/// The orders and the outbox, in one file: a change and its event are one line, so that there is never one without the other. In an application this
/// is a database and its transaction.
/// </summary>
public sealed class OrderStore
{
    private readonly Lock _lock = new();
    private readonly string _journal;
    private readonly Dictionary<string, Order> _orders = [];
    private readonly SortedDictionary<int, OutboxEvent> _outbox = [];
    private int _lastEvent;

    /// <summary>Reads what an earlier process has left.</summary>
    public OrderStore(string journal)
    {
        _journal = journal;
        foreach (string line in File.Exists(journal) ? File.ReadLines(journal) : [])
        {
            Apply(JsonSerializer.Deserialize<Change>(line)!);
        }
    }

    /// <summary>Events that Kafka may not have, in their order.</summary>
    public IReadOnlyList<OutboxEvent> Outbox
    {
        get
        {
            lock (_lock)
            {
                return [.. _outbox.Values];
            }
        }
    }

    /// <summary>Orders that nobody has paid since a time.</summary>
    public IReadOnlyList<Order> UnpaidSince(DateTimeOffset time)
    {
        lock (_lock)
        {
            return [.. _orders.Values.Where(order => order.State == "placed" && order.PlacedAt <= time)];
        }
    }

    /// <summary>An order; null if there is none.</summary>
    public Order? Find(string id)
    {
        lock (_lock)
        {
            return _orders.GetValueOrDefault(id);
        }
    }

    /// <summary>Places an order, and returns its id.</summary>
    public string Place(string product, DateTimeOffset now)
    {
        string id = Guid.NewGuid().ToString("N");
        Write(new Order(id, product, now));
        return id;
    }

    /// <summary>Pays an order, or refunds the payment if there is no such order.</summary>
    public void Pay(string id, Payment payment)
    {
        lock (_lock)
        {
            if (_orders.ContainsKey(id))
            {
                Finish(id, "paid", payment.Amount);
            }
            else
            {
                Write(new Order(id, Product: null, PlacedAt: default, "refunded", payment.Amount));
            }
        }
    }

    /// <summary>Moves an order from <c>placed</c> to another state. A second time changes nothing, so that a message may come twice.</summary>
    public void Finish(string id, string state, decimal paid = 0)
    {
        lock (_lock)
        {
            if (_orders.TryGetValue(id, out Order? order) && order.State == "placed")
            {
                Write(order with { State = state, Paid = paid });
            }
        }
    }

    /// <summary>Takes an event out of the outbox, because Kafka has it.</summary>
    public void Sent(OutboxEvent sent) => Write(new Change(null, sent.Number));

    private void Write(Order order) => Write(new Change(order, null));

    private void Write(Change change)
    {
        lock (_lock)
        {
            File.AppendAllLines(_journal, [JsonSerializer.Serialize(change)]);
            Apply(change);
        }
    }

    private void Apply(Change change)
    {
        if (change.Order is { } order)
        {
            _orders[order.Id] = order;
            _outbox[++_lastEvent] = new OutboxEvent(_lastEvent, order.Id, new OrderEvent(order.State, order.Product, order.Paid));
        }

        if (change.Sent is { } sent)
        {
            _outbox.Remove(sent);
        }
    }

    private sealed record Change(Order? Order, int? Sent);
}
