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
    [Theory]
    [InlineData("tea")]
    [InlineData("cake")]
    public async Task An_order_is_announced_once(string product)
    {
        await app.Kafka.ResetAsync();
        using HttpClient http = app.CreateClient();

        await http.PostAsJsonAsync("/orders", new { product });
        await http.PostAsJsonAsync("/orders", new { product = "milk" }); // A duplicate would precede this order.

        await app.Kafka.Topic("orders").ShouldReceiveAsync(value: $"placed {product}");
        await app.Kafka.Topic("orders").ShouldReceiveAsync(value: "placed milk");
        await app.Kafka.Topic("orders").ShouldHaveAsync(records: 2);
    }
}
