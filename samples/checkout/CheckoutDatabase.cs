using Microsoft.Data.Sqlite;

namespace Checkout;

internal sealed class CheckoutDatabase
{
    private readonly string _connectionString;

    public CheckoutDatabase(string path)
    {
        _connectionString = new SqliteConnectionStringBuilder { DataSource = path }.ToString();
        using SqliteConnection connection = Open();
        using SqliteCommand create = connection.CreateCommand();
        create.CommandText = """
            pragma journal_mode = wal;
            create table if not exists orders (id text primary key, item text not null, quantity integer not null);
            create table if not exists outbox (position integer primary key, key text not null, value text not null);
            """;
        create.ExecuteNonQuery();
    }

    public static bool TryInsert(SqliteConnection connection, Order order)
    {
        using SqliteCommand insert = connection.CreateCommand();
        insert.CommandText = "insert into orders values ($id, $item, $quantity) on conflict (id) do nothing";
        insert.Parameters.AddWithValue("$id", order.Id);
        insert.Parameters.AddWithValue("$item", order.Item);
        insert.Parameters.AddWithValue("$quantity", order.Quantity);
        return insert.ExecuteNonQuery() == 1;
    }

    public SqliteConnection Open()
    {
        var connection = new SqliteConnection(_connectionString);
        connection.Open();
        return connection;
    }
}
