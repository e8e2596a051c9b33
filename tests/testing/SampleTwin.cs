namespace Compat.Testing.Tests;

/// <summary>A defect of samples/orders: the code that it replaces, the test that must find it, and a regular expression for the failure.</summary>
internal sealed record SampleTwin(string Test, string File, string Correct, string Broken, string Cause)
{
    public static SampleTwin[] All { get; } =
    [
        new("An_order_is_announced", "OutboxPublisher.cs", "\"orders\"", "\"order\"", "There is no topic orders, but order"),
        new("An_order_is_announced_once_although_an_answer_is_lost", "OutboxPublisher.cs", "true", "false", "without idempotence"),
        new(
            "Orders_are_taken_while_Kafka_is_away",
            "OrdersApp.cs",
            "order.Product",
            """new System.Net.Sockets.TcpClient("127.0.0.1", new Uri("tcp://" + app.Configuration["Kafka"]).Port).Connected.ToString()""",
            "Internal Server Error"),
        new("A_new_process_announces_what_the_one_before_could_not", "OrderStore.cs", "File.Exists(journal)", "false", "orders has no record"),

        // The failed commit may deliver a payment a third time.
        new("A_payment_that_comes_twice_is_taken_once", "OrderStore.cs", "order.State == \"placed\"", "true", @"(?s)have 3 records.*state\W+paid.*state\W+paid"),
        new("An_order_that_nobody_pays_expires_after_an_hour", "OutboxPublisher.cs", "time.GetUtcNow()", "DateTimeOffset.UtcNow", "No record.*expired"),
    ];

    /// <summary>The defects for the tests of the shared application.</summary>
    public static SampleTwin[] OfSharedApp { get; } =
    [
        new(
            "An_order_is_announced_once",
            "OutboxPublisher.cs",
            "store.Sent(next);",
            """store.Sent(next); await producer.ProduceAsync("orders", new() { Key = next.Key, Value = value }, stoppingToken);""",
            "should have 2 records")
        {
            Arguments = "\"tea\"",
        },
        new("A_worker_refunds_a_payment_without_an_order", "OrderStore.cs", "_orders.ContainsKey(id)", "true", @"No record with key \W+42"),
    ];

    /// <summary>The arguments of a theory, as source text.</summary>
    public string Arguments { get; init; } = "";

    /// <summary>Replaces the last such expression.</summary>
    public string ApplyTo(string source)
    {
        int at = source.LastIndexOf(Correct, StringComparison.Ordinal);
        Assert.True(at >= 0, $"{File} no longer has {Correct}");
        return source.Remove(at, Correct.Length).Insert(at, Broken);
    }
}
