using Checkout;
using Confluent.Kafka;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
var producerConfig = new ProducerConfig
{
    BootstrapServers = builder.Configuration["KAFKA_BOOTSTRAP_SERVERS"] ?? "localhost:9092",
    EnableIdempotence = true,
};
builder.Services.AddSingleton(_ => new ProducerBuilder<string, string>(producerConfig).Build());
builder.Services.AddSingleton(new CheckoutDatabase(builder.Configuration["DATABASE"] ?? "checkout.db"));
if (args.Contains("corrected"))
{
    builder.Services.AddSingleton<ICheckout, OutboxCheckout>();
    builder.Services.AddHostedService<OutboxRelay>();
}
else
{
    builder.Services.AddSingleton<ICheckout, DualWriteCheckout>();
}

WebApplication app = builder.Build();
app.MapPost("/orders", async (Order order, ICheckout checkout) =>
{
    if (order is not { Id.Length: > 0, Item.Length: > 0, Quantity: > 0 })
    {
        return Results.BadRequest("An order needs an id, an item and a positive quantity.");
    }

    return await checkout.TryPlaceAsync(order) ? Results.Created() : Results.Conflict("An order with this id exists.");
});
app.Run();
