using Confluent.Kafka;
using Microsoft.Data.Sqlite;

namespace Checkout;

/// <summary>Writes the row and then the event. A crash or an error between them leaves an order without its event.</summary>
internal sealed class DualWriteCheckout(CheckoutDatabase database, IProducer<string, string> producer) : ICheckout
{
    public async Task<bool> TryPlaceAsync(Order order)
    {
        using SqliteConnection connection = database.Open();
        if (!CheckoutDatabase.TryInsert(connection, order))
        {
            return false;
        }

        await producer.ProduceAsync(Order.Topic, new() { Key = order.Id, Value = order.ToJson() });
        return true;
    }
}
