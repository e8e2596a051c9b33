using Microsoft.Data.Sqlite;

namespace Checkout;

/// <summary>Writes the row and the event in one database transaction. <see cref="OutboxRelay"/> sends the event later.</summary>
internal sealed class OutboxCheckout(CheckoutDatabase database) : ICheckout
{
    public async Task<bool> TryPlaceAsync(Order order)
    {
        using SqliteConnection connection = database.Open();
        using SqliteTransaction transaction = connection.BeginTransaction();
        if (!CheckoutDatabase.TryInsert(connection, order))
        {
            return false;
        }

        using SqliteCommand insert = connection.CreateCommand();
        insert.CommandText = "insert into outbox (key, value) values ($key, $value)";
        insert.Parameters.AddWithValue("$key", order.Id);
        insert.Parameters.AddWithValue("$value", order.ToJson());
        await insert.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
        return true;
    }
}
