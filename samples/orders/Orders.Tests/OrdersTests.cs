using Compat.Testing;
using Confluent.Kafka;

namespace Orders.Tests;

public sealed class OrdersTests : IAsyncLifetime
{
    private readonly string _journal = Path.GetTempFileName();
    private TestKafka _kafka = null!;

    private KafkaTopic<OrderEvent> OrderEvents => _kafka.Topic("orders").Of<OrderEvent>(Events.Json);

    private KafkaTopic<Payment> Payments => _kafka.Topic("payments").Of<Payment>(Events.Json);

    public async ValueTask InitializeAsync() => _kafka = await TestKafka.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _kafka.DisposeAsync();
        File.Delete(_journal);
    }

    [Fact]
    public async Task An_order_is_announced()
    {
        await using RunningApp app = await StartAsync();

        string id = await app.OrderAsync("tea");

        Assert.Equal(new OrderEvent("placed", "tea"), await OrderEvents.ShouldReceiveAsync(key: id));
    }

    [Fact]
    public async Task An_order_is_announced_once_although_an_answer_is_lost()
    {
        KafkaFault fault = _kafka.Faults.OnProduce(topic: "orders").Once().LoseAnswer();
        await using RunningApp app = await StartAsync();

        await app.OrderAsync("tea");
        await app.OrderAsync("cake");

        await fault.HitAsync();
        await OrderEvents.ShouldReceiveAsync(where: order => order.Product == "cake");
        await OrderEvents.ShouldHaveAsync(records: 2);
    }

    [Fact]
    public async Task Orders_are_taken_while_Kafka_is_away()
    {
        await using RunningApp app = await StartAsync();
        await _kafka.Brokers[0].KillAsync();

        string id = await app.OrderAsync("tea");
        await _kafka.Brokers[0].StartAsync();

        await OrderEvents.ShouldReceiveAsync(key: id);
    }

    [Fact]
    public async Task A_new_process_announces_what_the_one_before_could_not()
    {
        string id;
        KafkaFault refusal = _kafka.Faults.OnProduce().Answer(ErrorCode.NotEnoughReplicas);
        await using (RunningApp app = await StartAsync())
        {
            id = await app.OrderAsync("tea");
            await refusal.HitAsync();
        }

        _kafka.Faults.Clear();
        await using RunningApp next = await StartAsync();

        await OrderEvents.ShouldReceiveAsync(key: id);
    }

    [Fact]
    public async Task A_payment_that_comes_twice_is_taken_once()
    {
        await using RunningApp app = await StartAsync();
        string id = await app.OrderAsync("tea");
        _kafka.Faults.OnOffsetCommit().Once().Answer(ErrorCode.IllegalGeneration);

        await Payments.ProduceAsync(id, new Payment(3.50m));
        await Payments.ProduceAsync(id, new Payment(3.50m));

        await _kafka.Group("orders").ShouldCatchUpAsync("payments");
        Assert.Equal("paid", await app.StateOfAsync(id));
        await OrderEvents.ShouldReceiveAsync(key: id, where: order => order is { State: "paid", Paid: 3.50m });

        // The outbox is sent in order, so a second event of the payment would come before this one.
        await OrderEvents.ShouldReceiveAsync(key: await app.OrderAsync("cake"));
        await OrderEvents.ShouldHaveAsync(records: 3);
    }

    [Fact]
    public async Task An_order_that_nobody_pays_expires_after_an_hour()
    {
        await using RunningApp app = await StartAsync(_kafka.Clock);
        string id = await app.OrderAsync("tea");
        await OrderEvents.ShouldReceiveAsync(key: id);

        _kafka.Clock.Advance(TimeSpan.FromHours(1));

        await OrderEvents.ShouldReceiveAsync(key: id, where: order => order.State == "expired");
    }

    private Task<RunningApp> StartAsync(TimeProvider? time = null) => RunningApp.StartAsync(_kafka.BootstrapServers, _journal, time);
}
