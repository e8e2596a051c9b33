using System.Text.Json;

namespace Checkout;

internal sealed record Order(string Id, string Item, int Quantity)
{
    public const string Topic = "orders";

    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);
}

internal interface ICheckout
{
    /// <summary>Stores an order and announces it in Kafka. Returns false if its id exists.</summary>
    Task<bool> TryPlaceAsync(Order order);
}
