using System.Net.Http.Json;
using Compat.Testing;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Orders.Tests;

public sealed class SharedApp : WebApplicationFactory<Program>, IAsyncLifetime
{
    private readonly string _journal = Path.GetTempFileName();

    public TestKafka Kafka { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Kafka = await TestKafka.StartAsync();
        await Kafka.CreateTopicAsync("orders");
        await Kafka.CreateTopicAsync("payments");
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync(); // The application's clients need the broker to close.
        await Kafka.DisposeAsync();
        File.Delete(_journal);
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.UseSetting("Kafka", Kafka.BootstrapServers).UseSetting("Journal", _journal);
}

public sealed class SharedAppTests(SharedApp app) : IClassFixture<SharedApp>
{
    private readonly KafkaTopic<OrderEvent> _orders = app.Kafka.Topic("orders").Of<OrderEvent>(Events.Json);

    [Theory]
    [InlineData("tea")]
    [InlineData("cake")]
    public async Task An_order_is_announced_once(string product)
    {
        await app.Kafka.ResetAsync();
        using HttpClient http = app.CreateClient();

        await http.PostAsJsonAsync("/orders", new { product });
        await http.PostAsJsonAsync("/orders", new { product = "milk" }); // A duplicate would precede this order.

        await _orders.ShouldReceiveAsync(where: order => order.Product == product);
        await _orders.ShouldReceiveAsync(where: order => order.Product == "milk");
        await _orders.ShouldHaveAsync(records: 2);
    }

    [Fact]
    public async Task A_worker_refunds_a_payment_without_an_order()
    {
        await app.Kafka.ResetAsync();
        _ = app.Services; // Starts the workers.

        await app.Kafka.Topic("payments").Of<Payment>(Events.Json).ProduceAsync("42", new Payment(5));

        Assert.Equal("refunded", (await _orders.ShouldReceiveAsync(key: "42")).State);
    }
}
