using Confluent.Kafka;
using Microsoft.Data.Sqlite;

namespace Checkout;

/// <summary>Sends the outbox's events in order, and deletes each after its acknowledgement. A crash in between repeats one.</summary>
internal sealed class OutboxRelay(CheckoutDatabase database, IProducer<string, string> producer, ILogger<OutboxRelay> logger)
    : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    // A fatal error of the producer stops the host. The events wait in the outbox for the restart.
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                if (!await TrySendOldestAsync())
                {
                    await Task.Delay(PollInterval, stoppingToken);
                }
            }
            catch (Exception e) when (e is SqliteException or KafkaException { Error.IsFatal: false })
            {
                logger.LogWarning("The oldest event stays in the outbox: {Reason}", e.Message);
                await Task.Delay(Backoff, stoppingToken);
            }
        }
    }

    private async Task<bool> TrySendOldestAsync()
    {
        using SqliteConnection connection = database.Open();
        if (ReadOldest(connection) is not { } oldest)
        {
            return false;
        }

        // A shutdown does not cancel this wait, because the event would then be sent twice.
        await producer.ProduceAsync(Order.Topic, new() { Key = oldest.Key, Value = oldest.Value });
        using SqliteCommand delete = connection.CreateCommand();
        delete.CommandText = "delete from outbox where position = $position";
        delete.Parameters.AddWithValue("$position", oldest.Position);
        await delete.ExecuteNonQueryAsync();
        return true;
    }

    private static PendingEvent? ReadOldest(SqliteConnection connection)
    {
        using SqliteCommand select = connection.CreateCommand();
        select.CommandText = "select position, key, value from outbox order by position limit 1";
        using SqliteDataReader row = select.ExecuteReader();
        return row.Read() ? new PendingEvent(row.GetInt64(0), row.GetString(1), row.GetString(2)) : null;
    }

    private sealed record PendingEvent(long Position, string Key, string Value);
}
